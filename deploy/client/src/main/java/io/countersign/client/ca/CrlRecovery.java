package io.countersign.client.ca;

import io.countersign.client.ClientException;
import io.countersign.client.ca.internal.DeviceCrls;
import io.countersign.protocol.internal.x509.RevokedEntry;
import java.math.BigInteger;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * What the next CRL needs for the devices to sign it.
 *
 * @param revocations those that only devices know
 */
record CrlRecovery(BigInteger number, Map<BigInteger, Revocation> revocations) {
  /** A faulty device must not use up the numbers, which have at most 159 bits. */
  private static final BigInteger LEAP_MAX = BigInteger.ONE.shiftLeft(64);

  private static final int ENTRIES_SHOWN = 20;
  private static final int UNAVAILABLE = 503;

  /**
   * @param previous the CRL that the next one follows
   * @param added the entries that it gains anyway
   * @throws ClientException if no device has answered
   */
  static CrlRecovery of(
      DeviceCrls known,
      Optional<RevocationList> previous,
      Map<BigInteger, Revocation> added,
      Consumer<String> notes) {
    if (known.devices().isEmpty()) {
      throw new ClientException(
          "unreachable", UNAVAILABLE, "no device has said which CRLs it knows: start the devices");
    }
    if (!known.silent().isEmpty()) {
      notes.accept(
          "warning: no answer from %s. When they are back, run 'countersign doctor'"
              .formatted(String.join(", ", known.silent())));
    }
    notes.accept(known.finding().orElse("the devices know no more than the CA database"));
    Map<BigInteger, Revocation> revocations = new LinkedHashMap<>();
    for (RevokedEntry entry : known.missing()) {
      RevocationReason reason = RevocationReason.of(entry.reason());
      Optional<Revocation> kept =
          Optional.ofNullable(added.get(entry.serial()))
              .or(() -> previous.flatMap(crl -> crl.find(entry.serial())));
      if (kept.isEmpty() || reason.replaces(kept.get().reason())) {
        revocations.put(
            entry.serial(),
            new Revocation(entry.serial(), Instant.ofEpochSecond(entry.time()), reason));
      }
    }
    describe(revocations, notes);
    return new CrlRecovery(number(known, RevocationList.numberAfter(previous)), revocations);
  }

  private static BigInteger number(DeviceCrls known, BigInteger least) {
    BigInteger number = least;
    for (DeviceCrls.Device device : known.devices()) {
      if (device.number().subtract(least).compareTo(LEAP_MAX) > 0) {
        throw new IllegalArgumentException(
            "%s claims CRL number %s, far above the last one: stop that device, or name a published CRL of that number as the output"
                .formatted(device.name(), device.number()));
      }
      number = number.max(device.number().add(BigInteger.ONE));
    }
    return number;
  }

  private static void describe(Map<BigInteger, Revocation> revocations, Consumer<String> notes) {
    revocations.values().stream()
        .limit(ENTRIES_SHOWN)
        .forEach(entry ->
            notes.accept(
                "entered again: serial %s, %s, %s"
                    .formatted(entry.serial().toString(16), entry.reason().label(), entry.time())));
    if (revocations.size() > ENTRIES_SHOWN) {
      notes.accept("entered again: " + (revocations.size() - ENTRIES_SHOWN) + " more");
    }
  }
}
