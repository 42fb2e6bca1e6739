package io.countersign.coordinator.internal.ca;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.internal.x509.CrlContents;
import io.countersign.protocol.internal.x509.RevokedEntry;
import io.countersign.protocol.internal.x509.RevokedSet;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.wire.DeviceProtocol;
import io.countersign.protocol.wire.DeviceProtocol.AskCrl;
import io.countersign.protocol.wire.DeviceProtocol.CrlKnown;
import io.countersign.protocol.wire.DeviceProtocol.ShowCrl;
import io.countersign.protocol.wire.DeviceProtocol.ShowExpired;
import java.io.IOException;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.LongFunction;

/**
 * One comparison of a key's newest CRL with what one device knows. A device that is behind is shown
 * the CRL, and the certificates of the entries that it may forget. The device's answers are only
 * claims, so they are bounded, and nothing is stored or refused because of them.
 */
final class CrlComparison {
  /** More than the largest CRL holds. */
  private static final int ENTRIES_MAX = 500_000;

  /** About as many as a CRL can add. */
  private static final int MISSING_MAX = 200_000;

  private static final int NUMBER_CHARS_MAX = 160;

  /** The two parties of a comparison. Stages complete on the database's reading thread. */
  interface Parties {
    CompletionStage<CrlKnown> call(LongFunction<DeviceProtocol> message);

    <T> CompletionStage<T> lookUp(CaService.Work<T> work);
  }

  /** A key's newest CRL in the database. */
  record Stored(CaEntry entry, CrlContents contents) {}

  private record Proofs(List<Octets> certificates, int next) {}

  private final Parties parties;
  private final Ring.KeySet key;
  private final Optional<Stored> stored;
  private final BigInteger number;
  private final RevokedSet revoked;
  private final List<RevokedEntry> missing = new ArrayList<>();
  private final Set<BigInteger> expired = new HashSet<>();

  CrlComparison(Parties parties, Ring.KeySet key, Optional<Stored> stored) {
    this.parties = parties;
    this.key = key;
    this.stored = stored;
    this.number = stored.map(crl -> crl.contents().number()).orElse(CrlContents.UNNUMBERED);
    this.revoked = stored.map(crl -> crl.contents().revoked()).orElse(RevokedSet.EMPTY);
  }

  /**
   * @param dropping serial numbers that the next CRL leaves out
   */
  CompletionStage<CrlExchange.Standing> run(List<BigInteger> dropping) {
    return parties
        .call(id -> new AskCrl(id, key.name(), 0, 0))
        .thenCompose(known -> lacksStored(known) ? show(0) : completedFuture(known))
        .thenCompose(known ->
            list(known, 0)
                .thenCompose(done -> prove(mayHaveExpired(known, dropping), 0))
                .thenApply(done -> standing(known)));
  }

  private boolean isStored(CrlKnown known) {
    return stored.filter(crl -> crl.contents().digest().equals(known.digest())).isPresent();
  }

  private boolean isAhead(CrlKnown known) {
    return numberOf(known).compareTo(number) > 0;
  }

  private boolean lacksStored(CrlKnown known) {
    return stored.filter(crl -> crl.contents().complete()).isPresent()
        && !isStored(known)
        && !isAhead(known);
  }

  private CompletionStage<CrlKnown> show(int index) {
    Octets der = stored.orElseThrow().entry().der();
    int count = (der.length() + ShowCrl.PIECE_BYTES - 1) / ShowCrl.PIECE_BYTES;
    int from = index * ShowCrl.PIECE_BYTES;
    byte[] piece = new byte[Math.min(ShowCrl.PIECE_BYTES, der.length() - from)];
    der.asBuffer().get(from, piece);
    return parties
        .call(id -> new ShowCrl(id, key.name(), index, count, Octets.of(piece)))
        .thenCompose(known -> {
          if (index + 1 < count) {
            return show(index + 1);
          }
          require(numberOf(known).compareTo(number) >= 0, "it did not take the CRL");
          return completedFuture(known);
        });
  }

  /** Collects the device's revocations that the stored CRL lacks. */
  private CompletionStage<Boolean> list(CrlKnown known, int from) {
    if (from >= known.count() || (isStored(known) && known.count() == revoked.size())) {
      return completedFuture(true);
    }
    require(known.count() <= ENTRIES_MAX && missing.size() <= MISSING_MAX, "too many revocations");
    return parties
        .call(id -> new AskCrl(id, key.name(), from, CrlKnown.MAX_ENTRIES))
        .thenCompose(page -> {
          require(
              page.digest().equals(known.digest())
                  && page.count() == known.count()
                  && page.entries().size() == Math.min(CrlKnown.MAX_ENTRIES, known.count() - from),
              "its list changed meanwhile");
          page.entries().stream()
              .map(RevokedEntry::parse)
              .filter(revoked::lacks)
              .forEach(missing::add);
          return list(known, from + page.entries().size());
        });
  }

  /** A device that is ahead has entries that the database never saw, not ones that it dropped. */
  private List<BigInteger> mayHaveExpired(CrlKnown known, List<BigInteger> dropping) {
    List<BigInteger> serials = new ArrayList<>(dropping);
    if (!isAhead(known)) {
      missing.forEach(entry -> serials.add(entry.serial()));
    }
    return serials;
  }

  private CompletionStage<Boolean> prove(List<BigInteger> serials, int from) {
    if (from == serials.size()) {
      return completedFuture(true);
    }
    return parties
        .lookUp(database -> proofs(database, serials, from))
        .thenCompose(proofs ->
            proofs.certificates().isEmpty()
                ? prove(serials, proofs.next())
                : parties
                    .call(id -> new ShowExpired(id, key.name(), proofs.certificates()))
                    .thenCompose(known -> prove(serials, proofs.next())));
  }

  /** Looks up as many expired certificates as one message holds. */
  private Proofs proofs(CaDatabase database, List<BigInteger> serials, int from)
      throws IOException {
    List<Octets> certificates = new ArrayList<>();
    int end = Math.min(serials.size(), from + ShowExpired.MAX_CERTIFICATES);
    int next = from;
    for (int bytes = 0; next < end && bytes < ShowCrl.PIECE_BYTES; next++) {
      Optional<Octets> found =
          database
              .expired(key, serials.get(next))
              .filter(der -> der.length() <= ShowCrl.PIECE_BYTES);
      if (found.isPresent()) {
        certificates.add(found.get());
        expired.add(serials.get(next));
        bytes += found.get().length();
      }
    }
    return new Proofs(certificates, next);
  }

  private CrlExchange.Standing standing(CrlKnown known) {
    return new CrlExchange.Standing(
        numberOf(known),
        isAhead(known),
        missing.stream().filter(entry -> !expired.contains(entry.serial())).toList());
  }

  private static BigInteger numberOf(CrlKnown known) {
    require(known.number().length() <= NUMBER_CHARS_MAX, "its CRL number is too long");
    return new BigInteger(known.number());
  }

  private static void require(boolean holds, String otherwise) {
    if (!holds) {
      throw new IllegalStateException(otherwise);
    }
  }
}
