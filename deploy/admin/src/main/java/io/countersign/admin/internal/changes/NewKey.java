package io.countersign.admin.internal.changes;

import com.typesafe.config.ConfigUtil;
import io.countersign.deploy.ceremony.ExistingKey;
import io.countersign.deploy.local.LocalPlan;
import io.countersign.protocol.ceremony.PlanKey;
import io.countersign.protocol.evidence.Name;
import io.countersign.protocol.evidence.Purposes;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.internal.access.Roster;
import io.countersign.protocol.evidence.internal.key.KeyType;
import io.countersign.protocol.evidence.internal.key.RsaSize;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Describes a key to add to the ring when a command's options define it, and no file does. It gets
 * the devices, threshold and quorum of the admin key, which signs the ring's configuration.
 *
 * @param approvers empty for all
 * @param imported an existing key, in place of a generated one
 */
public record NewKey(
    String name,
    KeyType type,
    Purposes purposes,
    List<String> approvers,
    Optional<LocalPlan.Main> imported) {
  public NewKey(String name, KeyType type, Purposes purposes, List<String> approvers) {
    this(name, type, purposes, approvers, Optional.empty());
  }

  /** Returns this key, taken from a file on this machine, which must be that of the lead device. */
  NewKey importing(Path file, Optional<Path> passphrase, boolean typeIsStated, RingUpdater updater)
      throws IOException, InterruptedException {
    String lead = devices(updater.ring()).get(0);
    if (!updater.folder().nodeNames().contains(lead)) {
      throw new IllegalArgumentException(
          "the device that deals the key reads its file, and %s is on another machine: copy the file there, and name it in a file of further keys. See 'Importing an existing key' in docs/setup/ceremony.md"
              .formatted(lead));
    }
    PlanKey.Existing existing =
        new PlanKey.Existing(
            file.toAbsolutePath().toString(),
            passphrase.map(path -> path.toAbsolutePath().toString()).orElse(""));
    LocalPlan.Main found = ExistingKey.main(existing);
    KeyType own = KeyType.ofBits(found.bits());
    if (typeIsStated && own != type) {
      throw new IllegalArgumentException(
          file + " is " + KeyType.describe(found.bits()) + ": leave out --type");
    }
    return new NewKey(name, own, purposes, approvers, Optional.of(found));
  }

  private static List<String> devices(Ring ring) {
    return Roster.of(ring.configuration()).devices(ring.swa().record());
  }

  /** Returns a file of further keys. Its hash identifies a repeated command. */
  static String describe(List<NewKey> keys, Ring ring) {
    List<String> devices = devices(ring);
    return """
    version = 2
    ring = "%s"
    lead = "%s"
    keys = [%s]
    """
        .formatted(
            ring.name(),
            devices.get(0),
            keys.stream().map(key -> key.entry(ring, devices)).collect(Collectors.joining(", ")));
  }

  private String entry(Ring ring, List<String> devices) {
    Ring.KeySet like = ring.swa();
    return "{\n  name = \"%s\", purpose = %s, %s%s, threshold = %d, quorum = %d\n  devices = %s%s }"
        .formatted(
            Name.require("key", name),
            purposes.names().size() == 1 ? purposes.field() : '"' + purposes.field() + '"',
            switch (type) {
              case RSA -> "bits = " + imported.map(LocalPlan.Main::bits).orElse(RsaSize.of(ring));
              case ED25519 -> "type = ed25519";
            },
            imported.map(NewKey::source).orElse(""),
            like.record().threshold(),
            devices.stream().mapToInt(device -> ring.quorum(like, device)).min().orElseThrow(),
            list(devices),
            approvers.isEmpty() ? "" : ", agents = " + list(approvers));
  }

  private static String source(LocalPlan.Main key) {
    String passphrase = key.existing().passphrase();
    return ", import = %s%s"
        .formatted(
            ConfigUtil.quoteString(key.existing().file()),
            passphrase.isEmpty()
                ? ""
                : ", import-passphrase-file = " + ConfigUtil.quoteString(passphrase));
  }

  private static String list(List<String> names) {
    return "[\"" + String.join("\", \"", names) + "\"]";
  }

  String announcement() {
    return (imported.isPresent() ? "adding the key " : "generating the key ")
        + name
        + ", which "
        + switch (purposes.field()) {
          case Purposes.UNWRAP -> "unwraps secrets and never signs";
          case Purposes.LICENCE -> "signs only licences";
          default -> "is for " + purposes;
        };
  }
}
