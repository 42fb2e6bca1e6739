package io.countersign.deploy.client.internal;

import io.countersign.agent.CardException;
import io.countersign.agent.internal.held.HeldAnswer;
import io.countersign.agent.internal.held.HeldCard;
import io.countersign.protocol.evidence.Delegations;
import io.countersign.protocol.evidence.Name;
import io.countersign.protocol.evidence.Ring;
import java.util.List;

/**
 * The state of one copy of a held key, as its node reports it to anyone who knows the serial.
 *
 * @param state {@link #UNREACHABLE}, a code of {@link HeldAnswer}, or empty if nobody has asked
 */
public record HeldState(String node, String address, String state, int triesLeft, long counter) {
  public static final String UNREACHABLE = "unreachable";

  /** Returns the services of the unrevoked nodes at which the record lists an approver's key. */
  public static List<HeldAt> nodesOf(Ring ring, String name) {
    Delegations record = ring.policy().delegations();
    return record.nodesOf(name).stream()
        .filter(node -> !ring.revokes(node))
        .flatMap(node -> record.address(node).map(at -> HeldAt.of(ring, node, at)).stream())
        .toList();
  }

  /** Asks a node. */
  public static HeldState of(HeldAt at, String serial) {
    try {
      HeldAnswer answer = HeldCard.status(HeldNodes.of(at), at.node(), serial);
      return new HeldState(
          at.node(),
          at.address(),
          Name.printable(answer.code()),
          answer.triesLeft(),
          answer.counter());
    } catch (CardException e) {
      return new HeldState(at.node(), at.address(), UNREACHABLE, 0, 0);
    }
  }

  public boolean isGone() {
    return is(HeldAnswer.DESTROYED) || is(HeldAnswer.UNKNOWN);
  }

  public boolean is(String code) {
    return state.equals(code);
  }

  /** Describes the state, with the next step if the copy is unusable. */
  public String text(String name) {
    String place = "at %s (%s)".formatted(node, address);
    if (state.isEmpty()) {
      return place;
    }
    String finding =
        switch (state) {
          case HeldAnswer.OK -> "usable, PIN tries left: " + triesLeft;
          case HeldAnswer.LOCKED ->
              "locked by wrong PINs: other approvers run 'countersign card unlock " + name + "'";
          case HeldAnswer.DESTROYED ->
              "destroyed: create a new card, for 'countersign member replace-card'";
          case HeldAnswer.UNKNOWN ->
              "no copy there: its owner runs 'countersign card copy --to " + node + "'";
          case UNREACHABLE -> "the node cannot be reached: ask its operator to start it";
          default -> state + ": ask the node's operator";
        };
    return place + ", " + finding;
  }
}
