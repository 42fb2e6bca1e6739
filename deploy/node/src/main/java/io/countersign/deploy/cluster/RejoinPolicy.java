package io.countersign.deploy.cluster;

/**
 * Decides when a node must restart its actor system in order to join its coordinators' cluster.
 * Akka lets a system join only once, so a node in the wrong cluster has no other way. {@link
 * Presence} reports one {@link Round} every few seconds.
 */
final class RejoinPolicy {
  /** Rounds after which the only coordinator's "you are no member" is final. */
  static final int DENIED_ROUNDS = 3;

  /**
   * Rounds to wait for a coordinator to join, which it can do only after the previous incarnations
   * of all restarted nodes are removed.
   */
  static final int PATIENT_ROUNDS = 7;

  /**
   * Rounds after which a node that no coordinator confirms restarts, regardless of its own view.
   */
  static final int BACKSTOP_ROUNDS = 20;

  /**
   * Rounds after which a member that has lost all coordinators assumes that they have removed it.
   * It then waits outside, and needs nobody to tell it so when the outage ends.
   */
  static final int SILENT_ROUNDS = 20;

  /** The node's own view of its membership. */
  enum View {
    /** No cluster has accepted it yet. */
    OUTSIDE,
    /** It was accepted but no leader has marked it up yet, or it is leaving. */
    ACCEPTED,
    /** It is up, without a majority of the coordinators. */
    MINORITY,
    /** It is up, with a majority of the coordinators. */
    MAJORITY
  }

  /**
   * The node's view, and what coordinators answered since the last round.
   *
   * @param alive a coordinator's process answered
   * @param denied a coordinator is up in a cluster of which this node is no member
   * @param confirmed a coordinator is up in a cluster of which this node is a member
   * @param coordinators in the ring's record
   */
  record Round(View view, boolean alive, boolean denied, boolean confirmed, int coordinators) {}

  // Consecutive rounds of each kind.
  private int apart;
  private int denied;
  private int unconfirmed;
  private int silent;

  /** Counts a round; true if the node must restart. */
  boolean mustRestart(Round round) {
    // If the member that accepted a node ends before it has told the others, they ignore the node
    // for ever and it stays ACCEPTED.
    boolean forgotten = round.view() == View.ACCEPTED && !round.confirmed();
    boolean minority = round.view() == View.MINORITY;
    apart = (minority || forgotten) && round.alive() ? apart + 1 : 0;
    denied = minority && round.denied() ? denied + 1 : 0;
    // The own view can be stale for ever: a node monitors only some members, and learns of the
    // others by gossip. A node outside waits without limit until there is a cluster to join.
    boolean reachable = round.view() == View.OUTSIDE ? round.denied() : round.alive();
    unconfirmed = reachable && !round.confirmed() ? unconfirmed + 1 : 0;
    silent = (minority || forgotten) && !round.alive() ? silent + 1 : 0;
    return apart >= PATIENT_ROUNDS
        || silent >= SILENT_ROUNDS
        || (round.coordinators() == 1 && denied >= DENIED_ROUNDS)
        || unconfirmed >= BACKSTOP_ROUNDS;
  }

  /**
   * Returns true if a coordinator has been alive outside this node's cluster for several rounds.
   */
  boolean isCoordinatorWaiting() {
    return apart >= DENIED_ROUNDS;
  }

  /** Returns true if the last round left the node's membership unconfirmed. */
  boolean isInDoubt() {
    return unconfirmed > 0;
  }
}
