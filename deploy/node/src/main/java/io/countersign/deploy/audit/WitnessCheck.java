package io.countersign.deploy.audit;

import io.countersign.deploy.audit.Contradictions.Contradiction;
import io.countersign.deploy.audit.Contradictions.Kind;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.log.LogArchive;
import io.countersign.protocol.log.LogHead;
import io.countersign.protocol.log.LogRecord;
import io.countersign.protocol.log.LogVerification;
import io.countersign.protocol.log.LogVerification.Damaged;
import io.countersign.protocol.log.LogVerification.Result;
import io.countersign.protocol.log.LogVerification.Sound;
import io.countersign.protocol.log.NodeIdentity;
import io.countersign.protocol.log.Rollback;
import io.countersign.protocol.wire.HeadStatement;
import io.countersign.protocol.wire.HeadWitness;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Compares a node's log with the checkpoints (heads) that other nodes recorded of it. Checkpoints
 * are held in bounded batches. The log is read once for each batch, always after the witness that
 * supplied it. Not thread-safe.
 */
final class WitnessCheck {
  /** Checkpoints in one batch. */
  private static final int BATCH = 50_000;

  private final Path folder;
  private final Ring.Party party;
  private final List<Ring.Party> otherKeys;
  private final Optional<List<Path>> archives;
  private final Map<LogHead, Contradiction> missing = new HashMap<>();
  private final List<Contradiction> shown = new ArrayList<>();
  private long count;

  /**
   * @param otherKeys the node's entries with earlier or later identity keys, which sign other logs
   * @param archives further directories with archived segments; if absent, those are passed over
   */
  WitnessCheck(
      Path folder, Ring.Party party, List<Ring.Party> otherKeys, Optional<List<Path>> archives) {
    this.archives = archives;
    this.otherKeys = otherKeys;
    this.folder = folder;
    this.party = party;
  }

  /** Collects the audited node's checkpoints from one witness's log while that log is verified. */
  final class Collector implements LogVerification.Visitor {
    private final String witness;
    private long heads;
    private long newest;
    private long wrong;

    private Collector(String witness) {
      this.witness = witness;
    }

    @Override
    public void record(LogRecord record) {
      for (HeadStatement statement : HeadWitness.statements(record)) {
        if (statement.node().equals(party.name())
            && otherKeys.stream().noneMatch(statement::saidBy)) {
          collect(record.n(), statement);
        }
      }
    }

    @Override
    public void seal(LogHead head) {}

    private void collect(long record, HeadStatement statement) {
      if (!statement.saidBy(party)) {
        wrong = wrong == 0 ? record : wrong;
        return;
      }
      heads++;
      newest = Math.max(newest, statement.n());
      if (missing.size() >= BATCH) {
        report(read(ignored -> {}));
      }
      LogHead head = new LogHead(statement.n(), statement.hash().hex());
      missing.putIfAbsent(head, forked(witness, record, head));
    }

    long heads() {
      return heads;
    }

    long newest() {
      return newest;
    }

    long wrong() {
      return wrong;
    }
  }

  Collector collector(String witness) {
    return new Collector(witness);
  }

  /**
   * Checks the last batch, and returns the verdict on the log itself. A checkpoint that the node
   * itself logged as missing also counts, with the node as its witness.
   */
  Result finish() {
    Map<LogHead, Contradiction> own = new HashMap<>();
    Result result =
        read(record ->
            Rollback.of(record)
                .map(Rollback::missing)
                .ifPresent(head -> own.put(head, forked(party.name(), record.n(), head))));
    own.forEach(missing::putIfAbsent);
    report(result);
    return result;
  }

  private static Contradiction forked(String witness, long record, LogHead head) {
    return new Contradiction(Kind.FORKED, witness, record, head.n(), head.hash());
  }

  Contradictions contradictions() {
    return new Contradictions(shown, count);
  }

  /** Verifies the log, and removes the checkpoints that it contains from the missing ones. */
  private Result read(Consumer<LogRecord> reader) {
    LogVerification.Visitor visitor =
        new LogVerification.Visitor() {
          private long sealed;
          private boolean afterSeal;

          @Override
          public void record(LogRecord record) {
            if (afterSeal && record.n() > sealed + 1) {
              // The heads among the archived entries that were passed over cannot be compared.
              missing.keySet().removeIf(head -> head.n() > sealed && head.n() < record.n());
            }
            afterSeal = false;
            reader.accept(record);
          }

          @Override
          public void seal(LogHead head) {
            missing.remove(head);
            sealed = head.n();
            afterSeal = true;
          }
        };
    NodeIdentity identity = new NodeIdentity(party.name(), party.serial());
    try {
      return archives.isPresent()
          ? LogArchive.verifyWhole(folder, archives.get(), identity, party::verify, visitor)
          : LogArchive.verify(folder, identity, party::verify, visitor);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private void report(Result result) {
    // Nothing is known about a damaged log from its first bad entry on.
    long end = result instanceof Sound sound ? sound.head().n() : ((Damaged) result).lastGood().n();
    boolean whole = result instanceof Sound;
    missing.values().stream()
        .filter(head -> whole || head.n() <= end)
        .sorted(Comparator.comparingLong(Contradiction::n))
        .forEach(head -> add(head.n() > end ? truncated(head) : head));
    missing.clear();
  }

  private void add(Contradiction contradiction) {
    count++;
    if (shown.size() < Contradictions.MOST_SHOWN) {
      shown.add(contradiction);
    }
  }

  private static Contradiction truncated(Contradiction head) {
    return new Contradiction(Kind.TRUNCATED, head.witness(), head.record(), head.n(), head.hash());
  }
}
