package io.countersign.service.internal.keys;

import static org.assertj.core.api.Assertions.assertThat;

import com.nimbusds.jose.EncryptionMethod;
import com.nimbusds.jose.JWEAlgorithm;
import com.nimbusds.jose.JWEHeader;
import com.nimbusds.jose.JWEObject;
import com.nimbusds.jose.Payload;
import com.nimbusds.jose.crypto.ECDHDecrypter;
import com.nimbusds.jose.crypto.ECDHEncrypter;
import com.nimbusds.jose.jwk.ECKey;
import com.nimbusds.jose.jwk.JWK;
import com.nimbusds.jose.jwk.OctetSequenceKey;
import io.countersign.service.internal.storage.MemoryStorage;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.interfaces.ECPrivateKey;
import java.security.interfaces.ECPublicKey;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class TransferIT {
  private static final KeyPair RECIPIENT = recipient();
  private static final Label LABEL = TestKeys.label("a", KeyType.AES_256);

  private final Probes.Time time = new Probes.Time();
  private final KeyServer server =
      TestKeys.open(new MemoryStorage(), time, TestKeys.SETTINGS.openEngines());

  private static KeyPair recipient() {
    try {
      KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
      generator.initialize(256);
      return generator.generateKeyPair();
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException(e);
    }
  }

  private ExportGrant grant(String domain, String label, int version) {
    return new ExportGrant(
        domain, label, version, RECIPIENT.getPublic(), time.instant().plusSeconds(60));
  }

  private static String wrap(String jwk, KeyServer target) throws Exception {
    JWEObject jwe =
        new JWEObject(
            new JWEHeader(JWEAlgorithm.ECDH_ES_A256KW, EncryptionMethod.A256GCM), new Payload(jwk));
    jwe.encrypt(new ECDHEncrypter(ECKey.parse(target.importKey())));
    return jwe.serialize();
  }

  @ParameterizedTest
  @EnumSource(names = {"AES_256", "HMAC_512", "EC_P256", "RSA_2048"})
  void anExportedKeyImportsAsTheSameKey(KeyType type) throws Exception {
    Label label = TestKeys.label("a", type);
    KeyHandle key = server.current(label, "");
    JWEObject jwe = JWEObject.parse(server.export(label, grant("test", "a", 1), "officer"));
    jwe.decrypt(new ECDHDecrypter((ECPrivateKey) RECIPIENT.getPrivate()));
    String jwk = jwe.getPayload().toString();
    assertThat(JWK.parse(jwk).getKeyID()).isEqualTo(key.uid());

    KeyServer other = TestKeys.open();
    String wrapped = wrap(jwk, other);
    other.rotate(BaseKey.IMPORT.label(), "officer");
    assertThat(other.put(label, "\uFEFF" + wrapped + " \r\n", "officer").imported()).isTrue();
    assertThat(Probes.encoded(other.current(label, ""))).isEqualTo(Probes.encoded(key));
    assertThat(other.current(label, "").publicKey()).isEqualTo(key.publicKey());
  }

  private static void assertRefused(String text, Runnable action) {
    Probes.assertFails(KeyException.Kind.REFUSED, text, action);
  }

  @Test
  void exportsOnlyWhatTheGrantAndThePolicyAllow() {
    server.current(LABEL, "");
    assertRefused("another domain", () -> server.export(LABEL, grant("live", "a", 1), ""));
    assertRefused("or label", () -> server.export(LABEL, grant("test", "b", 1), ""));
    assertRefused("no version 2", () -> server.export(LABEL, grant("test", "a", 2), ""));
    assertRefused(
        "not exportable",
        () -> server.export(BaseKey.TOKEN.label(), grant("test", "base/token", 1), ""));
    ExportGrant grant = grant("test", "a", 1);
    time.pass(Duration.ofSeconds(60));
    assertRefused("ended", () -> server.export(LABEL, grant, ""));
  }

  @Test
  void refusesABadImport() throws Exception {
    String good = new OctetSequenceKey.Builder(new byte[32]).build().toJSONString();
    String wrapped = wrap(good, server);
    assertRefused("not importable", () -> server.put(BaseKey.TOKEN.label(), wrapped, ""));
    assertRefused("compact", () -> server.put(LABEL, good, ""));
    assertRefused("at most", () -> server.put(LABEL, "a".repeat(Transfer.MAX_IMPORT + 1), ""));
    String foreign = wrap(good, TestKeys.open());
    assertRefused("another recipient", () -> server.put(LABEL, foreign, ""));
    assertRefused("AES_128", () -> server.put(TestKeys.label("a", KeyType.AES_128), wrapped, ""));

    ECKey.Builder pair = Transfer.ecKey((ECPublicKey) RECIPIENT.getPublic(), "x");
    for (String jwk :
        List.of(
            "null",
            pair.build().toJSONString(),
            pair.privateKey(recipient().getPrivate()).build().toJSONString())) {
      String bad = wrap(jwk, server);
      assertRefused(
          "complete JWK", () -> server.put(TestKeys.label("a", KeyType.EC_P256), bad, ""));
    }
    assertThat(server.search(key -> key.label().equals("a"))).isEmpty();
  }
}
