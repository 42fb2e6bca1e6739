package io.countersign.service.internal.policy;

import io.countersign.service.internal.ServiceException;

/**
 * A call without its data. {@code from} and {@code to} name the direction in which the data
 * travels, so the sender's {@code encrypt} and the recipient's {@code decrypt} use the same two.
 * The constructor throws a {@link ServiceException} for a malformed name.
 */
public record Sentence(Operation op, String from, String to, String type) {
  public Sentence {
    check("from", from);
    check("to", to);
    check("type", type);
  }

  private static void check(String field, String value) {
    if (!Words.isName(value)) {
      throw ServiceException.badRequest(
          field + " " + Words.quoted(value) + " is not a name: use " + Words.NAME_RULE);
    }
  }

  @Override
  public String toString() {
    return op + " " + type + " from " + from + " to " + to;
  }
}
