package io.countersign.coordinator;

import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.evidence.internal.change.Renewal;
import io.countersign.protocol.evidence.internal.quorum.Quorum;
import io.countersign.protocol.internal.record.ProposedRecord;
import io.countersign.protocol.thresholdrsa.Octets;
import java.time.Instant;
import java.util.Optional;
import java.util.function.Predicate;

/** The part of {@link Admission} that concerns the end dates of cards and certificates. */
final class ExpiryCheck {
  private static final String NEXT_STEP = ": run 'countersign ring renew --all', then ask again";

  private ExpiryCheck() {}

  /**
   * Rejects a request that needs a renewal first, and a configuration record that no device would
   * vote for.
   *
   * @throws EvidenceException {@code request:certificate-expired}, {@code request:cards-expired},
   *     or as {@link ProposedRecord#check}
   */
  static void check(SigningRequest request, Optional<Octets> content, Ring ring, Instant now) {
    if (!Renewal.admitsExpired(request)) {
      ring.key(request.key()).ifPresent(key -> requireCards(request, key, ring, now));
      ring.party(request.requester()).ifPresent(requester -> requireCertificate(requester, now));
    }
    ProposedRecord.check(request, content.orElse(null), ring, now, /* asIssued= */ true);
  }

  private static void requireCertificate(Ring.Party requester, Instant now) {
    Instant end = requester.tls().getNotAfter().toInstant();
    if (now.isAfter(end)) {
      throw new EvidenceException(
          "request:certificate-expired",
          "the certificate of " + requester.name() + " expired at " + end + NEXT_STEP);
    }
  }

  /**
   * Rejects only if expired cards are the cause. The request's view explains any other shortage.
   */
  private static void requireCards(
      SigningRequest request, Ring.KeySet key, Ring ring, Instant now) {
    if (!hasQuorums(request, key, ring, agent -> agent.notAfter() >= now.getEpochSecond())
        && hasQuorums(request, key, ring, agent -> true)) {
      throw new EvidenceException(
          "request:cards-expired",
          "too many cards have expired to approve anything for key " + key.name() + NEXT_STEP);
    }
  }

  private static boolean hasQuorums(
      SigningRequest request, Ring.KeySet key, Ring ring, Predicate<Ring.Agent> counts) {
    long devices =
        key.record().devices().stream()
            .filter(device -> !ring.revokes(device.name()))
            .map(device -> Quorum.of(ring, request, device.name()))
            .filter(quorum ->
                quorum.entitled().stream()
                        .filter(agent -> !ring.revokes(agent) && counts.test(agent))
                        .count()
                    >= quorum.need())
            .count();
    return devices >= key.record().threshold();
  }
}
