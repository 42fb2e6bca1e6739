package io.countersign.protocol.thresholdrsa;

import io.countersign.protocol.engine.Ci;
import io.countersign.protocol.engine.Engines;
import io.countersign.protocol.internal.ed25519.Point;
import io.countersign.protocol.internal.ed25519.PolynomialCommitment;
import io.countersign.protocol.internal.ed25519.Scalars;
import io.countersign.protocol.internal.ed25519.Sodium;
import java.math.BigInteger;
import java.security.SecureRandom;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** An Ed25519 sharing of a known polynomial. */
public record FrostFixture(Threshold threshold, List<BigInteger> polynomial) {
  public static FrostFixture seeded(int t, int n) {
    Ci.require(Sodium.isUsable(), "libsodium");
    Random random = new Random(t);
    return new FrostFixture(
        new Threshold(t, n), Stream.generate(() -> new BigInteger(250, random)).limit(t).toList());
  }

  public PublicRecord record() {
    return FrostRecords.of(
        threshold,
        0,
        new PolynomialCommitment(polynomial.stream().map(Point.BASE::times).toList()));
  }

  BigInteger value(int device) {
    return IntStream.range(0, polynomial.size())
        .mapToObj(c -> polynomial.get(c).multiply(BigInteger.valueOf(device).pow(c)))
        .reduce(BigInteger.ZERO, BigInteger::add)
        .mod(Scalars.ORDER);
  }

  public KeyShare share(int device, SecretArithmetic engine) {
    return KeyShare.load(engine, record(), device, List.of(value(device).toByteArray()));
  }

  /** Signs with the first t devices, under fresh nonces. */
  public byte[] sign(byte[] bytes) {
    Octets message = Octets.of(bytes);
    PublicRecord record = record();
    SecretArithmetic engine = Engines.best();
    Map<Integer, FrostNonces> nonces = new TreeMap<>();
    for (int device = 1; device <= threshold.t(); device++) {
      try (KeyShare share = share(device, engine)) {
        nonces.put(
            device,
            FrostNonces.generate(
                engine, new SecureRandom(), new HeaderHash(message.sha256()), 0, share.secret(0)));
      }
    }
    Map<Integer, Octets> commitments = new TreeMap<>();
    nonces.forEach((device, own) -> commitments.put(device, own.commitment()));
    Map<Integer, Octets> partials = new TreeMap<>();
    nonces.forEach((device, own) -> {
      try (KeyShare share = share(device, engine)) {
        partials.put(device, own.sign(record, share, commitments, message));
      }
    });
    CombineResult result =
        FrostCombiner.combine(record, commitments, partials, Optional.of(message));
    return ((CombineResult.Combined) result).signature().octets().toByteArray();
  }
}
