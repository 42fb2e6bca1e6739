package io.countersign.device.internal.ledger;

import io.countersign.device.internal.ledger.DeviceEvent.CrlNoted;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.internal.policy.KnownCrl;
import io.countersign.protocol.internal.x509.CrlContents;
import io.countersign.protocol.internal.x509.RevokedEntry;
import io.countersign.protocol.internal.x509.RevokedSet;
import io.countersign.protocol.log.LogLimits;
import io.countersign.protocol.thresholdrsa.Octets;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * The revocations that a device must not undo. They belong to the public key, so they outlast a
 * resharing. A change is logged as its difference, in as many entries as it needs. Applying one
 * twice does no harm.
 *
 * @param byKey by {@link Ring#serial}
 */
public record KnownCrls(Map<String, KnownCrl> byKey) {
  public static final KnownCrls NONE = new KnownCrls(Map.of());

  public KnownCrls {
    byKey = Map.copyOf(byKey);
  }

  public KnownCrl of(Ring.KeySet key) {
    return byKey.getOrDefault(key.serial(), KnownCrl.NONE);
  }

  KnownCrls with(CrlNoted noted) {
    KnownCrl before = byKey.getOrDefault(noted.key(), KnownCrl.NONE);
    RevokedSet revoked =
        before.revoked().with(noted.revoked()).without(Set.copyOf(noted.expired()));
    Map<String, KnownCrl> next = new HashMap<>(byKey);
    next.put(
        noted.key(),
        noted.number().compareTo(before.number()) < 0
            ? new KnownCrl(before.number(), before.digest(), revoked)
            : new KnownCrl(noted.number(), noted.digest(), revoked));
    return new KnownCrls(next);
  }

  /** Returns the entries that note a complete CRL; none if it is known. */
  public List<CrlNoted> noting(Ring.KeySet key, CrlContents crl) {
    KnownCrl known = of(key);
    if (crl.digest().equals(known.digest())) {
      return List.of();
    }
    List<RevokedEntry> added =
        crl.revoked().entries().stream().filter(known.revoked()::lacks).toList();
    return entries(key.serial(), crl.number(), crl.digest(), added);
  }

  /** Returns the entry that forgets at most {@link LogLimits#LIST_ITEMS} expired certificates. */
  public CrlNoted forgetting(Ring.KeySet key, List<BigInteger> expired) {
    KnownCrl known = of(key);
    return new CrlNoted(key.serial(), known.number(), known.digest(), List.of(), expired);
  }

  /** Returns entries that restore all of this. */
  public List<CrlNoted> snapshot() {
    List<CrlNoted> all = new ArrayList<>();
    new TreeMap<>(byKey)
        .forEach((key, known) ->
            all.addAll(entries(key, known.number(), known.digest(), known.revoked().entries())));
    return all;
  }

  /** Only the last entry names the CRL, so that after a crash no CRL counts as known in part. */
  private static List<CrlNoted> entries(
      String key, BigInteger number, Octets digest, List<RevokedEntry> revoked) {
    List<CrlNoted> all = new ArrayList<>();
    int from = 0;
    for (; revoked.size() - from > LogLimits.LIST_ITEMS; from += LogLimits.LIST_ITEMS) {
      List<RevokedEntry> some = revoked.subList(from, from + LogLimits.LIST_ITEMS);
      all.add(new CrlNoted(key, CrlContents.UNNUMBERED, Octets.EMPTY, some, List.of()));
    }
    all.add(new CrlNoted(key, number, digest, revoked.subList(from, revoked.size()), List.of()));
    return all;
  }
}
