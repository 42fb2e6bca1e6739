package io.countersign.admin.internal.hosts.ring;

import io.countersign.admin.internal.hosts.RingHome;
import io.countersign.assessment.internal.Finding;
import io.countersign.assessment.internal.Finding.State;
import io.countersign.assessment.internal.FindingCause;
import io.countersign.assessment.internal.Step;
import io.countersign.assessment.internal.Wording;
import io.countersign.assessment.internal.cures.Cures;
import io.countersign.assessment.internal.facts.RingKind;
import io.countersign.deploy.config.ConfigException;
import io.countersign.deploy.config.NodeConfig;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.log.LogArchive;
import io.countersign.protocol.log.LogHead;
import io.countersign.protocol.log.LogRecord;
import io.countersign.protocol.log.LogVerification;
import io.countersign.protocol.log.NodeIdentity;
import io.countersign.protocol.log.NodeLog;
import io.countersign.protocol.log.Rollback;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Finds the nodes of this machine that have halted because their logs have lost entries. */
public final class RolledBackNodes {
  private static final int TAIL_BYTES = 64 * 1024;

  private RolledBackNodes() {}

  static List<Finding> of(List<NodeConfig> nodes) {
    List<Finding> found = new ArrayList<>();
    for (NodeConfig config : nodes) {
      try {
        if (mentionsRollback(config.log())) {
          finding(config, RingHome.ringOf(config)).ifPresent(found::add);
        }
      } catch (ConfigException | EvidenceException | IOException e) {
        // The check of the node's files in doctor reports the cause.
      }
    }
    return found;
  }

  /** Searches the log's end, after which a halted node writes nothing. Verifying costs far more. */
  private static boolean mentionsRollback(Path log) throws IOException {
    List<Path> newest;
    try (Stream<Path> files = Files.list(log)) {
      newest =
          files
              .filter(file -> file.toString().endsWith(".jsonl"))
              .sorted(Comparator.reverseOrder())
              .limit(2)
              .toList();
    }
    for (Path file : newest) {
      try (InputStream in = Files.newInputStream(file)) {
        in.skipNBytes(Math.max(0, Files.size(file) - TAIL_BYTES));
        if (new String(in.readAllBytes(), StandardCharsets.ISO_8859_1).contains(Rollback.FOUND)) {
          return true;
        }
      }
    }
    return false;
  }

  /** Returns a finding if the node's log records a rollback that was not accepted. */
  public static Optional<Finding> finding(NodeConfig config, Ring ring) throws IOException {
    String node = config.node();
    Optional<Ring.Party> party = ring.party(node).filter(one -> !one.revoked());
    if (party.isEmpty() || !isHalted(config.log(), party.get())) {
      return Optional.empty();
    }
    Step accept =
        Cures.at(
            ring,
            node,
            Step.run("node", "accept-rollback", node, "--reason", "put back from an old copy"));
    return Optional.of(
        new Finding(
            FindingCause.NODE_ROLLED_BACK,
            Wording.subject(party.get()),
            State.NEEDS_STEP,
            "has halted, because its directory is an older copy. Put back the newest, or accept the loss",
            RingKind.of(ring).isOnOneMachine()
                ? List.of(accept)
                : List.of(RingKind.of(ring).stop(node), accept)));
  }

  /** Reads the log without its lock, which a starting node needs. */
  private static boolean isHalted(Path log, Ring.Party party) throws IOException {
    var visitor =
        new LogVerification.Visitor() {
          private boolean halted;

          @Override
          public void record(LogRecord record) {
            halted =
                record.kind().equals(Rollback.FOUND)
                    || (halted && !record.kind().equals(Rollback.ACCEPTED));
          }

          @Override
          public void seal(LogHead head) {}
        };
    return NodeLog.exists(log)
        && LogArchive.verify(
                log, new NodeIdentity(party.name(), party.serial()), party::verify, visitor)
            instanceof LogVerification.Sound
        && visitor.halted;
  }
}
