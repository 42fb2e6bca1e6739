package io.countersign.agent;

import io.countersign.protocol.engine.AgreementKey;
import io.countersign.protocol.engine.IdentitySigner;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.Role;
import io.countersign.protocol.log.NodeLog;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.wire.Outbox;
import io.countersign.protocol.wire.RecordTaker;
import java.time.Clock;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/**
 * The configuration and collaborators of an approvers' node. The node closes the cards and the log
 * when it stops; the caller closes the identity and agreement keys.
 *
 * @param name the node's name in the ring's configuration record
 * @param identity the node's identity key
 * @param agreement the node's key-agreement key
 * @param seats the unlocked file cards that it hosts
 * @param people the agents registered at this node who approve manually; it never answers for them
 * @param log the node's open audit log
 * @param history the approvals replayed from that log
 * @param random generates the channel name of this incarnation
 * @param residentBytes reports the resident memory of the process
 * @param records stores the configuration records that follow number 0
 * @param reader the executor on which cards sign; if empty, the node starts its own threads
 */
public record AgentSetup(
    String name,
    Ring ring,
    IdentitySigner identity,
    AgreementKey agreement,
    List<Seat> seats,
    List<String> people,
    NodeLog log,
    ApprovalHistory history,
    Outbox outbox,
    Clock clock,
    RandomGenerator random,
    LongSupplier residentBytes,
    AgentLimits limits,
    RecordTaker.Keeper records,
    Optional<Executor> reader) {

  /** Creates the setup of a node that starts its own signing threads. */
  public AgentSetup(
      String name,
      Ring ring,
      IdentitySigner identity,
      AgreementKey agreement,
      List<Seat> seats,
      List<String> people,
      NodeLog log,
      ApprovalHistory history,
      Outbox outbox,
      Clock clock,
      RandomGenerator random,
      LongSupplier residentBytes,
      AgentLimits limits,
      RecordTaker.Keeper records) {
    this(
        name,
        ring,
        identity,
        agreement,
        seats,
        people,
        log,
        history,
        outbox,
        clock,
        random,
        residentBytes,
        limits,
        records,
        Optional.empty());
  }

  /** A hosted agent with a file card and a built-in policy. See {@link HostedAgent} for others. */
  public record Seat(Card card, AgentPolicy policy) {}

  /** Checks the keys and cards against the ring, as {@link #requireFitting} does. */
  public AgentSetup {
    seats = List.copyOf(seats);
    people = List.copyOf(people);
    requireFitting(name, ring, identity, seats, people);
    check(
        ring.party(name).orElseThrow().agreement().equals(Octets.of(agreement.spki())),
        "the agreement key of " + name + " is not the one that the ring lists");
  }

  /**
   * Checks that a node's identity key and cards are those that the ring lists.
   *
   * @throws IllegalArgumentException if the ring lists no approvers' node with this name and key,
   *     or does not list one of the cards or people at this node
   */
  public static void requireFitting(
      String name, Ring ring, IdentitySigner identity, List<Seat> seats, List<String> people) {
    Ring.Party self =
        ring.party(name)
            .filter(party -> party.role() == Role.AGENTS)
            .orElseThrow(() ->
                new IllegalArgumentException(
                    "ring " + ring.name() + " has no approvers' node " + name));
    check(
        self.serial().equals(identity.publicKey().serial()),
        "the identity key of "
            + name
            + " has serial "
            + identity.publicKey().serial()
            + ", the ring lists "
            + self.serial());
    requireHostable(name, ring, seats.stream().map(Seat::card).toList(), people);
  }

  /**
   * Returns the agents of {@link #seats} followed by the additional ones, which it checks alike.
   */
  List<HostedAgent> hostedWith(List<HostedAgent> additional) {
    List<HostedAgent> all =
        Stream.concat(
                seats.stream().map(seat -> new HostedAgent(seat.card(), seat.policy())),
                additional.stream())
            .toList();
    requireHostable(name, ring, all.stream().map(HostedAgent::card).toList(), people);
    return all;
  }

  private static void requireHostable(
      String name, Ring ring, List<? extends ApproverCard> cards, List<String> people) {
    Set<String> seen = new HashSet<>();
    for (ApproverCard card : cards) {
      requireRegistered(ring, name, card);
      check(seen.add(card.name()), "the card of " + card.name() + " is listed twice: remove one");
    }
    for (String person : people) {
      requireAt(ring, name, person);
      check(seen.add(person), person + " is listed twice: remove one");
    }
  }

  private static Ring.Agent requireAt(Ring ring, String node, String agent) {
    return ring.agent(agent)
        .filter(a -> a.node().equals(node))
        .orElseThrow(
            () -> new IllegalArgumentException("the ring lists no agent " + agent + " at " + node));
  }

  private static void requireRegistered(Ring ring, String node, ApproverCard card) {
    Ring.Agent agent = requireAt(ring, node, card.name());
    check(
        agent.serial().equals(card.serial()),
        "the card of "
            + card.name()
            + " has serial "
            + card.serial()
            + ", the ring lists "
            + agent.serial());
  }

  private static void check(boolean holds, String detail) {
    if (!holds) {
      throw new IllegalArgumentException(detail);
    }
  }
}
