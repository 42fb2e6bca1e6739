package io.countersign.deploy.judge;

import io.countersign.deploy.judge.Finding.Kind;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.PublicKey;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * The audit logs of all nodes. A node may have several copies, such as {@code NODE} and {@code
 * NODE~1}: entries written while it ran from an outdated disk are missing from its final log, but
 * still count. {@code NODE~lost-1} is the log of a disk that was lost. It shows what the node did,
 * but its log heads count as kept only if a record approved the restore that dropped them.
 */
final class Logs {
  private static final String LOST = "~lost";

  /** The copies by the name of their directory. */
  private final Map<String, LogCopy> copies = new LinkedHashMap<>();

  private final Map<String, List<LogLine>> byRequest = new HashMap<>();

  /** The entries of each slice, as a coordinator logged them, by the id of the slice's request. */
  private final Map<String, List<SliceLine>> slices = new HashMap<>();

  /** The ids of the slices that have an entry, by its id. */
  private final Map<String, Set<String>> slicesOf = new HashMap<>();

  private final RingFacts ring;

  private Logs(RingFacts ring) {
    this.ring = ring;
  }

  static Logs read(Path folder, RecordChain chain, List<Finding> findings) throws IOException {
    RingFacts ring = chain.last();
    Logs logs = new Logs(ring);
    Map<String, Set<String>> verified = new HashMap<>();
    try (Stream<Path> entries = Files.list(folder)) {
      // A node's present log sorts before its other copies, and so keeps all its entries.
      for (Path copy : entries.sorted().toList()) {
        String node = copy.getFileName().toString().replaceAll("~.*", "");
        PublicKey key = ring.parties().get(node);
        try {
          if (key == null) {
            throw new IllegalArgumentException("the configuration record has no such node");
          }
          Set<String> seals = verified.computeIfAbsent(node, name -> new HashSet<>());
          logs.copies.put(copy.getFileName().toString(), LogCopy.read(copy, node, key, seals));
        } catch (IllegalArgumentException e) {
          findings.add(new Finding(Kind.UNRECORDED, "", "log of " + copy.getFileName() + ": " + e));
        }
      }
    }
    for (LogCopy copy : logs.copies.values()) {
      for (LogLine line : copy.lines()) {
        if (line.kind().equals(LogCopy.RECORD_TAKEN)
            && !chain.has(line.body().number("sequence"), line.body().text("hash"))) {
          findings.add(
              new Finding(
                  Kind.UNVERIFIED,
                  "",
                  "%s applied a record %d that is not in the ring's chain"
                      .formatted(line.node(), line.body().number("sequence"))));
        }
        logs.byRequest.computeIfAbsent(line.request(), id -> new ArrayList<>()).add(line);
        if (line.kind().equals("mandate-used")) {
          logs.addSlice(line.request(), SliceLine.allIn(line));
        }
      }
    }
    return logs;
  }

  private void addSlice(String slice, List<SliceLine> entries) {
    slices.putIfAbsent(slice, entries);
    entries.forEach(entry -> slicesOf.computeIfAbsent(entry.id(), _ -> new TreeSet<>()).add(slice));
  }

  /** Returns the entries of a slice; none if the request is no slice. */
  List<SliceLine> entriesOf(String request) {
    return slices.getOrDefault(request, List.of());
  }

  /** Returns the ids of requests that have an entry of this kind. */
  List<String> requests(String kind) {
    return byRequest.values().stream()
        .flatMap(List::stream)
        .filter(line -> line.kind().equals(kind))
        .map(LogLine::request)
        .distinct()
        .sorted()
        .toList();
  }

  /** Returns all nodes' entries of one kind about a request, or about a slice that has it. */
  List<LogLine> about(String request, String kind) {
    return Stream.concat(Stream.of(request), slicesOf.getOrDefault(request, Set.of()).stream())
        .flatMap(id -> byRequest.getOrDefault(id, List.of()).stream())
        .filter(line -> line.kind().equals(kind))
        .toList();
  }

  /** Returns a device's entry of one of these kinds in an attempt, under its earliest record. */
  Optional<LogLine> first(String request, long attempt, String device, String... kinds) {
    return Stream.of(kinds)
        .flatMap(kind -> about(request, kind).stream())
        .filter(line -> line.node().equals(device) && line.isAbout(request, attempt))
        .min(Comparator.comparingLong(LogLine::record));
  }

  /** Returns the copies whose heads are not forgotten. */
  private List<LogCopy> accounted() {
    return copies.entrySet().stream()
        .filter(copy -> !copy.getKey().contains(LOST) || isRestored(copy.getValue()))
        .map(Map.Entry::getValue)
        .toList();
  }

  /** Returns true if the node's log leaves a lost one with a restore that a record lists. */
  private boolean isRestored(LogCopy lost) {
    LogCopy now = copies.get(lost.node());
    if (now == null) {
      return false;
    }
    long shared = now.lastHeadIn(lost);
    return now.lines().stream()
        .filter(line -> line.n() > shared)
        .findFirst()
        .filter(line -> line.kind().equals("node-restored"))
        .filter(line -> ring.restores().contains(line.node() + ":" + line.body().text("id")))
        .isPresent();
  }

  /** Checks that every signed log head recorded by a peer is still in its node's log. */
  void compareHeads(List<Finding> findings) {
    List<LogCopy> accounted = accounted();
    for (LogLine line : byRequest.getOrDefault("", List.of())) {
      if (!line.kind().equals("witness")) {
        continue;
      }
      String node = line.body().text("node");
      long n = line.body().number("n");
      String hash = line.body().text("hash");
      PublicKey key = ring.parties().get(node);
      boolean known =
          accounted.stream().anyMatch(copy -> copy.node().equals(node) && copy.hasHead(n, hash));
      if (!known && key != null && LogCopy.isHead(key, n, hash, line.body().text("signature"))) {
        findings.add(
            new Finding(
                Kind.FORGOTTEN,
                "",
                "%s signed a log head at line %d, which %s recorded, but its log no longer has it"
                    .formatted(node, n, line.node())));
      }
    }
  }
}
