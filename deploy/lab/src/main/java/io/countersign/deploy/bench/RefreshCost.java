package io.countersign.deploy.bench;

import io.countersign.deploy.bench.internal.Goal;
import io.countersign.protocol.thresholdrsa.Dealer;
import io.countersign.protocol.thresholdrsa.Dealing;
import io.countersign.protocol.thresholdrsa.EncodedMessage;
import io.countersign.protocol.thresholdrsa.Family;
import io.countersign.protocol.thresholdrsa.ImportedKey;
import io.countersign.protocol.thresholdrsa.KeyShare;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.PartialSigner;
import io.countersign.protocol.thresholdrsa.PublicRecord;
import io.countersign.protocol.thresholdrsa.ReshareDealing;
import io.countersign.protocol.thresholdrsa.ResharePlan;
import io.countersign.protocol.thresholdrsa.Resharing;
import io.countersign.protocol.thresholdrsa.SecretArithmetic;
import io.countersign.protocol.thresholdrsa.SecretList;
import io.countersign.protocol.thresholdrsa.SessionHeader;
import io.countersign.protocol.thresholdrsa.SessionId;
import io.countersign.protocol.thresholdrsa.SignatureAlgorithm;
import io.countersign.protocol.thresholdrsa.SigningMode;
import io.countersign.protocol.thresholdrsa.SubShares;
import io.countersign.protocol.thresholdrsa.Threshold;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.math.BigInteger;
import java.security.SecureRandom;
import java.security.spec.RSAPrivateCrtKeySpec;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/**
 * Measures a partial signature before and after the refresh of a throwaway 3-of-5 key. The two are
 * interleaved and the minimum CPU time of each counts, as in {@link Primitives}.
 */
public final class RefreshCost {
  /** The length of the modulus. */
  public static final int BITS = 3072;

  private static final Threshold THRESHOLD = new Threshold(3, 5);
  private static final List<Integer> SOURCES = List.of(1, 2, 3);
  private static final int DEVICE = 1;
  private static final BigInteger E = BigInteger.valueOf(Dealer.PUBLIC_EXPONENT);

  private final SecretArithmetic engine;
  private final SecureRandom random = new SecureRandom();
  private final ThreadMXBean threads = ManagementFactory.getThreadMXBean();

  /** Creates a benchmark of one engine. */
  public RefreshCost(SecretArithmetic engine) {
    this.engine = engine;
  }

  /**
   * Deals and refreshes a key, and compares one device's partial signatures.
   *
   * @param rounds the number of times each is computed
   */
  public Row measure(int rounds) {
    List<SecretList> received = new ArrayList<>();
    try (Dealing dealt = new Dealer(engine, random).deal(key(), THRESHOLD, Set.of(Family.ADD))) {
      PublicRecord old = dealt.record(Family.ADD);
      Resharing resharing =
          new Resharing(ResharePlan.of(old, SOURCES, row(old), Family.ADD, THRESHOLD, 1), engine);
      List<ReshareDealing> dealings = new ArrayList<>();
      for (int source : SOURCES) {
        try (KeyShare share = dealt.share(Family.ADD, source).load(engine);
            SubShares subShares = resharing.deal(share)) {
          dealings.add(subShares.dealing());
          received.add(subShares.of(DEVICE));
        }
      }
      PublicRecord next = resharing.record(dealings);
      try (KeyShare before = dealt.share(Family.ADD, DEVICE).load(engine);
          KeyShare after =
              KeyShare.of(next, DEVICE, resharing.share(next, DEVICE, received).secrets())) {
        return compare(partial(old, before), partial(next, after), next.shareBits(), rounds);
      }
    } finally {
      received.forEach(SecretList::close);
    }
  }

  private Row compare(Runnable before, Runnable after, int shareBits, int rounds) {
    double leastBefore = Double.MAX_VALUE;
    double leastAfter = Double.MAX_VALUE;
    for (int round = 0; round < rounds; round++) {
      leastBefore = Math.min(leastBefore, milliseconds(before));
      leastAfter = Math.min(leastAfter, milliseconds(after));
    }
    return Goal.REFRESHED_PARTIAL.row(
        "partial signature after a refresh, " + THRESHOLD + " RSA-" + BITS + " / one before",
        leastAfter / leastBefore,
        String.format(
            Locale.ROOT,
            "%.2f ms, before %.2f ms, %s; shares of %d bits",
            leastAfter,
            leastBefore,
            engine.name(),
            shareBits));
  }

  private double milliseconds(Runnable step) {
    long start = threads.getCurrentThreadCpuTime();
    step.run();
    return (threads.getCurrentThreadCpuTime() - start) / 1e6;
  }

  private Runnable partial(PublicRecord record, KeyShare share) {
    Octets hash = Octets.EMPTY.sha256();
    SessionHeader header =
        new SessionHeader(
            record.keyId(),
            record.epoch(),
            new SessionId(hash),
            SignatureAlgorithm.fromLabel("RSASSA-PKCS1-v1_5-SHA256"),
            hash,
            Octets.EMPTY,
            SigningMode.PARALLEL,
            row(record),
            SOURCES);
    EncodedMessage em = record.encode(header);
    PartialSigner signer = new PartialSigner(record, share, engine, random);
    return () -> signer.partial(header, em, /* offsets= */ record.epoch() > 0);
  }

  private static int row(PublicRecord record) {
    return record.phf().rowsSeparating(SOURCES).get(0);
  }

  /** Family {@code add} needs no safe primes, which take much longer to find. */
  private ImportedKey key() {
    BigInteger p = prime();
    BigInteger q = prime();
    BigInteger d = E.modInverse(p.subtract(BigInteger.ONE).multiply(q.subtract(BigInteger.ONE)));
    BigInteger unknown = BigInteger.ZERO;
    return ImportedKey.of(
        new RSAPrivateCrtKeySpec(p.multiply(q), E, d, p, q, unknown, unknown, unknown));
  }

  /** Finds a prime that is 3 modulo 4 and not 1 modulo e, with its top two bits set. */
  private BigInteger prime() {
    int bits = BITS / 2;
    while (true) {
      BigInteger prime =
          new BigInteger(bits, random).setBit(bits - 1).setBit(bits - 2).nextProbablePrime();
      if (prime.testBit(1) && !prime.mod(E).equals(BigInteger.ONE)) {
        return prime;
      }
    }
  }
}
