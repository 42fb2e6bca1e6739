package io.countersign.protocol.internal.link;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.security.KeyPair;
import java.security.PublicKey;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;

class TerminalCertificateTest {
  private static final List<X509Certificate> MAKERS = List.of(Fleet.MAKER);
  private static final PublicKey KEY = Fleet.ALICE.key().publicKey();

  private static void assertRefused(List<X509Certificate> chain, Instant now, String reason) {
    assertThatThrownBy(() -> TerminalCertificate.verify(chain, MAKERS, now))
        .isInstanceOf(LinkException.class)
        .hasMessageContaining(reason);
  }

  @Test
  void acceptsAPathThroughAFactoryOnlyIfThatIsAnAuthority() {
    KeyPair factory = Fleet.ec();
    X509Certificate own = Fleet.certificate("CN=Factory", factory, "SERIALNUMBER=7", KEY, false);
    X509Certificate issuer = Fleet.certificate("CN=Factory", factory.getPublic(), true);
    for (var chain : List.of(List.of(own, issuer), List.of(own, issuer, Fleet.MAKER))) {
      assertThat(TerminalCertificate.verify(chain, MAKERS, Fleet.NOW).serial()).isEqualTo("7");
    }
    X509Certificate terminal = Fleet.certificate("CN=Factory", factory.getPublic(), false);
    assertRefused(List.of(own, terminal), Fleet.NOW, "not issued by a manufacturer");
    assertRefused(List.of(own, Fleet.MAKER), Fleet.NOW, "not issued by a manufacturer");
  }

  @Test
  void namesTheCauseOfARefusal() {
    assertRefused(List.of(), Fleet.NOW, "1 to 4");
    assertRefused(MAKERS, Fleet.NOW, "certificate authority");
    assertRefused(Fleet.ALICE.chain(), Fleet.NOW.plus(Duration.ofDays(2)), "valid only from");
    assertRefused(Fleet.ALICE.chain(), Fleet.NOW.minus(Duration.ofDays(2)), "valid only from");
    for (String subject : List.of("CN=Router", "SERIALNUMBER=1,SERIALNUMBER=2")) {
      assertRefused(List.of(Fleet.certificate(subject, KEY, false)), Fleet.NOW, "one serialNumber");
    }
    assertRefused(Fleet.identity("1", Fleet.key(Fleet.rsa(1024))).chain(), Fleet.NOW, "2048");
    Fleet.assertRefused(
        "link:certificate",
        () -> TerminalCertificate.verify(Fleet.ALICE.chain(), List.of(), Fleet.NOW));
  }
}
