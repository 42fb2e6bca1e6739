package io.countersign.service.internal.policy;

import java.util.List;

/**
 * The protection of data that travels in one direction.
 *
 * @param from the origin, which managed data names and which must match when it is opened
 * @param to the target, likewise
 * @param key the name of a label, or of a ring key
 * @param ringKey true if {@code key} names a key of the ring
 * @param mechanism the mechanism of new outputs, and of all unmanaged data
 * @param managed true if the data names its key and mechanism (JWE, JWS)
 * @param labels the label {@code key} and then the former labels; empty for a ring key
 */
public record Protection(
    String from,
    String to,
    String key,
    boolean ringKey,
    Mechanism mechanism,
    boolean managed,
    List<Label> labels) {
  public Protection {
    labels = List.copyOf(labels);
  }

  /** Returns the label of new outputs. A ring key has none. */
  public Label label() {
    return labels.get(0);
  }

  /**
   * Returns true if incoming data may name this label or ring key with this mechanism. Ask before
   * fetching a key.
   */
  public boolean accepts(String named, Mechanism used) {
    return ringKey
        ? named.equals(key) && used.isRsa()
        : labels.stream().anyMatch(label -> label.name().equals(named) && label.accepts(used));
  }
}
