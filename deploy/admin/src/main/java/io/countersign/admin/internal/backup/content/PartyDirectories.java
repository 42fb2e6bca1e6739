package io.countersign.admin.internal.backup.content;

import io.countersign.admin.AdminException;
import io.countersign.admin.AdminException.Reason;
import io.countersign.deploy.config.ConfigException;
import io.countersign.deploy.config.NodeConfigReader;
import io.countersign.deploy.config.NodeKeys;
import io.countersign.deploy.local.NodeProcess;
import io.countersign.deploy.local.RingFolder;
import io.countersign.protocol.evidence.Name;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.Role;
import io.countersign.protocol.internal.backup.CopyState;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Finds the directories and processes of a ring's parties (its nodes and requesters) on this
 * machine.
 */
public final class PartyDirectories {
  private PartyDirectories() {}

  /** Returns the directories of all nodes and requesters. */
  public static List<Path> all(RingFolder folder) throws IOException {
    List<Path> all = new ArrayList<>(requesters(folder));
    folder.nodeNames().forEach(name -> all.add(folder.node(name).path()));
    return all;
  }

  private static List<Path> requesters(RingFolder folder) throws IOException {
    List<Path> found = new ArrayList<>();
    if (Files.isDirectory(folder.path())) {
      try (DirectoryStream<Path> clients =
          Files.newDirectoryStream(folder.path(), "{client,client-*}")) {
        clients.forEach(found::add);
      }
    }
    return found;
  }

  /** Returns the directory that a party has, or would get. */
  public static Path directory(RingFolder folder, Ring.Party party) {
    if (party.role() != Role.REQUESTER) {
      return folder.node(party.name()).path();
    }
    Path named = folder.path().resolve("client-" + party.name());
    return Files.exists(named) || belongsToAnother(folder.client(), party)
        ? named
        : folder.client();
  }

  private static boolean belongsToAnother(Path directory, Ring.Party party) {
    try {
      return !NodeConfigReader.readClient(config(directory, party))
          .requester()
          .equals(party.name());
    } catch (ConfigException missingOrDamaged) {
      return false;
    }
  }

  public static Path config(Path directory, Ring.Party party) {
    return directory.resolve(party.role() == Role.REQUESTER ? "client.conf" : "node.conf");
  }

  public static NodeKeys.Sources sources(RingFolder folder, Ring.Party party) {
    Path config = config(directory(folder, party), party);
    return party.role() == Role.REQUESTER
        ? NodeConfigReader.readClient(config).sources()
        : NodeKeys.Sources.of(NodeConfigReader.read(config));
  }

  /** Returns true if the party is a node whose process runs on this machine. */
  public static boolean isRunning(RingFolder folder, Ring.Party party) throws IOException {
    return party.role() != Role.REQUESTER
        && new NodeProcess(folder.node(party.name())).find().isPresent();
  }

  public static boolean isHere(RingFolder folder, Ring.Party party) {
    return Files.exists(config(directory(folder, party), party));
  }

  /**
   * Returns a party that can have a backup.
   *
   * @throws AdminException if it is unknown, revoked, a satellite or a requester for CI jobs
   */
  public static Ring.Party requireEligible(Ring ring, String name) {
    Ring.Party party =
        ring.party(name)
            .orElseThrow(() ->
                new AdminException(
                    Reason.LOCAL,
                    "ring %s has no member '%s'; it has %s"
                        .formatted(
                            ring.name(),
                            Name.printable(name),
                            ring.parties().stream().map(Ring.Party::name).toList())));
    if (party.revoked()) {
      throw new AdminException(Reason.REFUSED, name + " is revoked, and needs no backup");
    }
    if (party.role() == Role.SATELLITE) {
      throw new AdminException(
          Reason.REFUSED,
          "a satellite has no backup, because restoring it would switch devices on again: give a lost one new keys with 'countersign node replace'");
    }
    if (!CopyState.hasFiles(ring, name)) {
      throw new AdminException(
          Reason.REFUSED,
          name
              + " has no files to back up, because its CI jobs use their issuer's tokens: leave it out");
    }
    return party;
  }
}
