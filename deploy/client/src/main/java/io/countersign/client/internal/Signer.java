package io.countersign.client.internal;

import io.countersign.client.ClientException;
import io.countersign.client.ToBeSigned;
import io.countersign.protocol.thresholdrsa.Octets;
import java.io.IOException;

/** Something that signs with one key: a ring, or a local key in a test. */
public interface Signer {
  SigningKey key();

  /**
   * Returns the verified signature.
   *
   * @throws ClientException if there is none in time; the code is {@code pending}, {@code refused}
   *     or {@code expired} if the ring accepted the request
   */
  Octets sign(ToBeSigned toBeSigned) throws IOException, InterruptedException;
}
