package io.countersign.protocol.ceremony;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/**
 * A cache of the results of expensive checks, shared by all boards that started from the same
 * instance. Participants in one process thus verify each message only once. Failures are not
 * cached. Thread-safe: a caller waits while another is computing.
 */
final class CheckCache {
  private final Map<Question, Object> known = new HashMap<>();

  /** Cache key: the type of the result and the messages that determine it. */
  private record Question(Class<?> type, List<String> messages) {}

  /**
   * Returns a cached result, or computes it.
   *
   * @param type the result's type; the same messages must determine one result per type
   * @param messages the exact text of everything that the result depends on, apart from the plan
   * @param check computes the result, or throws
   */
  synchronized <T> T of(Class<T> type, List<String> messages, Supplier<T> check) {
    Question question = new Question(type, List.copyOf(messages));
    Object before = known.get(question);
    if (before != null) {
      return type.cast(before);
    }
    T concluded = check.get();
    known.put(question, concluded);
    return concluded;
  }
}
