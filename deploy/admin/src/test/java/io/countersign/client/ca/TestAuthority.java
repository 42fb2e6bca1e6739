package io.countersign.client.ca;

import io.countersign.client.internal.RingAccess;
import io.countersign.protocol.thresholdrsa.Octets;
import java.time.Clock;
import java.util.Random;

/** Opens a CA without a requester's files, and assembles what it signs. */
public final class TestAuthority {
  private TestAuthority() {}

  public static byte[] signed(Octets content, Octets signature) {
    return Der.signed(content.toByteArray(), signature.toByteArray());
  }

  public static CertificateAuthority of(RingAccess access, String key) {
    return new CertificateAuthority(
        new RemoteRing(access), key, Clock.systemUTC(), new Random(1), () -> {});
  }
}
