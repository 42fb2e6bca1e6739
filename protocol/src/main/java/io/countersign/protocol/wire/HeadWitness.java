package io.countersign.protocol.wire;

import io.countersign.protocol.evidence.Name;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.Role;
import io.countersign.protocol.log.LogEntry;
import io.countersign.protocol.log.LogRecord;
import io.countersign.protocol.thresholdrsa.Octets;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Records other nodes' log checkpoints, so that a truncated, rolled-back or forked log can be
 * detected from the other logs (I7). It compares each checkpoint with the last one recorded:
 *
 * <pre>
 *   checkpoint                      entry      note
 *   higher n, valid signature       witness    at most one per node and interval
 *   same n, different hash, valid   fork-seen  proof: the node signed both
 *   lower n, valid signature        fork-seen  no proof: a replayed checkpoint looks the same
 *   same head, or this node's own   none
 *   signed with a replaced key      none
 *   malformed or forged             none       reported to the caller; the rest are skipped
 * </pre>
 *
 * <p>Per node and interval it logs at most one {@code fork-seen} with proof and one without. After
 * a restart the first entry of each kind is logged at once. Each {@code witness} entry moves this
 * node's own head, which others record in turn; the interval limits that to one small entry per
 * pair of nodes. A signature is verified only if an entry depends on it.
 *
 * <p>Immutable; holds one checkpoint per node and no secrets.
 */
public final class HeadWitness {
  /** Log entry kind: another node's head. */
  public static final String WITNESS = "witness";

  /** Log entry kind: another node's checkpoints contradict each other. */
  public static final String FORK_SEEN = "fork-seen";

  /** The initial state, with no known heads. */
  public static final HeadWitness NONE = new HeadWitness(Map.of());

  private final Map<String, Known> nodes;

  /**
   * A node's last recorded checkpoint, and when each kind of entry was last logged in this process.
   */
  private record Known(
      HeadStatement last,
      @Nullable Instant witnessed,
      @Nullable Instant proven,
      @Nullable Instant suspected) {}

  /**
   * An entry to write to the log.
   *
   * @param alarm true for {@code fork-seen}, which needs an operator's attention
   * @param text a one-sentence description
   */
  public record Finding(LogEntry entry, boolean alarm, String text) {}

  /**
   * The result of processing checkpoints.
   *
   * @param wrong describes the first malformed or forged checkpoint; empty if there was none
   */
  public record Taken(HeadWitness witness, List<Finding> findings, Optional<String> wrong) {
    public Taken {
      findings = List.copyOf(findings);
    }
  }

  private HeadWitness(Map<String, Known> nodes) {
    this.nodes = Map.copyOf(nodes);
  }

  /**
   * Returns the state after replaying an entry of this node's log. Only {@link #WITNESS} entries
   * count.
   */
  public HeadWitness replayed(LogRecord record) {
    if (!record.kind().equals(WITNESS)) {
      return this;
    }
    return statements(record).stream()
        .reduce(this, (w, s) -> w.with(s.node(), new Known(s, null, null, null)), (a, b) -> b);
  }

  /**
   * Returns the unverified checkpoints in a {@link #WITNESS} or {@link #FORK_SEEN} entry, and none
   * for other kinds or malformed entries.
   */
  public static List<HeadStatement> statements(LogRecord record) {
    try {
      if (record.kind().equals(WITNESS)) {
        return List.of(statement(record, "n", "hash", "signature"));
      }
      if (record.kind().equals(FORK_SEEN)) {
        return List.of(
            statement(record, "n", "hash", "signature"),
            statement(record, "seenN", "seenHash", "seenSignature"));
      }
    } catch (IllegalArgumentException e) {
      return List.of();
    }
    return List.of();
  }

  /**
   * Processes checkpoints relayed by a coordinator. Stops at the first invalid one, since an honest
   * coordinator relays none.
   *
   * @param self name of this node, whose own checkpoint is ignored
   * @param every minimum interval between entries of one kind about one node; positive
   */
  public Taken take(
      List<HeadStatement> received, Ring ring, String self, Instant now, Duration every) {
    return take(received, ring, self, now, every, every);
  }

  /**
   * Like {@link #take(List, Ring, String, Instant, Duration)}, with an interval for each kind of
   * entry.
   *
   * @param every the interval for {@link #WITNESS} entries
   * @param forkEvery the interval for {@link #FORK_SEEN} entries
   */
  public Taken take(
      List<HeadStatement> received,
      Ring ring,
      String self,
      Instant now,
      Duration every,
      Duration forkEvery) {
    HeadWitness witness = this;
    List<Finding> findings = new ArrayList<>();
    for (HeadStatement statement : received) {
      String node = statement.node();
      if (!node.equals(self)) {
        Optional<Ring.Party> party = ring.party(node).filter(HeadWitness::keepsALog);
        if (party.isEmpty() || !statement.formed()) {
          String wrong =
              "a malformed log head, or one of an unknown node: '" + Name.printable(node) + "'";
          return new Taken(witness, findings, Optional.of(wrong));
        }
        witness = witness.withoutFormerLog(ring, party.get());
        if (witness.isNews(statement, now, every, forkEvery)
            && !isOfFormerLog(statement, ring, party.get())) {
          if (!statement.saidBy(party.get())) {
            String wrong = "a head of " + node + " with a wrong signature";
            return new Taken(witness, findings, Optional.of(wrong));
          }
          witness = witness.with(statement, now, findings);
        }
      }
    }
    return new Taken(witness, findings, Optional.empty());
  }

  /** Returns the highest recorded checkpoint of each node. */
  public Collection<HeadStatement> latest() {
    return nodes.values().stream().map(known -> known.last).toList();
  }

  /**
   * Forgets a node's checkpoint once its identity key is replaced, because a new log starts at 1.
   */
  private HeadWitness withoutFormerLog(Ring ring, Ring.Party node) {
    if (!isOfFormerLog(known(node.name()).last, ring, node)) {
      return this;
    }
    Map<String, Known> fewer = new HashMap<>(nodes);
    fewer.remove(node.name());
    return new HeadWitness(fewer);
  }

  private static boolean isOfFormerLog(HeadStatement head, Ring ring, Ring.Party node) {
    return ring.history(node.name()).stream()
        .anyMatch(was -> !was.serial().equals(node.serial()) && head.saidBy(was));
  }

  private static boolean keepsALog(Ring.Party party) {
    return party.role() != Role.REQUESTER;
  }

  private Known known(String node) {
    return nodes.getOrDefault(node, new Known(HeadStatement.NONE, null, null, null));
  }

  /** Returns true if the checkpoint would be logged now. */
  private boolean isNews(HeadStatement received, Instant now, Duration every, Duration forkEvery) {
    Known known = known(received.node());
    long last = known.last.n();
    Instant before =
        received.n() > last
            ? known.witnessed
            : received.n() == last ? known.proven : known.suspected;
    return !received.sameHead(known.last)
        && isDue(before, now, received.n() > last ? every : forkEvery);
  }

  /** Returns the state after a new, verified checkpoint, and adds its finding. */
  private HeadWitness with(HeadStatement received, Instant now, List<Finding> findings) {
    Known known = known(received.node());
    HeadStatement last = known.last;
    if (received.n() > last.n()) {
      findings.add(witness(received));
      return with(received.node(), new Known(received, now, known.proven, known.suspected));
    }
    boolean proof = received.n() == last.n();
    findings.add(fork(received, last, proof));
    return with(
        received.node(),
        proof
            ? new Known(last, known.witnessed, now, known.suspected)
            : new Known(last, known.witnessed, known.proven, now));
  }

  private HeadWitness with(String node, Known known) {
    Map<String, Known> more = new HashMap<>(nodes);
    more.put(node, known);
    return new HeadWitness(more);
  }

  /** Returns true if the interval has passed or the clock has moved backwards. */
  private static boolean isDue(@Nullable Instant before, Instant now, Duration every) {
    return before == null || now.isBefore(before) || !now.isBefore(before.plus(every));
  }

  private static Finding witness(HeadStatement received) {
    Map<String, Object> body = body(received);
    return new Finding(
        LogEntry.of(WITNESS, body),
        false,
        "the log of " + received.node() + " stands at record " + received.n());
  }

  private static Finding fork(HeadStatement received, HeadStatement last, boolean proof) {
    Map<String, Object> body = body(received);
    body.put("seenN", last.n());
    body.put("seenHash", last.hash().hex());
    body.put("seenSignature", last.signature().hex());
    body.put("proof", proof);
    String text =
        proof
            ? "signed two different heads as record " + received.n() + ": its log was forked"
            : "tells record "
                + received.n()
                + " as its head, after record "
                + last.n()
                + ": its log was rolled back, or an old statement was repeated";
    return new Finding(LogEntry.of(FORK_SEEN, body), true, received.node() + " " + text);
  }

  private static Map<String, Object> body(HeadStatement received) {
    Map<String, Object> body = new HashMap<>();
    body.put("node", received.node());
    body.put("n", received.n());
    body.put("hash", received.hash().hex());
    body.put("signature", received.signature().hex());
    return body;
  }

  private static HeadStatement statement(
      LogRecord record, String n, String hash, String signature) {
    return new HeadStatement(
        record.text("node"),
        record.number(n),
        Octets.ofHex(record.text(hash)),
        Octets.ofHex(record.text(signature)));
  }
}
