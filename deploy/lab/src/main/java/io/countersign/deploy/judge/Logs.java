package io.countersign.deploy.judge;

import io.countersign.deploy.judge.Finding.Kind;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.PublicKey;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * The audit logs of all nodes. A node may have several copies, such as {@code NODE} and {@code
 * NODE~1}: entries written while it ran from an outdated disk are missing from its final log, but
 * still count.
 */
final class Logs {
  private final List<LogCopy> copies = new ArrayList<>();
  private final Map<String, List<LogLine>> byRequest = new HashMap<>();
  private final RingFacts ring;

  private Logs(RingFacts ring) {
    this.ring = ring;
  }

  static Logs read(Path folder, RingFacts ring, List<Finding> findings) throws IOException {
    Logs logs = new Logs(ring);
    try (Stream<Path> entries = Files.list(folder)) {
      for (Path copy : entries.sorted().toList()) {
        String node = copy.getFileName().toString().replaceAll("~.*", "");
        PublicKey key = ring.parties().get(node);
        try {
          if (key == null) {
            throw new IllegalArgumentException("the configuration record has no such node");
          }
          logs.copies.add(LogCopy.read(copy, node, key));
        } catch (IllegalArgumentException e) {
          findings.add(new Finding(Kind.UNRECORDED, "", "log of " + copy.getFileName() + ": " + e));
        }
      }
    }
    for (LogCopy copy : logs.copies) {
      for (LogLine line : copy.lines()) {
        if (line.kind().equals("node-record-taken") && line.body().number("sequence") > 0) {
          throw new IllegalArgumentException(
              line.node() + " applied a later configuration record, but " + RingFacts.LIMIT);
        }
        logs.byRequest.computeIfAbsent(line.request(), id -> new ArrayList<>()).add(line);
      }
    }
    return logs;
  }

  /** Returns the ids of requests that have an entry of this kind. */
  List<String> requests(String kind) {
    return byRequest.keySet().stream().filter(id -> !about(id, kind).isEmpty()).sorted().toList();
  }

  /** Returns all nodes' entries of one kind about a request. */
  List<LogLine> about(String request, String kind) {
    return byRequest.getOrDefault(request, List.of()).stream()
        .filter(line -> line.kind().equals(kind))
        .toList();
  }

  /** Checks that every signed log head recorded by a peer is still in its node's log. */
  void compareHeads(List<Finding> findings) {
    for (LogLine line : byRequest.getOrDefault("", List.of())) {
      if (!line.kind().equals("witness")) {
        continue;
      }
      String node = line.body().text("node");
      long n = line.body().number("n");
      String hash = line.body().text("hash");
      PublicKey key = ring.parties().get(node);
      boolean known =
          copies.stream().anyMatch(copy -> copy.node().equals(node) && copy.hasHead(n, hash));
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
