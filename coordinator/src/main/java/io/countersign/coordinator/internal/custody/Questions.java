package io.countersign.coordinator.internal.custody;

import io.countersign.protocol.reshare.internal.ReshareMessage;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/** Sends a question at once, and again at growing intervals for as long as it is asked. */
final class Questions {
  private static final Duration STEP = Duration.ofSeconds(2);
  private static final int MOST_STEPS = 3;

  private record Asked(Instant next, int steps) {}

  private final Map<List<String>, Asked> asked = new HashMap<>();

  /**
   * Sends the message if it is due and the device is up.
   *
   * @param topic tells apart the questions to one device
   */
  void ask(Turn turn, String device, String topic, Supplier<ReshareMessage> message) {
    List<String> key = List.of(device, topic);
    Asked before = asked.get(key);
    if (turn.isUp(device) && (before == null || !turn.now().isBefore(before.next()))) {
      int steps = before == null ? 1 : Math.min(before.steps() + 1, MOST_STEPS);
      asked.put(key, new Asked(turn.now().plus(STEP.multipliedBy(steps)), steps));
      turn.effect(new CustodyEffect.Send(device, message.get().wire()));
    }
  }
}
