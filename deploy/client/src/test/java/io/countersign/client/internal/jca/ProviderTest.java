package io.countersign.client.internal.jca;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.countersign.client.internal.LocalSigner;
import io.countersign.client.internal.tool.RecordingSigner;
import io.countersign.client.internal.tool.ToolSettings;
import io.countersign.jca.CountersignProvider;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.wire.Wire;
import java.io.IOException;
import java.nio.file.Path;
import java.security.InvalidAlgorithmParameterException;
import java.security.InvalidKeyException;
import java.security.KeyStore;
import java.security.KeyStoreException;
import java.security.PrivateKey;
import java.security.Provider;
import java.security.Signature;
import java.security.SignatureException;
import java.security.spec.MGF1ParameterSpec;
import java.security.spec.PSSParameterSpec;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class ProviderTest {
  private static final byte[] TEXT = {1, 2, 3};

  private final Provider provider = new CountersignProvider();
  private final RecordingSigner ring = new RecordingSigner();
  private final KeyStore store =
      new KeyStore(new RingKeyStore(() -> ring), provider, "COUNTERSIGN") {};
  private PrivateKey key;

  @BeforeEach
  void load() throws Exception {
    store.load(null, null);
    key = (PrivateKey) store.getKey("main", null);
  }

  private Signature signing(String algorithm) throws Exception {
    Signature signature = Signature.getInstance(algorithm, provider);
    signature.initSign(key);
    return signature;
  }

  private boolean verifies(Signature signer, byte[] message) throws Exception {
    Signature verifier = Signature.getInstance(signer.getAlgorithm(), "SunRsaSign");
    if (signer.getParameters() != null) {
      verifier.setParameter(signer.getParameters().getParameterSpec(PSSParameterSpec.class));
    }
    verifier.initVerify(ring.key.publicKey());
    verifier.update(message);
    signer.update(message[0]);
    signer.update(message, 1, message.length - 1);
    return verifier.verify(signer.sign());
  }

  @Test
  void theJdkVerifiesEachAlgorithm() throws Exception {
    for (String algorithm :
        List.of("SHA256withRSA", "SHA384withRSA", "SHA512withRSA", "RSASSA-PSS")) {
      assertThat(verifies(signing(algorithm), TEXT)).as(algorithm).isTrue();
    }
    Signature pss = signing("RSASSA-PSS");
    pss.setParameter(new PSSParameterSpec("SHA-512", "MGF1", MGF1ParameterSpec.SHA512, 64, 1));
    assertThat(verifies(pss, TEXT)).isTrue();
    assertThat(ring.asked.get(4).algorithm().label()).isEqualTo("RSASSA-PSS-SHA512");
  }

  @Test
  void enclosesOnlyASmallMessageAndStartsAfreshAfterEachSignature() throws Exception {
    Signature signature = signing("SHA256withRSA");
    assertThat(verifies(signature, new byte[Wire.MAX_CONTENT + 1])).isTrue();
    assertThat(verifies(signature, TEXT)).isTrue();
    assertThat(ring.asked.get(0).content()).isEmpty();
    assertThat(ring.asked.get(0).size()).isEqualTo(Wire.MAX_CONTENT + 1);
    assertThat(ring.asked.get(1).content()).contains(Octets.of(TEXT));
  }

  @Test
  void refusesPssParametersThatARingDoesNotSign() throws Exception {
    Signature pss = signing("RSASSA-PSS");
    for (PSSParameterSpec other :
        List.of(
            new PSSParameterSpec("SHA-256", "MGF1", MGF1ParameterSpec.SHA256, 20, 1),
            new PSSParameterSpec("SHA-256", "MGF1", MGF1ParameterSpec.SHA1, 32, 1),
            new PSSParameterSpec("SHA-1", "MGF1", MGF1ParameterSpec.SHA256, 32, 1))) {
      assertThatThrownBy(() -> pss.setParameter(other))
          .isInstanceOf(InvalidAlgorithmParameterException.class);
    }
    PSSParameterSpec good =
        new PSSParameterSpec("SHA-384", "MGF1", MGF1ParameterSpec.SHA384, 48, 1);
    assertThatThrownBy(() -> signing("SHA256withRSA").setParameter(good))
        .hasMessageContaining("takes no parameters");
    pss.update(TEXT);
    assertThatThrownBy(() -> pss.setParameter(good))
        .hasMessageContaining("before the first update");
  }

  @Test
  void leavesLocalKeysAndVerifyingToOtherProviders() throws Exception {
    Provider.Service service = provider.getService("Signature", "1.2.840.113549.1.1.11");
    assertThat(service.supportsParameter(key)).isTrue();
    assertThat(service.supportsParameter(LocalSigner.MAIN.privateKey())).isFalse();
    assertThat(service.supportsParameter(ring.key.publicKey())).isFalse();
    assertThatThrownBy(() -> signing("SHA256withRSA").initSign(LocalSigner.MAIN.privateKey()))
        .isInstanceOf(InvalidKeyException.class);
  }

  @Test
  void saysWhyItDoesNotSignWithOtherHashes() {
    for (String other : List.of("SHA1withRSA", "MD5withRSA", "SHA224withRSA", "NONEwithRSA")) {
      assertThatThrownBy(() -> signing(other))
          .isInstanceOf(InvalidKeyException.class)
          .hasMessageContainingAll(other, "SHA-256");
      assertThat(
              provider
                  .getService("Signature", other)
                  .supportsParameter(LocalSigner.MAIN.privateKey()))
          .isFalse();
    }
  }

  @Test
  void aRefusalReachesTheCaller() {
    ring.refusing = true;
    assertThatThrownBy(() -> signing("SHA256withRSA").sign())
        .isInstanceOf(SignatureException.class)
        .hasMessageContaining("12ab");
  }

  @Test
  void theKeyStoreIsReadOnlyAndHoldsNoKeyMaterial() throws Exception {
    assertThat(Collections.list(store.aliases())).containsExactly("main");
    assertThat(key.getEncoded()).isNull();
    assertThat(store.getKey("other", null)).isNull();
    assertThatThrownBy(() -> store.getEntry("main", null)).hasMessageContaining("no certificate");
    assertThatThrownBy(() -> store.deleteEntry("main")).isInstanceOf(KeyStoreException.class);
  }

  @Test
  void theArgumentOverridesPropertiesWhichOverrideTheEnvironment() {
    ToolSettings settings =
        JcaSettings.read(
            " wait = 90 ,",
            Map.of("countersign.jca.wait", "1h", "countersign.jca.name", "property")::get,
            Map.of(
                    "COUNTERSIGN_JCA_NAME", "variable",
                    "COUNTERSIGN_JCA_GRANT", "any",
                    "COUNTERSIGN_HOME", "/srv",
                    "COUNTERSIGN_RING", "prod")
                ::get);
    assertThat(settings.timeout()).isEqualTo(Duration.ofSeconds(90));
    assertThat(settings.name()).isEqualTo("property");
    assertThat(settings.grant()).contains("any");
    assertThat(settings.clientConf()).isEqualTo(Path.of("/srv/rings/prod/client/client.conf"));
  }

  @Test
  void badSettingsFailWhenTheKeyStoreLoads() {
    Map.of(
            "timeout=5", "cannot use 'timeout=5'",
            "wait=1m,wait=2m", "at most once",
            "wait=0", "1 second to 1 day",
            "wait=soon", "not a duration",
            "conf=missing.conf", "missing.conf does not exist")
        .forEach((argument, message) ->
            assertThatThrownBy(() ->
                    KeyStore.getInstance("COUNTERSIGN", provider.configure(argument))
                        .load(null, null))
                .isInstanceOf(IOException.class)
                .hasMessageContaining(message));
  }
}
