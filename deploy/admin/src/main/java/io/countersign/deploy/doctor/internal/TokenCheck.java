package io.countersign.deploy.doctor.internal;

import io.countersign.admin.internal.hosts.RingHome;
import io.countersign.assessment.internal.Finding;
import io.countersign.assessment.internal.cures.Cures;
import io.countersign.assessment.internal.findings.TokenTrouble;
import io.countersign.deploy.config.ConfigException;
import io.countersign.deploy.config.NodeConfig;
import io.countersign.deploy.config.NodeConfigReader;
import io.countersign.deploy.doctor.Diagnosis;
import io.countersign.deploy.local.RingFolder;
import io.countersign.protocol.engine.internal.token.ProtectedFiles;
import io.countersign.protocol.engine.internal.token.Protection;
import io.countersign.protocol.engine.internal.token.TokenException;
import io.countersign.protocol.engine.internal.token.TokenKey;
import io.countersign.protocol.engine.internal.token.TokenProblem;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.Role;
import io.countersign.protocol.internal.text.Causes;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileVisitOption;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Checks for {@code doctor} that a node's PKCS#11 token works, and protects all of the node's
 * secrets. The token is tested first, because the other checks would each wait for one that hangs.
 */
final class TokenCheck {
  private static final Duration SLOW = Duration.ofSeconds(15);

  private TokenCheck() {}

  private record Failure(Ring ring, Role role, TokenProblem problem, String detail) {}

  /**
   * Returns the problems of the nodes' tokens, by node. Nodes with the same problem share one
   * restore.
   *
   * @param site true if systemd runs the nodes
   */
  static Map<String, Finding> of(RingFolder folder, boolean site, Clock clock) {
    Map<String, Failure> failures = new TreeMap<>();
    folder
        .nodeNames()
        .forEach(node -> check(folder.node(node), clock).ifPresent(one -> failures.put(node, one)));
    Map<String, Finding> found = new TreeMap<>();
    failures.forEach((node, one) -> found.put(node, finding(folder, node, one, site, failures)));
    return found;
  }

  private static Optional<Failure> check(RingFolder.NodeFolder node, Clock clock) {
    try {
      Optional<Protection> protection = Protection.of(node.path());
      if (protection.isEmpty()) {
        return Optional.empty();
      }
      Instant start = clock.instant();
      try {
        protection.get().check();
      } catch (TokenException e) {
        return Optional.of(failure(node, e.problem(), " (" + e.getMessage() + ")"));
      }
      Duration took = Duration.between(start, clock.instant());
      return took.compareTo(SLOW) < 0
          ? Optional.empty()
          : Optional.of(
              failure(node, TokenProblem.SLOW, " (a call took " + took.toSeconds() + " s)"));
    } catch (IOException | ConfigException | EvidenceException e) {
      return Optional.empty(); // NodeCheck reports damaged files.
    }
  }

  /** Checks, without calling the token, that all of a node's secrets are under it. */
  static Optional<Diagnosis> files(Path node) {
    try {
      Optional<Protection> protection = Protection.of(node);
      if (protection.isEmpty()) {
        return Optional.empty();
      }
      TokenKey key = protection.get().key();
      List<Path> others = new ArrayList<>();
      try (Stream<Path> files = Files.walk(node, 2, FileVisitOption.FOLLOW_LINKS)) {
        for (Path file :
            files
                .filter(one -> ProtectedFiles.isSecret(node.relativize(one).toString()))
                .toList()) {
          if (!ProtectedFiles.keyId(file).equals(Optional.of(key.id()))) {
            others.add(node.relativize(file));
          }
        }
      }
      return Optional.of(
          others.isEmpty() && protection.get().keys().size() == 1
              ? Diagnoses.good("token", key.description())
              : Diagnoses.wrong(
                  "token",
                  (others.isEmpty()
                          ? "a move to it is unfinished"
                          : "it does not protect " + others)
                      + ": stop the node, and repeat 'countersign node protect'"));
    } catch (IOException | UncheckedIOException e) {
      return Optional.of(Diagnoses.wrong("token", Causes.of(e)));
    }
  }

  private static Failure failure(RingFolder.NodeFolder node, TokenProblem problem, String detail)
      throws IOException {
    NodeConfig config = NodeConfigReader.read(node.config());
    return new Failure(RingHome.ringOf(config), config.role(), problem, detail);
  }

  private static Finding finding(
      RingFolder folder, String node, Failure own, boolean site, Map<String, Failure> all) {
    // An unused node may have old records.
    Ring ring =
        all.values().stream()
            .map(Failure::ring)
            .max(Comparator.comparingLong(Ring::sequence))
            .orElseThrow();
    List<String> alike =
        all.entrySet().stream()
            .filter(one -> one.getValue().problem() == own.problem())
            .map(Map.Entry::getKey)
            .toList();
    return new TokenTrouble(ring, node, own.problem())
        .finding(
            (own.role() == Role.DEVICE ? "device " : "approvers' node ") + node,
            own.detail(),
            site ? new HostCures(ring, folder, node).afterTokenLoss(alike) : List.of(Cures.REVIEW));
  }
}
