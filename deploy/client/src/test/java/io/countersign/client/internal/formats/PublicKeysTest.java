package io.countersign.client.internal.formats;

import static org.assertj.core.api.Assertions.assertThat;

import io.countersign.client.internal.LocalSigner;
import io.countersign.protocol.thresholdrsa.Digests;
import java.nio.charset.StandardCharsets;
import java.security.interfaces.RSAPublicKey;
import java.util.Base64;
import java.util.Map;
import org.bouncycastle.util.BigIntegers;
import org.junit.jupiter.api.Test;

class PublicKeysTest {
  @Test
  void aJwkIsNamedByItsThumbprint() {
    RSAPublicKey key = (RSAPublicKey) LocalSigner.MAIN.key().publicKey();
    Base64.Encoder base64 = Base64.getUrlEncoder().withoutPadding();
    String n = base64.encodeToString(BigIntegers.asUnsignedByteArray(key.getModulus()));
    String members = "{\"e\":\"AQAB\",\"kty\":\"RSA\",\"n\":\"" + n + "\"}";
    String kid = base64.encodeToString(Digests.sha256(members.getBytes(StandardCharsets.UTF_8)));

    assertThat(PublicKeys.jwk(key))
        .isEqualTo(Map.of("kty", "RSA", "e", "AQAB", "n", n, "use", "sig", "kid", kid));
  }
}
