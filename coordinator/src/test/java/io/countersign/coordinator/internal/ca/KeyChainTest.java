package io.countersign.coordinator.internal.ca;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.countersign.coordinator.Rings;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.internal.chain.KeyChain;
import io.countersign.protocol.testing.TestRing;
import io.countersign.protocol.thresholdrsa.Octets;
import java.math.BigInteger;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.Provider;
import java.security.PublicKey;
import java.security.spec.ECGenParameterSpec;
import java.time.Instant;
import java.util.Date;
import java.util.List;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralSubtree;
import org.bouncycastle.asn1.x509.NameConstraints;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.jce.provider.BouncyCastleProvider;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;
import org.junit.jupiter.api.Test;

class KeyChainTest {
  private static final Ring.KeySet KEY = Rings.SMALL.ring().key(TestRing.MAIN).orElseThrow();
  private static final Instant END = Instant.parse("2040-01-01T00:00:00Z");
  private static final Provider PROVIDER = new BouncyCastleProvider();

  @Test
  void aParentMayUseEmptyConstraintsAndACurveThatTheJdkLacks() throws Exception {
    KeyPairGenerator generator = KeyPairGenerator.getInstance("EC", PROVIDER);
    generator.initialize(new ECGenParameterSpec("brainpoolP256r1"));
    KeyPair parent = generator.generateKeyPair();
    KeyPair namesake = generator.generateKeyPair();
    Octets own = certificate("CN=Issuing", KEY.publicKey(), parent);
    KeyChain chain = new KeyChain(List.of(own, certificate("CN=Root", parent.getPublic(), parent)));
    KeyChain forged =
        new KeyChain(List.of(own, certificate("CN=Root", namesake.getPublic(), namesake)));

    chain.requireOf(KEY);

    assertThat(chain.notAfter()).isEqualTo(END.getEpochSecond());
    assertThatThrownBy(() -> forged.requireOf(KEY)).hasMessageContaining("is not issued by");
  }

  private static Octets certificate(String subject, PublicKey key, KeyPair issuer)
      throws Exception {
    GeneralSubtree[] anyMail = {new GeneralSubtree(new GeneralName(GeneralName.rfc822Name, ""))};
    return Octets.of(
        new JcaX509v3CertificateBuilder(
                new X500Name("CN=Root"),
                BigInteger.ONE,
                Date.from(Instant.EPOCH),
                Date.from(END),
                new X500Name(subject),
                key)
            .addExtension(Extension.nameConstraints, true, new NameConstraints(anyMail, null))
            .build(
                new JcaContentSignerBuilder("SHA256withECDSA")
                    .setProvider(PROVIDER)
                    .build(issuer.getPrivate()))
            .getEncoded());
  }
}
