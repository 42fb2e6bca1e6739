package io.countersign.coordinator.internal.custody;

import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.Role;
import io.countersign.protocol.reshare.internal.AppliedStatement;
import io.countersign.protocol.reshare.internal.ReshareMessage;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.wire.Wire;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Collects every device's statement that it has applied the current record, and with it the next
 * record that the device is bound to.
 */
final class AppliedRecords {
  private static final Duration FIRST_REPEAT = Duration.ofMillis(500);
  private static final Duration TIME_TO_APPLY = Duration.ofSeconds(3);

  private final Map<String, Octets> promises = new TreeMap<>();
  private final Map<String, AppliedStatement> statements = new TreeMap<>();
  private final Map<String, Instant> answered = new HashMap<>();
  private Questions questions = new Questions(FIRST_REPEAT);
  private Octets record = Octets.EMPTY;
  private Instant again = Instant.MAX;

  /** Follows the ring's record. */
  void update(Turn turn) {
    if (!turn.ring().hash().equals(record)) {
      record = turn.ring().hash();
      promises.clear();
      statements.clear();
      askAgain();
    }
  }

  /**
   * Notes that a request for a record has ended. Unless a record follows, it may have left devices
   * bound.
   */
  void requestEnded(Turn turn) {
    again = turn.now().plus(TIME_TO_APPLY);
  }

  private void askAgain() {
    again = Instant.MAX;
    answered.clear();
    questions = new Questions(FIRST_REPEAT);
  }

  /** Also asks a device that has restarted, because its disk may be another. */
  void ask(Turn turn) {
    if (!turn.now().isBefore(again)) {
      askAgain();
    }
    for (Ring.Party device : turn.ring().inForce(Role.DEVICE)) {
      Instant at = answered.get(device.name());
      if (turn.isCurrent(device.name()) && (at == null || turn.returnedAfter(device.name(), at))) {
        questions.ask(turn, device.name(), "", ReshareMessage.AskApplied::new);
      }
    }
  }

  void on(Turn turn, String device, ReshareMessage.Applied applied) {
    AppliedStatement statement = applied.statement();
    if (!statement.device().equals(device) || applied.promised().length() > Wire.MAX_CONTENT) {
      return;
    }
    if (statement.equals(AppliedStatement.unsigned(turn.ring(), device))) {
      promises.put(device, applied.promised());
    } else if (statement.isValid(turn.ring())) {
      promises.put(device, applied.promised());
      statements.put(device, statement);
      answered.put(device, turn.now());
    }
  }

  /** Returns the statements of a key's devices. */
  List<AppliedStatement> of(Ring.KeySet key) {
    return statements.values().stream()
        .filter(one -> key.indexOf(one.device()).isPresent())
        .toList();
  }

  RecordProgress view(Ring ring) {
    Map<String, List<String>> promised = new TreeMap<>();
    promises.forEach((device, bound) -> {
      if (bound.length() > 0 && ring.swa().indexOf(device).isPresent()) {
        String document = new String(bound.toByteArray(), StandardCharsets.US_ASCII);
        promised.computeIfAbsent(document, _ -> new ArrayList<>()).add(device);
      }
    });
    return new RecordProgress(
        ring.sequence(),
        List.copyOf(statements.values()),
        promised.entrySet().stream()
            .map(one -> new RecordProgress.Promise(one.getKey(), one.getValue()))
            .sorted(Comparator.comparingInt(promise -> -promise.devices().size()))
            .toList());
  }
}
