package io.countersign.client.internal.timestamp;

import io.countersign.client.internal.Signer;
import java.io.IOException;
import java.time.Duration;

/** A signer of time stamps, which knows how accurate they may claim to be. */
public interface Stamper extends Signer {
  /** Returns how far a token's time may be from the clocks that check it, as of now. */
  Duration tolerance() throws IOException, InterruptedException;
}
