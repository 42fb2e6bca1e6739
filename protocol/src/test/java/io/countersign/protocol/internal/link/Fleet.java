package io.countersign.protocol.internal.link;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.math.BigInteger;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.PublicKey;
import java.security.SecureRandom;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Date;
import java.util.List;
import java.util.function.UnaryOperator;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.cert.jcajce.JcaX509CertificateConverter;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;
import org.jspecify.annotations.Nullable;

/** A manufacturer, its terminals, and services with seeded keys. */
final class Fleet {
  static final Instant NOW = Instant.parse("2030-01-01T00:00:00Z");
  static final String PRODUCT = "router";
  static final byte[] DELIVERY = "the package key".getBytes(UTF_8);

  private static final SecureRandom KEYS = seeded(1);
  static final LinkKey SERVICE = key(rsa(2048));
  static final LinkKey OTHER_RSA = key(rsa(2048));
  static final KeyPair MAKER_KEY = ec();
  static final X509Certificate MAKER = certificate("CN=Maker", MAKER_KEY.getPublic(), true);
  static final SuiteTerminal.Identity ALICE = identity("A-1", key(ec()));
  static final SuiteTerminal.Identity MALLORY = identity("M-1", key(ec()));

  final SecureRandom random = seeded(2);
  final List<Session> delivered = new ArrayList<>();

  static SecureRandom seeded(long seed) {
    try {
      SecureRandom random = SecureRandom.getInstance("SHA1PRNG");
      random.setSeed(seed);
      return random;
    } catch (GeneralSecurityException e) {
      throw new AssertionError(e);
    }
  }

  static KeyPair ec() {
    return Primitives.ephemeral(KEYS);
  }

  static KeyPair rsa(int bits) {
    try {
      KeyPairGenerator generator = KeyPairGenerator.getInstance("RSA");
      generator.initialize(bits, KEYS);
      return generator.generateKeyPair();
    } catch (GeneralSecurityException e) {
      throw new AssertionError(e);
    }
  }

  static LinkKey key(KeyPair pair) {
    return LinkKey.of(pair.getPublic(), pair.getPrivate());
  }

  static SuiteTerminal.Identity identity(String serial, LinkKey key) {
    return new SuiteTerminal.Identity(
        key, List.of(certificate("CN=Router,SERIALNUMBER=" + serial, key.publicKey(), false)));
  }

  static X509Certificate certificate(String subject, PublicKey key, boolean authority) {
    return certificate("CN=Maker", MAKER_KEY, subject, key, authority);
  }

  /** Issues a certificate from a day before {@link #NOW}: for two days, or ten to an authority. */
  static X509Certificate certificate(
      String issuer, KeyPair signer, String subject, PublicKey key, boolean authority) {
    Instant from = NOW.minus(Duration.ofDays(1));
    try {
      return new JcaX509CertificateConverter()
          .getCertificate(
              new JcaX509v3CertificateBuilder(
                      new X500Name(issuer),
                      BigInteger.ONE,
                      Date.from(from),
                      Date.from(from.plus(Duration.ofDays(authority ? 10 : 2))),
                      new X500Name(subject),
                      key)
                  .addExtension(Extension.basicConstraints, true, new BasicConstraints(authority))
                  .build(
                      new JcaContentSignerBuilder("SHA256withECDSA").build(signer.getPrivate())));
    } catch (Exception e) {
      throw new AssertionError(e);
    }
  }

  static void assertRefused(String check, ThrowingCallable call) {
    assertThatThrownBy(call)
        .isInstanceOfSatisfying(LinkException.class, e -> assertThat(e.check()).isEqualTo(check));
  }

  SuiteServer server(LinkKey key) {
    return new SuiteServer(key, key, new ReplayCache(400), random);
  }

  SuiteTerminal terminal(LinkKey pinned, SuiteTerminal.@Nullable Identity identity) {
    return new SuiteTerminal(pinned.publicKey(), pinned.publicKey(), identity, random);
  }

  byte[] answer(SuiteServer server, Suite suite, byte[] message, Instant now) {
    return server.answer(
        suite,
        PRODUCT,
        List.of(MAKER),
        message,
        now,
        session -> {
          delivered.add(session);
          return DELIVERY;
        });
  }

  /** Runs an exchange through a relay, which maps each request to its reply. */
  static Step.Done run(SuiteTerminal terminal, Suite suite, UnaryOperator<byte[]> relay) {
    Step step = terminal.start(suite, PRODUCT, NOW);
    for (int round = 0; round < 2 && step instanceof Step.Send send; round++) {
      step = send.receive(relay.apply(send.message()), NOW);
    }
    return (Step.Done) step;
  }
}
