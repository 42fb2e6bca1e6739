package io.countersign.protocol.internal.link;

import java.time.Instant;
import java.util.function.BiFunction;

/** The state of a terminal in an exchange. States are immutable. */
public sealed interface Step {
  /** The terminal sends a message and waits for the reply. */
  final class Send implements Step {
    private final byte[] message;
    private final BiFunction<byte[], Instant, Step> next;

    Send(byte[] message, BiFunction<byte[], Instant, Step> next) {
      this.message = message;
      this.next = next;
    }

    public byte[] message() {
      return message.clone();
    }

    /**
     * Checks the reply and returns the next state.
     *
     * @throws LinkException if the reply is not accepted
     */
    public Step receive(byte[] reply, Instant now) {
      return next.apply(reply, now);
    }
  }

  /** The exchange is complete. */
  final class Done implements Step {
    private final Session session;
    private final byte[] delivery;

    Done(Session session, byte[] delivery) {
      this.session = session;
      this.delivery = delivery;
    }

    public Session session() {
      return session;
    }

    public byte[] delivery() {
      return delivery.clone();
    }
  }
}
