package io.countersign.service.internal.policy;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The terms on which a call is allowed. {@code translate} and {@code rewrap} have both sides,
 * {@code random} neither.
 *
 * @param line the line of the rule in the policy's file
 * @param incoming present if the operation {@linkplain Operation#consumes consumes}
 * @param outgoing present if the operation {@linkplain Operation#produces produces}
 * @param requiresContext true if the ciphertext must be bound to associated data
 */
public record Decision(
    int line,
    DataType type,
    Optional<Protection> incoming,
    Optional<Protection> outgoing,
    boolean requiresContext) {

  /** Returns the incoming and the outgoing protection, as far as they are present. */
  public List<Protection> sides() {
    return Stream.concat(incoming.stream(), outgoing.stream()).toList();
  }
}
