package io.countersign.admin.internal.backup.content;

import io.countersign.admin.AdminException;
import io.countersign.admin.AdminException.Reason;
import io.countersign.deploy.config.NodeConfig;
import io.countersign.deploy.config.NodeKeys;
import io.countersign.deploy.config.internal.DeviceConfig;
import io.countersign.protocol.internal.text.AddressSecrets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * Checks the settings in a backup before anything uses them. A thief of the party's identity key
 * can write them, so they must name only files in the party's directory, as {@link PartyContent}
 * leaves them.
 */
public final class RestoredSettings {
  private final Path directory;

  public RestoredSettings(Path directory) {
    this.directory = directory.toAbsolutePath().normalize();
  }

  /** Refuses settings of another party, or with keys or records from elsewhere. */
  public void require(NodeKeys.Sources sources, String party) {
    if (!sources.party().equals(party)
        || !sources.recordFile().equals(directory.resolve(PartyContent.RECORD))) {
      throw forged("another member or record");
    }
    requireInside(sources.identity(), sources.tls().keystore(), sources.tls().passphraseFile());
  }

  /**
   * Refuses settings that no sealed backup has.
   *
   * @return the other settings that reach outside the directory, for the operator to confirm
   */
  public List<String> require(NodeConfig node, String party) {
    require(NodeKeys.Sources.of(node), party);
    requireInside(node.agreement(), node.log());
    List<String> outside = new ArrayList<>();
    if (node.part() instanceof NodeConfig.DevicePart device) {
      requireInside(
          device.shares(),
          device.passphrase().plainFile().orElseThrow(() -> forged("a token or credential")));
      device.guard().ifPresent(guard -> requireInside(guard.folder()));
      device
          .guard()
          .flatMap(DeviceConfig.Guard::webhook)
          .ifPresent(url -> outside.add("posts alarms to " + AddressSecrets.origin(url)));
    } else if (node.part() instanceof NodeConfig.CoordinatorPart coordinator) {
      requireInside(coordinator.journal());
      coordinator.database().map(this::database).ifPresent(outside::add);
    } else if (node.part() instanceof NodeConfig.ServicePart service) {
      requireInside(service.folder());
      service.tls().ifPresent(tls -> requireInside(tls.certificate(), tls.key()));
      service.database().map(this::database).ifPresent(outside::add);
      outside.add(
          "has logon, keys and audit settings, which can name servers, files and PKCS#11 libraries: read its node.conf before it starts");
    } else if (node.part() instanceof NodeConfig.AgentsPart agents) {
      agents.heldKeys().ifPresent(held -> requireInside(held.folder()));
      agents.console().ifPresent(console -> requireInside(console.folder()));
      agents
          .console()
          .flatMap(NodeConfig.Console::tls)
          .ifPresent(tls -> requireInside(tls.certificate(), tls.key()));
      agents.cards().stream()
          .flatMap(card -> Stream.of(card.card(), card.pinFile()))
          .filter(file -> !file.startsWith(directory))
          .forEach(file -> outside.add("reads " + file));
    }
    return outside.stream().map(text -> "By the backup's settings, " + party + " " + text).toList();
  }

  private String database(NodeConfig.DatabasePart database) {
    requireInside(database.passwordFile());
    return "uses a database URL, whose options can load code and write files: "
        + AddressSecrets.hide(database.url());
  }

  private void requireInside(Path... paths) {
    for (Path path : paths) {
      if (!path.startsWith(directory)) {
        throw forged(path + ", which is outside its directory");
      }
    }
  }

  private static AdminException forged(String named) {
    return new AdminException(
        Reason.INTEGRITY,
        "the backup's settings name "
            + named
            + "; 'countersign backup' never writes that, so use another backup");
  }
}
