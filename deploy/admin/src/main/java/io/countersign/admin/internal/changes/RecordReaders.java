package io.countersign.admin.internal.changes;

import io.countersign.admin.AdminException;
import io.countersign.admin.AdminException.Reason;
import io.countersign.admin.internal.session.Session;
import io.countersign.deploy.config.NodeConfigReader;
import io.countersign.deploy.config.RecordFolder;
import io.countersign.deploy.local.PrivateFiles;
import io.countersign.deploy.local.RingFolder;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.evidence.Name;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingRecord;
import io.countersign.protocol.evidence.Role;
import io.countersign.protocol.evidence.internal.form.Versions;
import io.countersign.protocol.internal.record.RingSites;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Checks before an upgrade that every node reads the newest records. The coordinators know it of
 * the nodes that report to them. Heartbeat sources, satellites and services report to none, and
 * leave a note in their folder. For any other node an operator can confirm it.
 */
final class RecordReaders {
  private final RingFolder folder;
  private final Path confirmations;
  private final Announcements announcements;
  private final Predicate<String> unused;

  /** The versions that the coordinators know, by node. */
  @FunctionalInterface
  interface Announcements {
    Map<String, Integer> fetch() throws InterruptedException;
  }

  private record Confirmed(int v, Map<String, Integer> nodes) {}

  /**
   * Creates the survey for a ring on this machine.
   *
   * @param own the requester's directory of configuration records, where confirmations are kept
   */
  RecordReaders(RingFolder folder, RecordFolder own, Announcements announcements) {
    this(folder, own, announcements, node -> false);
  }

  private RecordReaders(
      RingFolder folder, RecordFolder own, Announcements announcements, Predicate<String> unused) {
    this.unused = unused;
    this.folder = folder;
    this.confirmations = own.path().resolve("confirmed-readers.json");
    this.announcements = announcements;
  }

  static RecordReaders of(Session session, RingFolder folder) {
    return new RecordReaders(
        folder,
        session.keys().records(),
        () -> session.api().formatVersions(),
        node -> RingSites.isUnused(session.ring(), node));
  }

  /**
   * Returns the nodes that must read a configuration record: all but revoked nodes and their
   * message servers.
   */
  private static List<RingRecord.PartyEntry> nodes(RingRecord record) {
    Set<String> idle =
        record.parties().stream()
            .filter(RingRecord.PartyEntry::revoked)
            .map(party -> party.name() + Ring.MESSAGE_SERVER_SUFFIX)
            .collect(Collectors.toSet());
    return record.parties().stream()
        .filter(party -> !party.revoked() && role(party) != Role.REQUESTER)
        .filter(party -> role(party) != Role.MESSAGE_SERVER || !idle.contains(party.name()))
        .toList();
  }

  /**
   * Refuses unless every node of a ring reads the newest records.
   *
   * @throws AdminException naming the nodes and the next step
   */
  void require(Ring ring) throws IOException, InterruptedException {
    Map<String, Integer> reported = announcements.fetch();
    Map<String, Integer> confirmed = confirmed();
    List<String> older = new ArrayList<>();
    List<String> unknown = new ArrayList<>();
    for (RingRecord.PartyEntry node : nodes(ring.record())) {
      String name = node.name();
      OptionalInt reads =
          reported.containsKey(name) ? OptionalInt.of(reported.get(name)) : noted(node);
      if (reads.isPresent()) {
        if (reads.getAsInt() < Versions.RECORDS) {
          older.add(name);
        }
      } else if (confirmed.getOrDefault(name, 0) < Versions.RECORDS && !unused.test(name)) {
        unknown.add(name);
      }
    }
    if (older.isEmpty() && unknown.isEmpty()) {
      return;
    }
    StringBuilder text =
        new StringBuilder(
            "nothing was changed: every node must read records of version %d."
                .formatted(Versions.RECORDS));
    if (!older.isEmpty()) {
      text.append(
          " These nodes cannot read them: %s. Upgrade and restart them, then run this command again."
              .formatted(String.join(", ", older)));
    }
    if (!unknown.isEmpty()) {
      text.append(
          " It is not known whether these nodes can read them: %s. Start them, and upgrade any of an earlier release. For a node that is gone for good, or an upgraded heartbeat source, satellite or service on another machine, add --confirm NAME."
              .formatted(String.join(", ", unknown)));
    }
    throw new AdminException(Reason.CANNOT_SUCCEED, text.toString());
  }

  /**
   * Stores an operator's statement that some nodes read this build's records or will never run
   * again.
   */
  void confirm(Ring ring, List<String> names) throws IOException {
    if (names.isEmpty()) {
      return;
    }
    List<String> nodes = nodes(ring.record()).stream().map(RingRecord.PartyEntry::name).toList();
    Map<String, Integer> all = new HashMap<>(confirmed());
    for (String name : names) {
      if (!nodes.contains(name)) {
        throw new AdminException(
            Reason.LOCAL,
            "ring %s has no node '%s'; its nodes are %s"
                .formatted(ring.name(), Name.printable(name), String.join(", ", nodes)));
      }
      all.put(name, Versions.RECORDS);
    }
    PrivateFiles.folder(confirmations.resolveSibling(""));
    PrivateFiles.replace(
        confirmations, new String(Json.write(new Confirmed(1, all)), StandardCharsets.UTF_8));
  }

  private Map<String, Integer> confirmed() throws IOException {
    return Files.exists(confirmations)
        ? Json.read(confirmations.toString(), Files.readAllBytes(confirmations), Confirmed.class)
            .nodes()
        : Map.of();
  }

  private OptionalInt noted(RingRecord.PartyEntry node) throws IOException {
    boolean notes = Set.of(Role.HEARTBEAT, Role.SATELLITE, Role.SERVICE).contains(role(node));
    if (!notes || !folder.nodeNames().contains(node.name())) {
      return OptionalInt.empty();
    }
    Path record = NodeConfigReader.read(folder.node(node.name()).config()).recordFile();
    return RecordFolder.beside(record).readerVersion();
  }

  private static Role role(RingRecord.PartyEntry party) {
    return Role.ofLabel(party.role());
  }
}
