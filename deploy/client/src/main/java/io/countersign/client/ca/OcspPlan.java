package io.countersign.client.ca;

import io.countersign.client.internal.Prepared;
import io.countersign.protocol.thresholdrsa.Octets;
import java.math.BigInteger;
import java.security.cert.X509Certificate;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/** Signs an OCSP response for each certificate, with the status that the newest CRL gives it. */
record OcspPlan(
    CaRing ring,
    CaDatabase database,
    List<X509Certificate> certificates,
    Duration lifetime,
    Clock clock)
    implements Plan<List<OcspResponse>> {
  private static final String SERIAL = "serial";
  private static final String REVOKED = "revoked";

  /** Leaves out the certificates: a list of those that are due changes while people decide. */
  @Override
  public Map<String, String> subject() {
    return Map.of("the command", "ca ocsp", "the lifetime", lifetime.toString());
  }

  @Override
  public Optional<List<OcspResponse>> finished() {
    return certificates.isEmpty() ? Optional.of(List.of()) : Optional.empty();
  }

  @Override
  public List<Prepared> prepare(Consumer<String> notes) throws InterruptedException {
    Issuer issuer = database.issuer();
    Optional<RevocationList> crl = database.newestCrl();
    Instant now = clock.instant();
    Instant thisUpdate = Certificates.backdated(now);
    List<Prepared> items = new ArrayList<>();
    Set<BigInteger> seen = new HashSet<>();
    for (X509Certificate certificate : certificates) {
      BigInteger serial = certificate.getSerialNumber();
      // The CRL may have dropped its entry, and the response would then say "good".
      if (certificate.getNotAfter().toInstant().isBefore(now)) {
        throw new IllegalArgumentException(
            "'%s' has expired, so the CA gives no status for it"
                .formatted(Issuer.subject(certificate)));
      }
      Optional<Revocation> entry = crl.flatMap(list -> list.find(serial));
      if (seen.add(serial)) {
        items.add(
            Plan.item(
                database.key(),
                "OCSP response for " + serial.toString(16),
                "ocsp",
                OcspResponses.toBeSigned(
                    issuer, serial, entry, thisUpdate, thisUpdate.plus(lifetime)),
                Map.of(SERIAL, serial.toString(16), REVOKED, "" + entry.isPresent())));
      }
    }
    new StatusCheck(ring, database)
        .requireNotBehind(
            Optional.empty(),
            serial -> seen.contains(serial) && crl.flatMap(list -> list.find(serial)).isEmpty());
    StatusCheck.warnIfExpired(issuer, now, notes);
    return items;
  }

  @Override
  public Optional<String> outdated(List<Prepared> items, boolean signed)
      throws InterruptedException {
    Issuer issuer = database.issuer();
    Optional<RevocationList> crl = database.newestCrl();
    for (Prepared item : items) {
      BigInteger serial = serial(item);
      Optional<Revocation> entry = crl.flatMap(list -> list.find(serial));
      if (!OcspResponses.isCurrent(issuer, item.content(), serial, entry, clock.instant())) {
        return Optional.of(
            "the response for " + serial.toString(16) + " has expired, or its status has changed");
      }
    }
    return Optional.empty();
  }

  @Override
  public List<OcspResponse> finish(
      List<Prepared> items, List<byte[]> signatures, Consumer<String> notes)
      throws InterruptedException {
    Optional<String> outdated = outdated(items, true);
    if (outdated.isPresent()) {
      throw new IllegalArgumentException(outdated.get() + " while it was being signed: ask again");
    }
    List<OcspResponse> responses = new ArrayList<>();
    for (int i = 0; i < items.size(); i++) {
      Prepared item = items.get(i);
      byte[] encoded = OcspResponses.signed(item.content(), signatures.get(i));
      responses.add(
          new OcspResponse(
              serial(item), Boolean.parseBoolean(item.state(REVOKED)), Octets.of(encoded)));
    }
    return responses;
  }

  private static BigInteger serial(Prepared item) {
    return new BigInteger(item.state(SERIAL), 16);
  }
}
