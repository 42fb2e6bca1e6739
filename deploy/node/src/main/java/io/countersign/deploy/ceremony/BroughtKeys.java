package io.countersign.deploy.ceremony;

import io.countersign.deploy.local.NewParty;
import io.countersign.deploy.local.PrivateFiles;
import io.countersign.protocol.ceremony.Plan;
import io.countersign.protocol.engine.SecretFile;
import io.countersign.protocol.engine.internal.token.ProtectedFiles;
import io.countersign.protocol.evidence.Role;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;

/**
 * Manufacturer-generated and certified keys, for parties that do not generate their own. They are
 * copied to where this machine's ceremony participants look for them.
 */
public final class BroughtKeys {
  private final Path folder;

  /**
   * @param folder holds {@code DEVICE.pem} (PKCS#8) and {@code DEVICE.made.pem} (certificates) for
   *     each device, and {@code AGENT.p12} (with its certificates) and {@code AGENT.pin} for each
   *     card
   */
  public BroughtKeys(Path folder) {
    this.folder = folder;
  }

  /**
   * Copies the keys found for each participant. A participant that already has keys keeps them.
   *
   * @throws IOException if a key lacks its certificate or PIN file
   */
  public void give(CeremonyFolder ceremony, Plan plan, List<Plan.Seat> seats) throws IOException {
    for (Plan.Seat seat : seats) {
      Path making = ceremony.making(seat.name());
      if (Files.exists(making) || Files.exists(ceremony.place(plan, seat))) {
        continue;
      }
      Path brought = PrivateFiles.folder(NewParty.brought(making));
      if (seat.kind() == Role.DEVICE && Files.exists(folder.resolve(seat.name() + ".pem"))) {
        copy(seat.name() + ".pem", brought.resolve("identity.pem"));
        copy(seat.name() + ".made.pem", brought.resolve("identity.made.pem"));
      }
      for (Plan.Agent agent : plan.agentsAt(seat.name())) {
        String card = agent.name() + ".p12";
        if (Files.exists(folder.resolve(card))) {
          copy(card, brought.resolve(card));
          copy(agent.name() + ".pin", brought.resolve(agent.name() + ".pin"));
        }
      }
    }
  }

  private void copy(String name, Path to) throws IOException {
    byte[] bytes = SecretFile.read(folder.resolve(name));
    try {
      Files.deleteIfExists(to);
      if (ProtectedFiles.isSecret("keys/" + to.getFileName())) {
        ProtectedFiles.create(to, bytes);
      } else {
        PrivateFiles.create(to, bytes);
      }
    } finally {
      Arrays.fill(bytes, (byte) 0);
    }
  }
}
