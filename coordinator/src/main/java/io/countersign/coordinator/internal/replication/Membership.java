package io.countersign.coordinator.internal.replication;

import io.countersign.coordinator.internal.replication.MemberStatus.Duty;
import io.countersign.coordinator.internal.replication.MemberStatus.Stage;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Decides whether one coordinator founds, joins or leaves the Raft group, so that the group's
 * voters become the coordinators in the ring's configuration record. It is a pure function of the
 * coordinators' latest statuses; {@link MemberLifecycle} carries out the steps.
 *
 * @param self this coordinator's name
 * @param coordinators the names of all coordinators that are not revoked
 * @param own this coordinator's status
 * @param peers the status of each other one that answers
 * @param order this coordinator's order to start a new group
 */
record Membership(
    String self,
    List<String> coordinators,
    MemberStatus own,
    Map<String, MemberStatus> peers,
    Optional<RegroupOrder> order) {
  private static final String ROLLED_BACK =
      "its disk has lost entries that it had confirmed, as after a rollback";

  /** A coordinator's next step. */
  sealed interface Step {}

  /** It starts a group, whose data are those that it has. */
  record Found() implements Step {}

  /** It takes a new id, and waits until that group's leader adds it. */
  record Join(String group) implements Step {}

  /** It gives up its id, in order to join again. */
  record Leave(String why) implements Step {}

  /** It drops the order to start a new group, because its former group works. */
  record Resume() implements Step {}

  /** It replaces its damaged journal by that of one of these voters, the best of which is first. */
  record Repair(List<String> sources) implements Step {}

  /** It keeps its id, but must not vote yet. */
  record Abstain(String why) implements Step {}

  /** It goes on as it is: it takes part if it has an id, and otherwise waits. */
  record GoOn() implements Step {}

  /**
   * Returns this coordinator's next step. Without an id it joins a leader, or founds the first
   * group. With one, it leaves only if that id cannot be used safely, and the others work.
   *
   * @param stored the index of the last entry on this coordinator's disk
   * @param starting true until it takes part under its stored id
   */
  Step next(long stored, boolean starting) {
    if (own.stage() == Stage.REGROUPING) {
      return nextWhileRegrouping();
    }
    if (own.stage() == Stage.REPAIRING) {
      return nextWhileRepairing();
    }
    if (own.stage().lacksId()) {
      return leader()
          .<Step>map(leader -> new Join(leader.group()))
          .orElse(founder().filter(self::equals).isPresent() ? new Found() : new GoOn());
    }
    if (own.stage() == Stage.JOINING && leader().filter(this::isInOtherGroup).isPresent()) {
      return new Leave("the others are in another group");
    }
    // At the start, any peer can report a rollback. Later only the leader can, or a lying peer
    // could evict this member.
    boolean rolledBack =
        starting && peers.values().stream().anyMatch(peer -> sawMoreThan(stored, peer));
    Optional<MemberStatus> leader = leader().filter(this::leadsMajorityWithoutUs);
    if (leader.isEmpty()) {
      return rolledBack ? new Abstain(ROLLED_BACK) : new GoOn();
    }
    if (rolledBack || sawMoreThan(stored, leader.get())) {
      return new Leave(ROLLED_BACK);
    }
    return reasonToLeave(leader.get()).<Step>map(Leave::new).orElse(new GoOn());
  }

  /**
   * Returns the next step under an operator's order to start a new group. The order's source founds
   * it once most coordinators have the same order, and the others join.
   */
  private Step nextWhileRegrouping() {
    for (MemberStatus peer : peers.values()) {
      if (peer.duty().leads()
          && isInOtherGroup(peer)
          && (hasSameOrder(peer) || leadsMajorityWithoutUs(peer))) {
        return new Join(peer.group());
      }
    }
    RegroupOrder ownOrder = order.orElseThrow();
    long agreeing =
        1
            + peers.values().stream()
                .filter(peer -> peer.stage() == Stage.REGROUPING && hasSameOrder(peer))
                .count();
    // The copy would lack what such a peer writes later.
    boolean databaseInUse =
        ownOrder.database().isPresent()
            && peers.values().stream().anyMatch(peer -> peer.stage() == Stage.DATABASE);
    if (ownOrder.source().equals(self) && 2 * agreeing > coordinators.size() && !databaseInUse) {
      return new Found();
    }
    boolean formerGroupWorks =
        !ownOrder.fresh() && leader().filter(this::leadsMajorityWithoutUs).isPresent();
    return formerGroupWorks ? new Resume() : new GoOn();
  }

  /** Copies from the leader if there is one, since a leader can write to every journal anyway. */
  private Step nextWhileRepairing() {
    if (leader().filter(this::isInOtherGroup).filter(this::leadsMajorityWithoutUs).isPresent()) {
      return new Leave("most coordinators are in another group");
    }
    return new Repair(
        peers.entrySet().stream()
            .filter(
                peer -> peer.getValue().stage() == Stage.VOTER && !isInOtherGroup(peer.getValue()))
            .sorted(Comparator.comparing(peer -> !peer.getValue().duty().leads()))
            .map(Map.Entry::getKey)
            .toList());
  }

  private boolean hasSameOrder(MemberStatus peer) {
    return peer.order().equals(own.order());
  }

  /** Returns true if a peer saw this id commit more entries than its disk now holds. */
  private boolean sawMoreThan(long stored, MemberStatus peer) {
    return peer.heard().getOrDefault(own.id(), -1L) > stored;
  }

  /** Returns the peer that leads; empty if this coordinator does, or if two say that they do. */
  private Optional<MemberStatus> leader() {
    List<MemberStatus> leaders =
        peers.values().stream().filter(peer -> peer.duty().leads()).toList();
    return leaders.size() == 1 && !own.duty().leads()
        ? Optional.of(leaders.get(0))
        : Optional.empty();
  }

  private boolean isInOtherGroup(MemberStatus peer) {
    return !peer.group().equals(own.group());
  }

  /**
   * Returns true if most coordinators follow this leader. Only then may a member drop its log, so
   * that a single lying peer cannot make it do so.
   */
  private boolean leadsMajorityWithoutUs(MemberStatus leader) {
    long following =
        peers.values().stream()
            .filter(peer ->
                peer.stage() == Stage.VOTER
                    && peer.group().equals(leader.group())
                    && peer.term() == leader.term())
            .count();
    return 2 * following > coordinators.size();
  }

  /** Returns why this member must give up its id and join the leader's group again, if it must. */
  private Optional<String> reasonToLeave(MemberStatus leader) {
    if (own.stage() == Stage.DAMAGED) {
      return Optional.of(own.problem());
    }
    if (isInOtherGroup(leader)) {
      return Optional.of("most coordinators are in another group");
    }
    boolean removed =
        own.stage() == Stage.VOTER
            && leader.voters().index() > own.voters().index()
            && !leader.voters().ids().contains(own.id());
    return removed ? Optional.of("the group has removed its id") : Optional.empty();
  }

  /**
   * Returns the coordinator that founds the first group. All must answer, because one that does not
   * may have the only copy of the data.
   */
  Optional<String> founder() {
    Map<String, MemberStatus> all = new HashMap<>(peers);
    all.put(self, own);
    if (!all.keySet().containsAll(coordinators)
        || all.values().stream().anyMatch(status -> status.record() != own.record())) {
      return Optional.empty();
    }
    List<String> withData =
        coordinators.stream()
            .filter(name -> Objects.requireNonNull(all.get(name)).stage() != Stage.EMPTY)
            .toList();
    return switch (withData.size()) {
      case 0 -> coordinators.stream().sorted().findFirst();
      case 1 ->
          Optional.of(withData.get(0))
              .filter(name -> Objects.requireNonNull(all.get(name)).stage() == Stage.OWN_JOURNAL);
      default -> Optional.empty();
    };
  }

  /**
   * Returns the voters that the leader should change to, or empty if no change is due. Each change
   * removes one revoked coordinator, or adds one that waits, in place of its former id.
   */
  Optional<List<String>> nextVoters() {
    List<String> voters = own.voters().ids();
    for (String id : voters) {
      if (!coordinators.contains(MemberIds.coordinatorOf(id))) {
        return Optional.of(voters.stream().filter(other -> !other.equals(id)).toList());
      }
    }
    return peers.entrySet().stream()
        .filter(peer -> waitsToBeAdded(peer.getValue()))
        // One that cannot copy the journal must not hold up the others.
        .min(Comparator.comparing(peer -> !peer.getValue().problem().isEmpty()))
        .map(peer -> votersWith(peer.getKey(), peer.getValue().id()));
  }

  /** Returns the voters with a coordinator's new id in place of any former one. */
  private List<String> votersWith(String coordinator, String newId) {
    Stream<String> others =
        own.voters().ids().stream().filter(id -> !MemberIds.coordinatorOf(id).equals(coordinator));
    return Stream.concat(others, Stream.of(newId)).toList();
  }

  /**
   * Returns true if a peer is joining this group, has the same configuration record, and is no
   * voter yet.
   */
  private boolean waitsToBeAdded(MemberStatus peer) {
    return peer.stage() == Stage.JOINING
        && peer.group().equals(own.group())
        && peer.record() == own.record()
        && !own.voters().ids().contains(peer.id());
  }

  /** Returns true if most of the ring's coordinators vote here. No two groups can have that. */
  boolean hasMajority() {
    long voting =
        own.voters().ids().stream()
            .map(MemberIds::coordinatorOf)
            .distinct()
            .filter(coordinators::contains)
            .count();
    return 2 * voting > coordinators.size();
  }

  /**
   * Returns true if this coordinator should leave serving to another voter that is ready, because
   * its own log is damaged, or only the other has room for new requests.
   */
  boolean hasBetterLeader() {
    return own.stage() == Stage.DAMAGED
        ? successor().isPresent()
        : !hasRoom(own) && readyVoters().anyMatch(Membership::hasRoom);
  }

  private static boolean hasRoom(MemberStatus member) {
    return member.disk().lowRoom().isEmpty();
  }

  private Stream<MemberStatus> readyVoters() {
    return peers.values().stream()
        .filter(peer -> peer.stage() == Stage.VOTER && peer.duty() == Duty.READY)
        .filter(peer -> own.voters().ids().contains(peer.id()));
  }

  /**
   * Returns the id of the voter to hand over to: of those that are ready to serve, one that has
   * room, and then the one with the most committed entries.
   */
  Optional<String> successor() {
    return readyVoters()
        .max(Comparator.comparing(Membership::hasRoom).thenComparingLong(MemberStatus::committed))
        .map(MemberStatus::id);
  }
}
