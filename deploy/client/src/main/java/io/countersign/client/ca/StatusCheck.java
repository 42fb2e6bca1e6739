package io.countersign.client.ca;

import io.countersign.client.ClientException;
import io.countersign.client.ca.internal.DeviceCrls;
import io.countersign.protocol.internal.policy.RevocationRule;
import java.math.BigInteger;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Predicate;

/** Finds out, before people are asked, whether a CRL or OCSP response would be signed in vain. */
record StatusCheck(CaRing ring, CaDatabase database) {
  private static final int REFUSED = 422;

  /** Devices know a CRL a moment before the database does. */
  private static final long SETTLING_MILLIS = 1500;

  /** Only warns, because a renewal of the CA makes the result usable. */
  static void warnIfExpired(Issuer issuer, Instant now, Consumer<String> notes) {
    if (issuer.notAfter().isBefore(now)) {
      notes.accept(
          "warning: the CA's chain expired at %s, so verifiers reject this until it is renewed"
              .formatted(issuer.notAfter()));
    }
  }

  /**
   * Refuses what most devices say that they would refuse. Their answers are not signed, so no
   * single one may stop a revocation.
   *
   * @param number that of the CRL; empty for OCSP responses
   * @param undoes true for a serial number that would not be shown as revoked
   * @throws ClientException {@code ca:behind}
   */
  void requireNotBehind(Optional<BigInteger> number, Predicate<BigInteger> undoes)
      throws InterruptedException {
    if (!ring.hasPeople() || problem(number, undoes).isEmpty()) {
      return;
    }
    TimeUnit.MILLISECONDS.sleep(SETTLING_MILLIS);
    Optional<String> problem = problem(number, undoes);
    if (problem.isPresent()) {
      throw new ClientException("refused", REFUSED, RevocationRule.CHECK + ": " + problem.get());
    }
  }

  private Optional<String> problem(Optional<BigInteger> number, Predicate<BigInteger> undoes)
      throws InterruptedException {
    DeviceCrls known;
    try {
      known = database.atDevices();
    } catch (ClientException unanswered) {
      // The devices still check when they sign.
      return Optional.empty();
    }
    boolean loses = known.missing().stream().anyMatch(entry -> undoes.test(entry.serial()));
    long refusing =
        known.devices().stream()
            .filter(device ->
                (loses && device.missing() > 0)
                    || (device.ahead()
                        && number.filter(n -> n.compareTo(device.number()) <= 0).isPresent()))
            .count();
    return refusing > 1 && 2 * refusing > known.devices().size() + known.silent().size()
        ? known.problem(database.key().name())
        : Optional.empty();
  }
}
