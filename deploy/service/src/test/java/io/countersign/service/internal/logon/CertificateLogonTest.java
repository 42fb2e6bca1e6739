package io.countersign.service.internal.logon;

import static io.countersign.service.internal.logon.Fixtures.NOW;
import static io.countersign.service.internal.logon.Fixtures.PEER;
import static io.countersign.service.internal.logon.Fixtures.assertFails;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.countersign.deploy.config.ConfigException;
import io.countersign.service.internal.policy.Caller;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Set;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CertificateLogonTest {
  private static final KeyPurposeId CLIENT = KeyPurposeId.id_kp_clientAuth;

  @Test
  void onlyACurrentClientCertificateOfTheCaWithOneNameCounts(@TempDir Path folder)
      throws Exception {
    TestCa ca = new TestCa();
    X509Certificate good = ca.issue("OU=Senders,CN=billing", CLIENT, TestCa.FOREVER);
    X509Certificate revoked = ca.issue("CN=billing", CLIENT, TestCa.FOREVER);
    Fixtures.write(folder.resolve("ca.pem"), ca.pem());
    Fixtures.write(folder.resolve("crl.pem"), ca.crl(revoked));
    Authenticator cert =
        Fixtures.authenticator(folder, "cert { ca-file = ca.pem, crl-file = crl.pem }");

    assertThat(cert.byCertificate(Fixtures.peer(1, good)))
        .isEqualTo(new Caller("cert:billing", Set.of("cert:senders"), 1));
    for (X509Certificate bad :
        List.of(
            revoked,
            new TestCa().issue("CN=billing", CLIENT, TestCa.FOREVER),
            ca.issue("CN=billing", CLIENT, NOW.minusSeconds(1)),
            ca.issue("CN=billing", KeyPurposeId.id_kp_serverAuth, TestCa.FOREVER),
            ca.issue("CN=billing,CN=archive", CLIENT, TestCa.FOREVER),
            ca.issue("CN=ring:release", CLIENT, TestCa.FOREVER))) {
      assertFails("logon-failed", () -> cert.byCertificate(Fixtures.peer(1, bad, good)));
    }
    assertFails("logon-failed", () -> cert.byCertificate(PEER));

    // Only a certificate of the CA makes the service read the CRL.
    Fixtures.write(folder.resolve("crl.pem"), "damaged");
    X509Certificate foreign = new TestCa().issue("CN=billing", CLIENT, TestCa.FOREVER);
    assertFails("logon-failed", () -> cert.byCertificate(Fixtures.peer(1, foreign)));
    assertFails("logon-unavailable", () -> cert.byCertificate(Fixtures.peer(1, good)));
  }

  @Test
  void revocationGoesUncheckedOnlyIfTheSettingsSaySo(@TempDir Path folder) throws Exception {
    TestCa ca = new TestCa();
    Fixtures.write(folder.resolve("ca.pem"), ca.pem());

    assertThatThrownBy(() -> Fixtures.authenticator(folder, "cert { ca-file = ca.pem }"))
        .isInstanceOf(ConfigException.class)
        .hasMessageContaining("crl-file = none");
    assertThat(
            Fixtures.authenticator(folder, "cert { ca-file = ca.pem, crl-file = none }")
                .byCertificate(Fixtures.peer(1, ca.issue("CN=billing", CLIENT, TestCa.FOREVER)))
                .name())
        .isEqualTo("cert:billing");
  }
}
