package io.countersign.protocol.internal.link;

import io.countersign.protocol.thresholdrsa.Octets;
import java.security.SecureRandom;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;
import java.util.function.Function;

/**
 * The service's end of all suites. Its only state is the replay cache, so any server with the same
 * keys can answer any message. Thread-safe if the keys are.
 *
 * @param signing an RSA key of the service, never a ring key
 * @param decrypting an RSA key; it may be the same
 */
public record SuiteServer(
    LinkKey signing, LinkKey decrypting, ReplayCache replays, SecureRandom random) {
  /** The size of the largest accepted request, in bytes. */
  public static final int MAX_MESSAGE = 32 * 1024;

  /**
   * Answers one message. The caller has checked that the product allows the suite.
   *
   * @param delivery called once per exchange, after all checks; its result is sent encrypted
   * @throws LinkException if the message is not accepted
   */
  public byte[] answer(
      Suite suite,
      String product,
      List<X509Certificate> manufacturers,
      byte[] message,
      Instant now,
      Function<Session, byte[]> delivery) {
    if (message.length > MAX_MESSAGE) {
      throw new LinkException(
          "link:form", "the request is larger than 32 KiB; send a shorter certificate chain");
    }
    return suite
        .mechanism()
        .answer(
            new Incoming(this, manufacturers, Octets.of(message), now, delivery),
            new Context(suite, product, random));
  }
}
