package io.countersign.deploy.simulate;

import io.countersign.protocol.evidence.RecordKeys;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingChange;
import io.countersign.protocol.evidence.RingRecord;
import io.countersign.protocol.evidence.Role;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.security.cert.CertificateEncodingException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Date;
import java.util.HexFormat;
import org.bouncycastle.asn1.x509.AlgorithmIdentifier;
import org.bouncycastle.cert.X509CertificateHolder;
import org.bouncycastle.cert.X509v3CertificateBuilder;
import org.bouncycastle.cert.jcajce.JcaX509CertificateHolder;
import org.bouncycastle.operator.ContentSigner;

/**
 * Builds the configuration record that extends all cards and certificates of the simulated ring.
 */
final class RenewalRecord {
  private static final Duration VALIDITY = Duration.ofDays(825);

  private RenewalRecord() {}

  static RingRecord of(FixtureRing known, Instant now) {
    Ring ring = known.ring();
    Instant until = now.plus(VALIDITY);
    RingChange change = RingChange.of(ring);
    for (String device : known.names(Role.DEVICE)) {
      ring.agentsOf(device).forEach(agent -> change.extend(agent.name(), until));
    }
    ring.parties().forEach(party -> change.renew(party.name(), extended(party, until), true));
    return change.record(now);
  }

  /**
   * Extends a certificate but keeps its old signature. A new one would differ in each run, and the
   * simulator has no TLS to check it.
   */
  @SuppressWarnings("JavaUtilDate") // BouncyCastle's builder requires Date.
  private static X509Certificate extended(Ring.Party party, Instant until) {
    try {
      X509CertificateHolder old = new JcaX509CertificateHolder(party.tls());
      byte[] der =
          new X509v3CertificateBuilder(
                  old.getIssuer(),
                  old.getSerialNumber(),
                  old.getNotBefore(),
                  Date.from(until),
                  old.getSubject(),
                  old.getSubjectPublicKeyInfo())
              .build(new OldSignature(old))
              .getEncoded();
      return RecordKeys.certificate(party.name(), HexFormat.of().formatHex(der));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (CertificateEncodingException e) {
      throw new IllegalStateException("a pinned certificate has no encoding", e);
    }
  }

  private record OldSignature(X509CertificateHolder old) implements ContentSigner {
    @Override
    public AlgorithmIdentifier getAlgorithmIdentifier() {
      return old.getSignatureAlgorithm();
    }

    @Override
    public OutputStream getOutputStream() {
      return OutputStream.nullOutputStream();
    }

    @Override
    public byte[] getSignature() {
      return old.getSignature();
    }
  }
}
