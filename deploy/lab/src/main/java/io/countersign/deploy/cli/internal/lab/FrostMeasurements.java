package io.countersign.deploy.cli.internal.lab;

import io.countersign.admin.internal.session.Session;
import io.countersign.deploy.bench.Orders;
import io.countersign.deploy.bench.RefreshCost;
import io.countersign.deploy.bench.RingBench;
import io.countersign.deploy.bench.Row;
import io.countersign.deploy.ceremony.PrimeSearch;
import io.countersign.deploy.cli.CommandFailure;
import io.countersign.deploy.cli.ExitCode;
import io.countersign.deploy.cli.internal.terminal.Console;
import io.countersign.deploy.local.RingFolder;
import io.countersign.deploy.simulate.internal.fixture.LocalFrostKey;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.internal.key.KeyType;
import io.countersign.protocol.internal.ed25519.Point;
import io.countersign.protocol.internal.ed25519.Sodium;
import io.countersign.protocol.thresholdrsa.Dealer;
import io.countersign.protocol.thresholdrsa.Family;
import io.countersign.protocol.thresholdrsa.FrostNonces;
import io.countersign.protocol.thresholdrsa.HeaderHash;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.SecretArithmetic;
import io.countersign.protocol.thresholdrsa.Threshold;
import java.io.IOException;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;

/** The part {@code ed25519} of {@code bench}. */
record FrostMeasurements(SecretArithmetic engine) {
  private static final Threshold THRESHOLD = new Threshold(3, 5);
  private static final int ROUNDS = 2000;
  private static final int KEYS = 3;
  private static final int RING_ROUNDS = 8;
  private static final int SIGNATURES = 150;

  /** Compares a device's two rounds with their calls to libsodium. The fastest of each counts. */
  Row share() {
    SecureRandom random = new SecureRandom();
    HeaderHash header = new HeaderHash(Octets.EMPTY.sha256());
    try (LocalFrostKey key = LocalFrostKey.generate(THRESHOLD, engine, random);
        FrostNonces others =
            FrostNonces.generate(engine, random, header, 0, key.secrets().get(1))) {
      double own = Double.MAX_VALUE;
      double bare = Double.MAX_VALUE;
      byte[] point = Arrays.copyOf(others.commitment().toByteArray(), Point.BYTES);
      for (int round = 0; round < ROUNDS; round++) {
        long start = System.nanoTime();
        try (FrostNonces nonces =
            FrostNonces.generate(engine, random, header, 0, key.secrets().get(0))) {
          var _ =
              nonces.sign(
                  key.record(),
                  key.share(1),
                  Map.of(1, nonces.commitment(), 2, others.commitment(), 3, others.commitment()),
                  header.octets());
        }
        own = Math.min(own, millisSince(start));
        bare = Math.min(bare, bareCalls(point));
      }
      return row("Ed25519 signature share, 3-of-5 / its libsodium operations", own, bare, 1.5);
    }
  }

  /** Times two commitments, the checks of the other signers' points, and the group commitment. */
  private static double bareCalls(byte[] point) {
    byte[] result = new byte[Point.BYTES];
    int t = THRESHOLD.t();
    long start = System.nanoTime();
    IntStream.range(0, 2)
        .forEach(i -> Sodium.crypto_scalarmult_ed25519_base_noclamp(result, point));
    IntStream.range(0, 2 * (t - 1)).forEach(i -> Sodium.crypto_core_ed25519_is_valid_point(point));
    IntStream.range(0, t)
        .forEach(i -> Sodium.crypto_scalarmult_ed25519_noclamp(result, point, point));
    IntStream.range(0, 2 * t - 1)
        .forEach(i -> Sodium.crypto_core_ed25519_add(result, point, point));
    return millisSince(start);
  }

  /** Compares the arithmetic of making a key. Both types have the same ceremony around it. */
  Row generation() throws InterruptedException {
    SecureRandom random = new SecureRandom();
    double frost = 0;
    double rsa = 0;
    for (int i = 0; i < KEYS; i++) {
      long start = System.nanoTime();
      LocalFrostKey.generate(THRESHOLD, engine, random).close();
      frost += millisSince(start);
      start = System.nanoTime();
      new Dealer(engine, random)
          .deal(
              new PrimeSearch(line -> {}).find("none", RefreshCost.BITS, random),
              THRESHOLD,
              Set.of(Family.ADD))
          .close();
      rsa += millisSince(start);
    }
    return row(
        "making a 3-of-5 Ed25519 key, without the ceremony / RSA-3072",
        frost / KEYS,
        rsa / KEYS,
        0.2);
  }

  /**
   * Compares the ring's first Ed25519 key for documents with an RSA key. They take turns, and the
   * cheapest round of each counts.
   */
  Row signature(RingFolder folder, Session session, RingBench rsa, int bits)
      throws IOException, InterruptedException {
    Ring.KeySet key =
        session.ring().keys().stream()
            .filter(one ->
                !one.deleted()
                    && KeyType.of(one) == KeyType.ED25519
                    && one.record().signsAnything())
            .findFirst()
            .orElseThrow(() ->
                new CommandFailure(
                    ExitCode.LOCAL,
                    "the ring has no Ed25519 key: run 'countersign key add ed --type ed25519'"));
    try (Orders orders = new Orders(folder, session.ring(), key, session.requests())) {
      RingBench bench =
          new RingBench(folder, session.ring(), key, session.api(), orders, engine, Console::say);
      double own = Double.MAX_VALUE;
      double other = Double.MAX_VALUE;
      for (int round = 0; round < RING_ROUNDS; round++) {
        own = Math.min(own, bench.cpuPerSignature(SIGNATURES));
        other = Math.min(other, rsa.cpuPerSignature(SIGNATURES));
      }
      return row(
          "CPU of an approved Ed25519 signature / " + KeyType.describe(bits), own, other, 0.5);
    }
  }

  private static double millisSince(long start) {
    return (System.nanoTime() - start) / 1e6;
  }

  private static Row row(String name, double own, double other, double goal) {
    return Row.atMost(
        name,
        own / other,
        goal,
        "x",
        String.format(Locale.ROOT, "%.2f ms against %.2f ms", own, other));
  }
}
