package io.countersign.device;

import io.countersign.protocol.wire.SealedEnvelope;
import io.countersign.protocol.wire.Subject;
import java.util.concurrent.CompletionStage;

/** The connection from a message server to its device. */
public interface DeviceLink extends AutoCloseable {

  /** A receiver of link events. It is called from any thread, but never concurrently. */
  interface Listener {
    /**
     * Receives a message that the device sends to a party.
     *
     * @param about the request and attempt that the device says it concerns
     */
    void answered(String to, SealedEnvelope message, Subject about);

    /** Reports that the connection was established (true) or lost (false). */
    void linked(boolean now);
  }

  /** Connects, and reconnects after every loss until the link is closed. */
  void open(Listener listener);

  /**
   * Sends a message. The caller waits for completion before sending the next.
   *
   * @return completes with false if there was no connection
   */
  CompletionStage<Boolean> send(SealedEnvelope message);

  @Override
  void close();
}
