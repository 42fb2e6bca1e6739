package io.countersign.protocol.testing;

import io.countersign.protocol.engine.AgreementKey;
import io.countersign.protocol.engine.IdentitySigner;
import io.countersign.protocol.engine.P256KeyPair;
import io.countersign.protocol.engine.P256Keys;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingChange;
import io.countersign.protocol.evidence.RingRecord;
import io.countersign.protocol.evidence.Role;
import java.security.cert.CertificateEncodingException;
import java.util.HexFormat;

/** A party with fresh keys, for records that add or replace one. */
public record TestParty(String name, IdentitySigner identity, AgreementKey agreement) {
  /** Generates the keys and applies the record that lists them. */
  public static TestParty put(TestRing made, Ring ring, String name, Role role, String address)
      throws CertificateEncodingException {
    try (P256KeyPair pair = P256Keys.generate()) {
      TestParty party =
          new TestParty(name, IdentitySigner.fromPem(pair.pkcs8Pem()), AgreementKey.fresh());
      HexFormat hex = HexFormat.of();
      new TestPeople(made)
          .take(
              ring,
              RingChange.of(ring)
                  .put(
                      new RingRecord.PartyEntry(
                          name,
                          role.label(),
                          address,
                          hex.formatHex(pair.spki()),
                          hex.formatHex(party.agreement().spki()),
                          hex.formatHex(TestRing.freshCertificate(name).getEncoded()),
                          "",
                          false)));
      return party;
    }
  }

  public String serial() {
    return identity.publicKey().serial();
  }
}
