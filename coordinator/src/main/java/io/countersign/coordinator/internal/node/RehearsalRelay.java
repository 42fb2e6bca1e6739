package io.countersign.coordinator.internal.node;

import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.Role;
import io.countersign.protocol.internal.rehearsal.Answer;
import io.countersign.protocol.internal.rehearsal.Question;
import io.countersign.protocol.wire.AgentProtocol;
import io.countersign.protocol.wire.DeviceProtocol;
import io.countersign.protocol.wire.WireMessage;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Passes a rehearsal's questions on and keeps the answers, in memory, for requesters to fetch and
 * verify. It keeps one question per requester and party, and limits the rate at which each node is
 * asked. Not thread-safe.
 */
public final class RehearsalRelay {
  static final Duration SPACING = Duration.ofMillis(200);
  static final Duration RESEND = Duration.ofSeconds(3);
  private static final Duration KEPT = Duration.ofDays(7);

  private record Pair(String requester, String party, boolean card) {}

  private static final class Slot {
    private final Question question;
    private final Instant asked;
    private Instant due;
    private Optional<Answer> answer = Optional.empty();

    Slot(Question question, Instant now) {
      this.question = question;
      this.asked = now;
      this.due = now;
    }
  }

  private final Ring ring;
  private final InstantSource clock;
  private final Consumer<SecureChannel.Message> channel;
  private final Map<Pair, Slot> slots = new LinkedHashMap<>();
  private final Map<String, Instant> free = new HashMap<>();

  /**
   * @param clock monotonic
   */
  public RehearsalRelay(Ring ring, InstantSource clock, Consumer<SecureChannel.Message> channel) {
    this.ring = ring;
    this.clock = clock;
    this.channel = channel;
  }

  /** Returns the answer so far, and sends the question if that is due. */
  public Answer ask(String requester, Question question) {
    Optional<String> node = nodeOf(question);
    if (node.isEmpty()) {
      return question.unproved(Answer.FAILED, "the coordinator's record does not list it");
    }
    Instant now = clock.instant();
    Slot slot =
        slots.merge(
            new Pair(requester, question.party(), question.asksCard()),
            new Slot(question, now),
            (old, fresh) -> old.question.challenge().equals(question.challenge()) ? old : fresh);
    if (slot.answer.isEmpty()
        && !node.get().isEmpty()
        && !now.isBefore(slot.due)
        && !now.isBefore(free.getOrDefault(node.get(), now))) {
      slot.due = now.plus(RESEND);
      free.put(node.get(), now.plus(SPACING));
      WireMessage message =
          question.asksCard()
              ? new AgentProtocol.RehearseCard(slot.question)
              : new DeviceProtocol.Rehearse(slot.question);
      channel.accept(new SecureChannel.Send(node.get(), message));
    }
    return slot.answer.orElse(question.unproved(Answer.PENDING, ""));
  }

  /** Returns the node that answers a question; the empty name for a person. */
  private Optional<String> nodeOf(Question question) {
    return question.asksCard()
        ? ring.agent(question.party()).map(Ring.Agent::node)
        : ring.party(question.party())
            .filter(party -> party.role() == Role.DEVICE)
            .map(Ring.Party::name);
  }

  /** Takes a node's message, and returns false if it is not part of a rehearsal. */
  public boolean take(String node, WireMessage message) {
    Answer answer;
    if (message instanceof DeviceProtocol.Rehearsed reply) {
      answer = reply.answer();
    } else if (message instanceof AgentProtocol.CardRehearsed reply) {
      answer = reply.answer();
    } else {
      return false;
    }
    slots.values().stream()
        .filter(slot -> nodeOf(slot.question).filter(node::equals).isPresent())
        .forEach(slot -> fill(slot, answer));
    return true;
  }

  /** Takes an approver's own answer, if any, and returns the questions that wait for their card. */
  public List<Question> ofCard(String agent, Optional<Answer> answer) {
    Instant oldest = clock.instant().minus(KEPT);
    slots.values().removeIf(slot -> slot.asked.isBefore(oldest));
    List<Slot> own =
        slots.values().stream()
            .filter(slot -> slot.question.asksCard() && slot.question.party().equals(agent))
            .toList();
    answer.ifPresent(given -> own.forEach(slot -> fill(slot, given)));
    return own.stream().filter(slot -> slot.answer.isEmpty()).map(slot -> slot.question).toList();
  }

  private void fill(Slot slot, Answer answer) {
    if (slot.answer.isPresent()
        || !slot.question.party().equals(answer.party())
        || !slot.question.challenge().equals(answer.challenge())) {
      return;
    }
    if (answer.state().equals(Answer.PENDING)) {
      slot.due = clock.instant();
    } else {
      slot.answer = Optional.of(answer);
    }
  }
}
