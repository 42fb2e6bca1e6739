package io.countersign.deploy.cluster;

import io.countersign.protocol.wire.SealedEnvelope;
import java.util.List;

/**
 * Sealed messages of one party for one other that travel together, in their order. It protects
 * nothing and nothing rests on it: each envelope is opened and judged by itself.
 *
 * @param from name of the sender, as he says; only {@link Batching} reads it
 * @param envelopes 1 to {@link #MOST_ENVELOPES}
 */
public record Parcel(String from, List<SealedEnvelope> envelopes) {
  /** In one parcel. */
  static final int MOST_ENVELOPES = 64;

  /** Octets of its envelopes together, unless there is only one: far below a frame. */
  static final int MOST_OCTETS = 128 * 1024;

  /** Copies the list. */
  public Parcel {
    envelopes = List.copyOf(envelopes);
  }
}
