package io.countersign.protocol.wire;

/**
 * The transport for a party's outgoing envelopes. It never blocks or fails: a message to an
 * unreachable party is lost, and the sender times out. Thread-safe; messages from one thread to one
 * party keep their order.
 */
@FunctionalInterface
public interface Outbox {
  /**
   * @param to name of the receiving party
   */
  void send(String to, SealedEnvelope message);

  /**
   * Sends an envelope and tells the transport which request it concerns, which encryption hides.
   *
   * @param about for a message server's log
   */
  default void send(String to, SealedEnvelope message, Subject about) {
    send(to, message);
  }
}
