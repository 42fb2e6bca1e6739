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
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * The nodes that read a ring's records, and the format version that each is known to read. The
 * coordinators know it of the nodes that report to them. Heartbeat sources, satellites and services
 * report to none, and leave a note in their folder. For any other node an operator can confirm it.
 */
public final class RecordReaders {
  /** The version of a node about which nothing is known. */
  public static final int UNKNOWN = 0;

  private final RingFolder folder;
  private final Path confirmations;
  private final Announcements announcements;
  private final Predicate<String> unused;

  /** The versions that the coordinators know, by node. */
  @FunctionalInterface
  interface Announcements {
    Map<String, Integer> fetch() throws InterruptedException;
  }

  /**
   * The newest record format that a node reads, and how that is known.
   *
   * @param source {@code reported}, {@code folder}, {@code confirmed} or {@code unknown}
   */
  public record Reader(int version, String source) {}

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

  public static RecordReaders of(Session session, RingFolder folder) {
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
  public static List<RingRecord.PartyEntry> nodes(RingRecord record) {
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

  /** Returns the format version that each node is known to read, in the record's order. */
  public Map<String, Reader> survey(RingRecord record) throws IOException, InterruptedException {
    Map<String, Integer> reported = announcements.fetch();
    Map<String, Integer> confirmed = confirmed();
    Map<String, Reader> readers = new LinkedHashMap<>();
    for (RingRecord.PartyEntry node : nodes(record)) {
      String name = node.name();
      int noted = noted(node);
      if (reported.containsKey(name)) {
        readers.put(name, new Reader(reported.get(name), "reported"));
      } else if (noted != UNKNOWN) {
        readers.put(name, new Reader(noted, "folder"));
      } else if (confirmed.containsKey(name)) {
        readers.put(name, new Reader(confirmed.get(name), "confirmed"));
      } else if (!unused.test(name)) {
        readers.put(name, new Reader(UNKNOWN, "unknown"));
      }
    }
    return readers;
  }

  /** Returns true if every node of a record is known to read a version. */
  boolean allRead(RingRecord record, int version) throws IOException, InterruptedException {
    return survey(record).values().stream().allMatch(reader -> reader.version() >= version);
  }

  /** Returns true if a device has reported that it cannot read a version. */
  boolean hasDeviceBelow(RingRecord record, int version) throws InterruptedException {
    Map<String, Integer> reported = announcements.fetch();
    return nodes(record).stream()
        .anyMatch(node ->
            role(node) == Role.DEVICE && reported.getOrDefault(node.name(), version) < version);
  }

  /**
   * Refuses unless every node of a record reads a version.
   *
   * @param reason why the version is needed, as a clause
   * @throws AdminException naming the nodes and the next step
   */
  void require(RingRecord record, int version, String reason)
      throws IOException, InterruptedException {
    List<String> older = new ArrayList<>();
    List<String> unknown = new ArrayList<>();
    survey(record)
        .forEach((name, reader) -> {
          if (reader.version() < version) {
            boolean known = reader.version() != UNKNOWN && !reader.source().equals("confirmed");
            (known ? older : unknown).add(name);
          }
        });
    if (older.isEmpty() && unknown.isEmpty()) {
      return;
    }
    StringBuilder text =
        new StringBuilder(
            "nothing was changed: this needs records of version %s, because %s."
                .formatted(version, reason));
    if (!older.isEmpty()) {
      text.append(" These nodes cannot read them: ")
          .append(String.join(", ", older))
          .append(". Upgrade and restart them, then run this command again.");
    }
    if (!unknown.isEmpty()) {
      text.append(" It is not known whether these nodes can read them: ")
          .append(String.join(", ", unknown))
          .append(
              ". Start them, and upgrade any of an earlier release. For a node that is gone for good, or an upgraded")
          .append(" heartbeat source, satellite or service on another machine, run")
          .append(" 'countersign ring formats --confirm NAME' first.");
    }
    throw new AdminException(Reason.CANNOT_SUCCEED, text.toString());
  }

  /**
   * Stores an operator's statement that the nodes read this build's format or will never run again.
   */
  public void confirm(Collection<String> nodes) throws IOException {
    Map<String, Integer> all = new HashMap<>(confirmed());
    nodes.forEach(node -> all.put(node, Versions.RECORDS));
    PrivateFiles.folder(confirmations.resolveSibling(""));
    PrivateFiles.replace(
        confirmations, new String(Json.write(new Confirmed(1, all)), StandardCharsets.UTF_8));
  }

  /** Like {@link #confirm(Collection)}, but refuses a name that is no node of the ring. */
  public void confirm(Ring ring, List<String> names) throws IOException {
    List<String> nodes = nodes(ring.record()).stream().map(RingRecord.PartyEntry::name).toList();
    for (String name : names) {
      if (!nodes.contains(name)) {
        throw new AdminException(
            Reason.LOCAL,
            "ring %s has no node '%s'; its nodes are %s"
                .formatted(ring.name(), Name.printable(name), String.join(", ", nodes)));
      }
    }
    if (!names.isEmpty()) {
      confirm(names);
    }
  }

  private Map<String, Integer> confirmed() throws IOException {
    return Files.exists(confirmations)
        ? Json.read(confirmations.toString(), Files.readAllBytes(confirmations), Confirmed.class)
            .nodes()
        : Map.of();
  }

  private int noted(RingRecord.PartyEntry node) throws IOException {
    boolean notes = Set.of(Role.HEARTBEAT, Role.SATELLITE, Role.SERVICE).contains(role(node));
    if (!notes || !folder.nodeNames().contains(node.name())) {
      return UNKNOWN;
    }
    Path record = NodeConfigReader.read(folder.node(node.name()).config()).recordFile();
    return RecordFolder.beside(record).readerVersion().orElse(UNKNOWN);
  }

  private static Role role(RingRecord.PartyEntry party) {
    return Role.ofLabel(party.role());
  }
}
