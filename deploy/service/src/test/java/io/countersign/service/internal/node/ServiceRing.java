package io.countersign.service.internal.node;

import io.countersign.protocol.engine.AgreementKey;
import io.countersign.protocol.engine.IdentitySigner;
import io.countersign.protocol.engine.P256KeyPair;
import io.countersign.protocol.engine.P256Keys;
import io.countersign.protocol.evidence.AccessPolicy;
import io.countersign.protocol.evidence.Purposes;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingChange;
import io.countersign.protocol.evidence.RingRecord;
import io.countersign.protocol.evidence.Role;
import io.countersign.protocol.evidence.Services;
import io.countersign.protocol.testing.FurtherKey;
import io.countersign.protocol.testing.TestPeople;
import io.countersign.protocol.testing.TestRing;
import io.countersign.protocol.thresholdrsa.InsecureTestPrimes;
import io.countersign.protocol.thresholdrsa.Octets;
import java.nio.charset.StandardCharsets;
import java.security.cert.CertificateEncodingException;
import java.util.List;

/** A ring with an unwrap key, to which a test adds services of one domain. */
final class ServiceRing {
  static final TestRing MADE = TestRing.of(2, 3);
  static final Services.Domain DOMAIN = new Services.Domain("trial", true, "unwrap", "", 0);
  private static final Ring START = start();

  final Ring ring = START.snapshot();

  private static Ring start() {
    Ring ring = MADE.freshRing();
    List<String> devices = List.copyOf(ring.record().cards().keySet());
    new TestPeople(MADE)
        .take(
            ring,
            FurtherKey.of(ring, DOMAIN.unwrapKey(), Purposes.UNWRAP, InsecureTestPrimes.fourth())
                .addedTo(MADE, ring, devices, MADE.identity(TestRing.REQUESTER)));
    return ring;
  }

  static Services.Domain naming(String policy, long serial) {
    return DOMAIN.withPolicy(bytes(policy).sha256().hex(), serial);
  }

  static Octets bytes(String text) {
    return Octets.of(text.getBytes(StandardCharsets.UTF_8));
  }

  void take(RingChange change) {
    new TestPeople(MADE).take(ring, change);
  }

  IdentitySigner enrol(String name) throws CertificateEncodingException {
    try (P256KeyPair pair = P256Keys.generate();
        AgreementKey agreement = AgreementKey.fresh()) {
      var party =
          new RingRecord.PartyEntry(
              name,
              Role.SERVICE.label(),
              name + ".example:1",
              Octets.of(pair.spki()).hex(),
              Octets.of(agreement.spki()).hex(),
              Octets.of(TestRing.freshCertificate(name).getEncoded()).hex(),
              "",
              false);
      take(
          RingChange.of(ring)
              .put(party)
              .policy(p ->
                  p.with(new AccessPolicy.Requester(name, "", List.of(DOMAIN.unwrapKey())))
                      .services(s -> s.with(DOMAIN).with(new Services.Node(name, DOMAIN.name())))));
      return IdentitySigner.fromPem(pair.pkcs8Pem());
    }
  }
}
