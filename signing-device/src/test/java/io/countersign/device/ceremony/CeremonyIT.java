package io.countersign.device.ceremony;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import io.countersign.device.ShareVault;
import io.countersign.protocol.ceremony.Outcome;
import io.countersign.protocol.ceremony.TranscriptCheck;
import io.countersign.protocol.engine.Engines;
import io.countersign.protocol.engine.Passphrase;
import io.countersign.protocol.evidence.Ring;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.CertPathValidator;
import java.security.cert.CertificateFactory;
import java.security.cert.PKIXParameters;
import java.security.cert.TrustAnchor;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Date;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests an honest ceremony, from the first hello to a ring whose devices hold their shares. */
class CeremonyIT {
  @TempDir Path folder;

  @Test
  void makesARingWhoseDevicesCanSign() throws IOException {
    Simulation run = new Simulation(Fixture.plan(List.of("parallel", "serial")), folder, 1).run();

    assertThat(run.stopped()).isEmpty();
    assertThat(run.finished()).as(run.waitingFor()).isTrue();
    Outcome outcome = run.seat("amber").installed().orElseThrow();
    assertThat(run.seats.values()).allMatch(seat -> seat.installed().orElseThrow().equals(outcome));
    Ring ring = Ring.pinned(outcome.record(), outcome.pin());
    for (String device : Fixture.DEVICES) {
      SeatWorker.Places places = run.seat(device).places();
      try (Passphrase passphrase = Passphrase.read(places.passphrase());
          ShareVault vault =
              ShareVault.open(places.shares(), ring, device, passphrase, Engines.best())) {
        assertThat(vault.problems()).isEmpty();
        assertThat(vault.ready()).containsExactlyInAnyOrder("swa/add", "main/add", "main/mult");
      }
      assertThat(places.secrets()).doesNotExist();
    }
    checkCertificates(outcome);
    TranscriptCheck.Report report = TranscriptCheck.check(run.plan, run.lines);
    assertThat(report.outcome()).contains(outcome);
    assertThat(report.proven()).hasSize(9);
  }

  /** This way no other owner's device ever sees the whole key. */
  @Test
  void aKeyIsDealtByTheDeviceThatItsOwnerChose() {
    Simulation run = new Simulation(Fixture.withTwoLeads(), folder, 2).run();

    assertThat(run.finished()).as(run.waitingFor()).isTrue();
    assertThat(TranscriptCheck.check(run.plan, run.lines).proven())
        .anyMatch(sentence -> sentence.startsWith("amber dealt swa (2-of-3, RSA-2048);"))
        .anyMatch(sentence -> sentence.startsWith("birch dealt main (2-of-3, RSA-2048);"));
  }

  /** Checks that a standard X.509 verifier accepts the certificates under the admin key's. */
  private static void checkCertificates(Outcome outcome) {
    assertThat(outcome.certificates()).hasSize(1 + 3 + 6);
    X509Certificate swa = certificate(outcome, "swa");
    for (String name : outcome.certificates().keySet()) {
      X509Certificate certificate = certificate(outcome, name);
      assertThatCode(() -> validate(certificate, swa)).as(name).doesNotThrowAnyException();
      assertThat(certificate.getBasicConstraints() >= 0).isEqualTo(name.equals("swa"));
    }
    assertThat(certificate(outcome, "amber").getPublicKey().getEncoded())
        .isEqualTo(Fixture.keys("amber").identity().publicKey().spki());
  }

  private static X509Certificate certificate(Outcome outcome, String name) {
    try {
      return (X509Certificate)
          CertificateFactory.getInstance("X.509")
              .generateCertificate(
                  new ByteArrayInputStream(outcome.certificates().get(name).toByteArray()));
    } catch (GeneralSecurityException e) {
      throw new AssertionError(e);
    }
  }

  private static void validate(X509Certificate certificate, X509Certificate swa)
      throws GeneralSecurityException {
    PKIXParameters parameters = new PKIXParameters(Set.of(new TrustAnchor(swa, null)));
    parameters.setRevocationEnabled(false);
    parameters.setDate(Date.from(Instant.ofEpochSecond(Fixture.ISSUED + 1)));
    CertPathValidator.getInstance("PKIX")
        .validate(
            CertificateFactory.getInstance("X.509").generateCertPath(List.of(certificate)),
            parameters);
  }
}
