package io.countersign.protocol.engine;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.countersign.protocol.evidence.PublicRecordEntry;
import io.countersign.protocol.thresholdrsa.Family;
import io.countersign.protocol.thresholdrsa.KeyShare;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.PublicRecord;
import io.countersign.protocol.thresholdrsa.ReshareDealing;
import io.countersign.protocol.thresholdrsa.ResharePlan;
import io.countersign.protocol.thresholdrsa.Resharing;
import io.countersign.protocol.thresholdrsa.SecretArithmetic;
import io.countersign.protocol.thresholdrsa.SecretInteger;
import io.countersign.protocol.thresholdrsa.SecretList;
import io.countersign.protocol.thresholdrsa.SubShares;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * A child process whose memory {@link ReshareEraseIT} scans. It refreshes a 2-of-2 key as both
 * sources and as target 1, stores each secret in a share file so that the test can look for it,
 * erases them all and prints {@code closed}.
 */
final class ReshareProbe {
  private ReshareProbe() {}

  /** Arguments: the engine's name, and a folder with the record, the passphrase and the shares. */
  public static void main(String[] arguments) throws IOException {
    SecretArithmetic engine = Engines.named(arguments[0]);
    Path folder = Path.of(arguments[1]);
    PublicRecord old =
        new ObjectMapper()
            .readValue(folder.resolve("record").toFile(), PublicRecordEntry.class)
            .toRecord();
    ResharePlan plan = ResharePlan.of(old, List.of(1, 2), 0, Family.ADD, old.threshold(), 1);
    try (Passphrase words = Passphrase.read(folder.resolve("words"));
        VaultKey vault =
            ShareSealing.vaultOf(Files.readAllBytes(folder.resolve("old-1")), words, engine)) {
      refresh(plan, folder, vault, engine);
    }
    EraseProbe.dumpAndWait(folder, "closed");
  }

  private static void refresh(
      ResharePlan plan, Path folder, VaultKey vault, SecretArithmetic engine) throws IOException {
    try (SubShareKey fresh = SubShareKey.generate(engine)) {
      store(folder.resolve("key"), vault, fresh.secret());
    }
    Resharing resharing = new Resharing(plan, engine);
    List<ReshareDealing> dealings = new ArrayList<>();
    List<SecretList> received = new ArrayList<>();
    for (int source : plan.sources()) {
      SecretInteger old = vault.open(Files.readAllBytes(folder.resolve("old-" + source)));
      try (SubShareKey key = SubShareKey.of(vault.open(Files.readAllBytes(folder.resolve("key"))));
          KeyShare share = KeyShare.of(plan.old(), source, List.of(old));
          SubShares dealt = resharing.deal(share);
          SecretList sent = dealt.of(1)) {
        SubShareChannel channel =
            new SubShareChannel(plan, Octets.EMPTY, dealt.dealing(), 1, key.spki(), engine);
        dealings.add(dealt.dealing());
        received.add(channel.open(key, channel.seal(sent)));
        store(folder.resolve("sub-" + source), vault, sent.get(0));
      }
    }
    try (SecretList share = resharing.share(resharing.record(dealings), 1, received)) {
      store(folder.resolve("new"), vault, share.get(0));
    }
    received.forEach(SecretList::close);
  }

  static void store(Path file, VaultKey vault, SecretInteger secret) throws IOException {
    ShareLabel label = new ShareLabel("a1".repeat(32), "b2".repeat(16), "add", 0, secret.bits());
    Files.write(file, vault.seal(label, secret));
  }
}
