package io.countersign.deploy.ceremony;

import io.countersign.deploy.local.NewParty;
import io.countersign.deploy.local.PrivateFiles;
import io.countersign.protocol.ceremony.Plan;
import io.countersign.protocol.engine.SecretFile;
import io.countersign.protocol.evidence.Role;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;

/**
 * Keys that a manufacturer made and certified (M20), for parties that do not make their own. They
 * are copied to where the seats of this machine look for them.
 */
public final class BroughtKeys {
  private final Path folder;

  /**
   * @param folder with {@code DEVICE.pem} (PKCS#8) and {@code DEVICE.made.pem} (certificates) for
   *     devices, {@code AGENT.p12} and {@code AGENT.pin} for cards, certificates enclosed
   */
  public BroughtKeys(Path folder) {
    this.folder = folder;
  }

  /**
   * Gives each seat what is there for it; a seat that has its keys already keeps them.
   *
   * @throws IOException if a key is there without what belongs to it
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
    byte[] octets = SecretFile.read(folder.resolve(name));
    try {
      Files.deleteIfExists(to);
      PrivateFiles.create(to, octets);
    } finally {
      Arrays.fill(octets, (byte) 0);
    }
  }
}
