package io.countersign.deploy.cluster;

import io.countersign.protocol.wire.SealedEnvelope;
import java.util.List;

/**
 * An ordered batch of encrypted envelopes from one party to another. The batch itself is not
 * authenticated: each envelope is opened and checked separately.
 *
 * @param from the sender's claimed name, used only by {@link Batching}
 * @param envelopes 1 to {@link #MAX_ENVELOPES}
 */
public record Parcel(String from, List<SealedEnvelope> envelopes) {
  /** The maximum number of envelopes in a batch. */
  static final int MAX_ENVELOPES = 64;

  /** The maximum total bytes of a batch of several envelopes; far below the frame limit. */
  static final int MAX_BYTES = 128 * 1024;

  /** Copies the list. */
  public Parcel {
    envelopes = List.copyOf(envelopes);
  }
}
