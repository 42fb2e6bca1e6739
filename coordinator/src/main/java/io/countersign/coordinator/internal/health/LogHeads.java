package io.countersign.coordinator.internal.health;

import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.wire.HeadStatement;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The latest signed audit log head of each node, including this coordinator, to be relayed to the
 * other nodes as witnesses (I7). A head that moved backwards is relayed too, for the witnesses to
 * judge. A head without its node's signature is not. Not thread-safe.
 */
public final class LogHeads {
  private final Ring ring;
  private final Map<String, HeadStatement> heads = new TreeMap<>();
  private final Map<String, HeadStatement> greatest = new TreeMap<>();
  private long checkedRecord = -1;

  /**
   * Starts from earlier heads.
   *
   * @param known the heads in this coordinator's audit log
   */
  public LogHeads(Ring ring, Collection<HeadStatement> known) {
    this.ring = ring;
    known.forEach(head -> greatest.put(head.node(), head));
  }

  /** Stores a node's own head if its signature verifies. */
  public void reported(String from, HeadStatement head) {
    forgetReplaced();
    HeadStatement before = heads.get(from);
    boolean same = before != null && before.sameHead(head);
    if (!same && ring.party(from).filter(head::saidBy).isPresent()) {
      heads.put(from, head);
      greatest.merge(from, head, (one, two) -> two.n() > one.n() ? two : one);
    }
  }

  /** Returns the highest head that the node ever reported, if any. */
  public List<HeadStatement> greatestOf(String node) {
    forgetReplaced();
    return Optional.ofNullable(greatest.get(node)).stream().toList();
  }

  /**
   * Returns the heads to send to a node: first its own highest, with which it detects a rollback
   * ({@link io.countersign.protocol.wire.OwnHead}), then those of the others. If there are more
   * than {@link HeadStatement#MOST}, the selection rotates.
   *
   * @param turn a counter that drives the rotation
   */
  public List<HeadStatement> forNode(String node, long turn) {
    forgetReplaced();
    List<HeadStatement> others = new ArrayList<>(heads.values());
    others.removeIf(head -> head.node().equals(node));
    if (others.size() > HeadStatement.MOST) {
      Collections.rotate(others, (int) (turn * HeadStatement.MOST % others.size()));
    }
    return Stream.concat(greatestOf(node).stream(), others.stream())
        .limit(HeadStatement.MOST)
        .toList();
  }

  /** Drops the heads of nodes that have a new identity key, and with it a new log. */
  private void forgetReplaced() {
    if (checkedRecord != ring.sequence()) {
      checkedRecord = ring.sequence();
      heads.values().removeIf(this::isOfFormerKey);
      greatest.values().removeIf(this::isOfFormerKey);
    }
  }

  private boolean isOfFormerKey(HeadStatement head) {
    return ring.history(head.node()).size() > 1
        && ring.party(head.node()).filter(head::saidBy).isEmpty();
  }
}
