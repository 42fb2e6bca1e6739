package io.countersign.deploy.client;

import io.countersign.client.internal.PendingRequests;
import io.countersign.protocol.engine.IdentitySigner;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.internal.policy.SigningRule;
import io.countersign.protocol.thresholdrsa.SignatureAlgorithm;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;

/**
 * Creates signing requests and stores the unfinished ones, so that asking again after a crash or a
 * lost answer repeats the same request (I6).
 *
 * @deprecated use {@link io.countersign.client.CountersignClient}
 */
@Deprecated
public final class Requests {
  private static final Duration VALIDITY = Duration.ofDays(1);

  private final PendingRequests pending;

  /**
   * @param folder the directory for unfinished requests
   */
  public Requests(Path folder, Ring ring, String requester, IdentitySigner identity, Clock clock) {
    this.pending = new PendingRequests(folder, ring, requester, identity, clock);
  }

  /**
   * The parameters of a signing request.
   *
   * @param name the document's name, which approvers see
   * @param validity how long the request stays valid
   * @param purpose the purpose that the request names
   */
  public record Wish(
      Document document,
      String name,
      Ring.KeySet key,
      SignatureAlgorithm algorithm,
      String mode,
      Duration validity,
      String purpose) {
    public Wish {
      document = document.forPurpose(purpose);
    }

    /** Uses the purpose of the key that fits the document. */
    public Wish(
        Document document,
        String name,
        Ring.KeySet key,
        SignatureAlgorithm algorithm,
        String mode,
        Duration validity) {
      this(
          document,
          name,
          key,
          algorithm,
          mode,
          validity,
          SigningRule.purposeFor(key.record(), document.content()));
    }

    /** Uses a validity of one day. */
    public Wish(
        Document document,
        String name,
        Ring.KeySet key,
        SignatureAlgorithm algorithm,
        String mode) {
      this(document, name, key, algorithm, mode, VALIDITY);
    }
  }

  /**
   * Returns the unfinished request with these parameters, or stores a new one. Concurrent callers,
   * in one process or several, get the same request.
   */
  public SignedRequest of(Wish wish) throws IOException {
    return pending.of(spec(wish));
  }

  /** Returns a new request without storing it. */
  public SignedRequest fresh(Wish wish) {
    return pending.create(spec(wish));
  }

  /** Forgets the request, once it has ended and its result is safe. */
  public void ended(Wish wish) throws IOException {
    pending.forget(spec(wish));
  }

  /**
   * Returns a document name that a request may carry: no slash, no control character, at most 255
   * characters.
   */
  public static String printable(String name) {
    return PendingRequests.printable(name);
  }

  PendingRequests pending() {
    return pending;
  }

  static PendingRequests.Spec spec(Wish wish) {
    Document document = wish.document();
    return new PendingRequests.Spec(
        wish.name(),
        document.size(),
        document.digest(wish.algorithm()),
        document.content(),
        wish.key(),
        wish.algorithm(),
        wish.mode(),
        wish.validity(),
        wish.purpose());
  }
}
