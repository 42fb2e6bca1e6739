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
  /** The first interval for a question that a device must work on. */
  static final Duration WORK = Duration.ofSeconds(2);

  private static final Duration LONGEST = Duration.ofSeconds(6);

  private record Asked(Instant next, Duration interval) {}

  private final Map<List<String>, Asked> asked = new HashMap<>();
  private final Duration step;

  /**
   * @param step the first interval, and the amount by which each later one grows
   */
  Questions(Duration step) {
    this.step = step;
  }

  /**
   * Sends the message if it is due and the device is up.
   *
   * @param topic tells apart the questions to one device
   */
  void ask(Turn turn, String device, String topic, Supplier<ReshareMessage> message) {
    List<String> key = List.of(device, topic);
    Asked before = asked.get(key);
    if (turn.isUp(device) && (before == null || !turn.now().isBefore(before.next()))) {
      Duration longer = before == null ? step : before.interval().plus(step);
      Duration interval = longer.compareTo(LONGEST) < 0 ? longer : LONGEST;
      asked.put(key, new Asked(turn.now().plus(interval), interval));
      turn.effect(new CustodyEffect.Send(device, message.get().wire()));
    }
  }
}
