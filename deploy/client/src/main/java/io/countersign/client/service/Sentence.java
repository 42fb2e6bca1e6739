package io.countersign.client.service;

import java.util.Objects;

/**
 * A call without its data. {@code from} and {@code to} name the direction in which the data
 * travels, so the sender's {@code encrypt} and the recipient's {@code decrypt} use the same two.
 *
 * @param type a data type of the policy
 */
public record Sentence(Operation op, String from, String to, String type) {
  public Sentence {
    Objects.requireNonNull(op, "op");
    Objects.requireNonNull(from, "from");
    Objects.requireNonNull(to, "to");
    Objects.requireNonNull(type, "type");
  }

  /** Returns the same sentence with another verb. */
  public Sentence with(Operation other) {
    return new Sentence(other, from, to, type);
  }
}
