package io.countersign.client.internal;

import com.fasterxml.jackson.databind.JsonNode;
import io.countersign.client.ClientException;
import io.countersign.protocol.evidence.Json;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.IntFunction;
import java.util.function.IntToLongFunction;

/**
 * The submission of a batch's entries in ranges, with one call for each range. An entry that its
 * range does not finish is left to be submitted alone, which is idempotent, retries, and reports
 * the entry's own error. Thread-safe.
 */
final class Ranges {
  /**
   * Half of the entries in progress, so that the ring works on one range while the next is made.
   */
  private static final int SIZE = 32;

  /**
   * The most content in a range. In base64, with the longest requests, that is 1.4 of a body's 2
   * MiB.
   */
  private static final int CONTENT_BYTES = 768 * 1024;

  private final Map<Integer, Range> bySlot = new HashMap<>();
  private final IntFunction<Map<String, Object>> submission;
  private final Uploads uploads;
  private final Call call;

  /** True once a coordinator has refused a whole call. */
  private volatile boolean refused;

  /** The call {@code POST /v1/requests/range}. */
  @FunctionalInterface
  interface Call {
    byte[] post(List<Map<String, Object>> entries) throws InterruptedException;
  }

  private record Results(List<JsonNode> entries) {}

  /**
   * @param plan the slots of each range
   * @param submission makes the body that submits an entry
   */
  Ranges(
      List<List<Integer>> plan,
      Uploads uploads,
      IntFunction<Map<String, Object>> submission,
      Call call) {
    this.submission = submission;
    this.uploads = uploads;
    this.call = call;
    for (List<Integer> slots : plan) {
      Range range = new Range(slots);
      range.slots.forEach(slot -> bySlot.put(slot, range));
    }
  }

  /** Divides a batch into ranges. A small batch has none, and a very long entry is in none. */
  static List<List<Integer>> plan(int count, IntToLongFunction enclosedBytes) {
    if (count < SIZE) {
      return List.of();
    }
    List<List<Integer>> plan = new ArrayList<>();
    long room = 0;
    for (int slot = 0; slot < count; slot++) {
      long bytes = enclosedBytes.applyAsLong(slot);
      if (bytes > CONTENT_BYTES) {
        continue;
      }
      if (plan.isEmpty() || bytes > room || plan.get(plan.size() - 1).size() == SIZE) {
        plan.add(new ArrayList<>());
        room = CONTENT_BYTES;
      }
      plan.get(plan.size() - 1).add(slot);
      room -= bytes;
    }
    return List.copyOf(plan);
  }

  /** Returns an entry's final answer, if its range got one. The first caller submits the range. */
  Optional<Answer> ended(int slot) throws InterruptedException {
    Range range = bySlot.get(slot);
    return range == null
        ? Optional.empty()
        : range.answer(slot).filter(answer -> answer.status().hasEnded());
  }

  private final class Range {
    private final List<Integer> slots;
    private final Map<Integer, Answer> answers = new HashMap<>();
    private boolean sent;

    Range(List<Integer> slots) {
      this.slots = slots;
    }

    synchronized Optional<Answer> answer(int slot) throws InterruptedException {
      if (!sent && !refused) {
        sent = true;
        try {
          send();
        } catch (ClientException e) {
          if (!e.transientFailure()) {
            refused = true;
          }
        }
      }
      return Optional.ofNullable(answers.get(slot));
    }

    private void send() throws InterruptedException {
      byte[] json = uploads.inTurn(() -> call.post(slots.stream().map(submission::apply).toList()));
      List<JsonNode> results = Json.readIgnoringUnknown("api", json, Results.class).entries();
      for (int i = 0; i < Math.min(slots.size(), results.size()); i++) {
        if (results.get(i).has("state")) {
          answers.put(slots.get(i), Answer.of(Json.write(results.get(i))));
        }
      }
    }
  }
}
