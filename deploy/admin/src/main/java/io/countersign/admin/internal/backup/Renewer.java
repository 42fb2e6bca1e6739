package io.countersign.admin.internal.backup;

import io.countersign.admin.AdminException;
import io.countersign.admin.AdminException.Reason;
import io.countersign.admin.Listener;
import io.countersign.admin.internal.host.SiteApprovers;
import io.countersign.deploy.config.ConfigException;
import io.countersign.deploy.config.NodeConfig;
import io.countersign.deploy.config.NodeConfigReader;
import io.countersign.deploy.config.RecordFolder;
import io.countersign.deploy.local.RingFolder;
import io.countersign.deploy.tls.TlsException;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.Role;
import io.countersign.protocol.evidence.internal.custody.RenewingBackups;
import io.countersign.protocol.internal.text.Causes;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Writes a new backup of each of this machine's nodes that has a renewing backup, daily and after a
 * change of its records or shares. It sends the file to a {@link BackupStore}, removes its
 * predecessors, and delivers a receipt. {@link Renewal} calls it in a loop. A file's name has its
 * node, ring and record, so a restored node also finds the files that its former machine wrote.
 */
final class Renewer {
  /** The longest time between two files, so that logs and journals are fresh and faults show. */
  private static final Duration INTERVAL = Duration.ofDays(1);

  private static final int RING_DIGITS = 8;

  /** Delivers the receipt of a file that is in the store. */
  interface Confirmer {
    void confirm(Ring ring, BackupFile file) throws IOException, InterruptedException;
  }

  /** A node's newest file, and how far it has come. */
  private static final class Latest {
    final BackupFile file;
    final List<Long> source;
    final Instant sealed;
    boolean stored;
    boolean confirmed;

    Latest(BackupFile file, List<Long> source, Instant sealed) {
      this.file = file;
      this.source = source;
      this.sealed = sealed;
    }
  }

  private final RingFolder folder;
  private final Path output;
  private final BackupStore store;
  private final Confirmer confirmer;
  private final Listener listener;
  private final Map<String, Latest> latest = new HashMap<>();

  /** The nodes whose passphrase could not be read. Another try could use up a token's PIN. */
  private final Map<String, String> givenUp = new HashMap<>();

  Renewer(
      RingFolder folder, Path output, BackupStore store, Confirmer confirmer, Listener listener) {
    this.folder = folder;
    this.output = output;
    this.store = store;
    this.confirmer = confirmer;
    this.listener = listener;
  }

  /** Returns the nodes of this machine that have a renewing backup. */
  static List<String> nodes(RingFolder folder, Ring ring) {
    return folder.nodeNames().stream()
        .filter(node -> RenewingBackups.of(ring, node).isPresent())
        .toList();
  }

  /** Returns the directories of a node whose change calls for a new file. */
  static List<Path> watched(NodeConfig node) {
    Path records = RecordFolder.beside(node.recordFile()).path();
    return node.part() instanceof NodeConfig.DevicePart device
        ? List.of(records, device.shares())
        : List.of(records);
  }

  /**
   * Renews each backup that is due. Returns the problems, or the empty string.
   *
   * @param ring at the latest record of any node here
   */
  String renew(Ring ring, Instant now) throws InterruptedException {
    Map<String, List<String>> problems = new LinkedHashMap<>();
    for (String node : nodes(folder, ring)) {
      String problem = givenUp.containsKey(node) ? givenUp.get(node) : attempt(ring, node, now);
      if (!problem.isEmpty()) {
        problems.computeIfAbsent(problem, same -> new ArrayList<>()).add(node);
      }
    }
    return problems.entrySet().stream()
        .map(one -> String.join(", ", one.getValue()) + ": " + one.getKey())
        .collect(Collectors.joining("; "));
  }

  private String attempt(Ring ring, String node, Instant now) throws InterruptedException {
    try {
      Latest one = sealIfDue(ring, node, now);
      if (!one.stored) {
        send(ring, one.file, now);
        one.stored = true;
      }
      if (!one.confirmed) {
        confirmer.confirm(ring, one.file);
        one.confirmed = true;
      }
      return "";
    } catch (TlsException e) {
      String problem =
          Causes.of(e) + "; it is not tried again until 'backup seal --follow' is repeated";
      givenUp.put(node, problem);
      return problem;
    } catch (AdminException
        | ConfigException
        | EvidenceException
        | IOException
        | UncheckedIOException e) {
      return Causes.of(e);
    }
  }

  private Latest sealIfDue(Ring ring, String node, Instant now)
      throws IOException, InterruptedException {
    SiteApprovers.in(folder).catchUp(node);
    List<Long> source =
        StandbyFeed.modified(watched(NodeConfigReader.read(folder.node(node).config())));
    Latest last = latest.get(node);
    if (last != null
        && last.source.equals(source)
        && last.file.header().record() == ring.sequence()
        && Duration.between(last.sealed, now).abs().compareTo(INTERVAL) < 0) {
      return last;
    }
    Sealer sealer = new Sealer(folder, output, Listener.SILENT);
    // The record that the node lacks may revoke a custodian.
    if (sealer.ring(node).sequence() < ring.sequence()) {
      throw new AdminException(
          Reason.LOCAL,
          "record " + ring.sequence() + " has not reached the node: check that it runs");
    }
    if (Ticket.in(folder.node(node).path()).filter(ticket -> !ticket.isListed(ring)).isPresent()) {
      throw new AdminException(
          Reason.LOCAL,
          "no record lists the restore yet: renewal goes on after 'countersign backup restore confirm'");
    }
    Sealer.Sealed sealed =
        sealer.seal(
            Parties.require(ring, node),
            RenewingBackups.of(ring, node).orElseThrow().id(),
            (header, kind) ->
                stem(header) + "-" + Sealer.time(header) + "-r" + header.record() + "." + kind);
    Latest next = new Latest(BackupFile.read(Path.of(sealed.file())), source, now);
    latest.put(node, next);
    if (last != null && !last.stored) {
      Files.deleteIfExists(last.file.path());
    }
    return next;
  }

  /**
   * Stores a file, and then removes its predecessors, since a threshold of old shares is the key.
   */
  private void send(Ring ring, BackupFile file, Instant now)
      throws IOException, InterruptedException {
    BackupHeader header = file.header();
    store.requireElsewhere(ring.inForce(Role.COORDINATOR).stream().map(Ring.Party::name).toList());
    Map<String, Long> others = others(file, store.names());
    if (others.values().stream().anyMatch(record -> record > header.record())) {
      throw new AdminException(
          Reason.LOCAL,
          "the store has a file of a later record, so this host may have been rolled back: see 'countersign status'");
    }
    store.put(file.path(), stem(header) + ".part");
    listener.progress(
        "%s is in the store as %s, whose fingerprint is %s"
            .formatted(header.party(), file.path().getFileName(), file.fingerprint()));
    for (String name : others.keySet()) {
      if (Parties.require(ring, header.party()).role() == Role.COORDINATOR) {
        // A coordinator has no share, and a loss in its database may be noticed days later.
        store.putAside(
            name,
            stem(header) + "-" + now.atZone(ZoneOffset.UTC).getDayOfWeek().getValue() + ".backup");
      } else {
        store.delete(name);
      }
    }
    try (Stream<Path> local = Files.list(output)) {
      for (String name :
          others(file, local.map(one -> String.valueOf(one.getFileName())).toList()).keySet()) {
        Files.deleteIfExists(output.resolve(name));
      }
    }
  }

  /** Returns the names of the node's other renewed files, each with the number of its record. */
  private static Map<String, Long> others(BackupFile file, List<String> names) {
    Pattern form =
        Pattern.compile(
            Pattern.quote(stem(file.header())) + "-[0-9]{8}T[0-9]{9}Z-r([0-9]{1,18})\\.backup");
    Map<String, Long> found = new TreeMap<>();
    names.stream()
        .map(form::matcher)
        .filter(Matcher::matches)
        .forEach(name -> found.put(name.group(), Long.parseLong(name.group(1))));
    found.remove(String.valueOf(file.path().getFileName()));
    return found;
  }

  private static String stem(BackupHeader header) {
    return header.party() + "-" + header.fingerprint().substring(0, RING_DIGITS);
  }
}
