package io.countersign.deploy.byzantine;

import io.countersign.protocol.engine.Engines;
import io.countersign.protocol.thresholdrsa.Dealing;
import io.countersign.protocol.thresholdrsa.Family;
import io.countersign.protocol.thresholdrsa.KeyShare;
import io.countersign.protocol.thresholdrsa.PublicRecord;
import io.countersign.protocol.thresholdrsa.SecretArithmetic;
import java.math.BigInteger;

/**
 * Secrets that the liars know and no real device would: every share of the key, the shares of
 * another dealing of it, and a factor of N. Thread-safe.
 */
final class Loot {
  final SecretArithmetic engine = Engines.best();
  final BigInteger factor;
  private final Shares shares;
  private final Shares former;

  /** A share and the public sharing data it belongs to. */
  record Share(PublicRecord record, KeyShare share) {}

  Loot(Dealing shares, Dealing former, BigInteger factor) {
    this(Shares.of(shares), Shares.of(former), factor);
  }

  Loot(Shares shares, Shares former, BigInteger factor) {
    this.shares = shares;
    this.former = former;
    this.factor = factor;
  }

  Share share(Family family, int device) {
    return new Share(shares.record(family), shares.share(family, device));
  }

  /** Returns the same device's share from the other dealing or epoch. */
  Share formerShare(Family family, int device) {
    return new Share(former.record(family), former.share(family, device));
  }
}
