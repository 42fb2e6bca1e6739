package io.countersign.deploy.client;

import io.countersign.client.internal.PendingRequests;
import io.countersign.deploy.local.PrivateFiles;
import io.countersign.protocol.engine.IdentitySigner;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Name;
import io.countersign.protocol.evidence.Purposes;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.internal.policy.SigningRule;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.SignatureAlgorithm;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Duration;
import java.util.HexFormat;
import java.util.Optional;

/**
 * Makes requests and remembers those that have not ended, so that asking again after a lost answer
 * or a crash is the same request with the same id (I6).
 */
public final class Requests {
  private static final Duration VALIDITY = Duration.ofDays(1);


  private final PendingRequests pending;

  /**
   * @param folder where unfinished requests are kept
   */
  public Requests(Path folder, Ring ring, String requester, IdentitySigner identity, Clock clock) {
    this.pending = new PendingRequests(folder, ring, requester, identity, clock);
  }

  /**
   * What is asked.
   *
   * @param name of the document, as people see it
   * @param validity how long the request is to be valid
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
    /** A wish for the purpose of the key that fits the document. */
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

    /** A wish whose request is valid for a day. */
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
   * The request for a wish: the unfinished one, if there is one, else a new one. Two that wish the
   * same at once, in one process or in two, get the same request.
   */
  public SignedRequest of(Wish wish) throws IOException {
    return pending.of(spec(wish));
  }

  /** A new request for a wish that nobody remembers. */
  public SignedRequest fresh(Wish wish) {
    return pending.create(spec(wish));
  }

  /** Forgets the request of a wish, because it has ended and its result is where it belongs. */
  public void ended(Wish wish) throws IOException {
    pending.forget(spec(wish));
  }

  /** A name that a request may carry: no path, nothing that could forge a line, 255 at most. */
  public static String printable(String name) {
    return PendingRequests.printable(name);
  }






  static PendingRequests.Spec spec(Wish wish) {
    Document document = wish.document();
    return new PendingRequests.Spec(wish.name(), document.size(), document.digest(wish.algorithm()), document.content(), wish.key(), wish.algorithm(), wish.mode(), wish.validity(), wish.purpose());
  }
}
