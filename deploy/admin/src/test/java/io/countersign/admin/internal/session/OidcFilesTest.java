package io.countersign.admin.internal.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.countersign.client.internal.OidcIssuer;
import io.countersign.protocol.testing.MockIssuer;
import io.countersign.protocol.testing.TestRing;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tokens and JWK Sets as shells and editors save them. */
class OidcFilesTest {
  private static final MockIssuer ISSUER = new MockIssuer();
  @TempDir private Path folder;

  private static List<byte[]> saved(String text) {
    String windows = "\uFEFF" + (text + "\n").replace("\n", "\r\n");
    return List.of(
        text.getBytes(StandardCharsets.UTF_8),
        (text + "\n").getBytes(StandardCharsets.UTF_8),
        windows.getBytes(StandardCharsets.UTF_8),
        windows.getBytes(StandardCharsets.UTF_16LE));
  }

  @Test
  void readsAToken() throws Exception {
    String token = ISSUER.token(TestRing.shared(2, 3).ring(), Instant.EPOCH, Map.of());
    for (byte[] content : saved(token)) {
      assertThat(OidcSession.readToken(Files.write(folder.resolve("token"), content)))
          .isEqualTo(token);
    }
  }

  @Test
  void readsAJwkSet() throws Exception {
    Map<String, String> keys = ISSUER.identity().keys();
    byte[] modulus = HexFormat.of().parseHex(keys.values().iterator().next());
    String jwks =
        "{\"keys\":[\n{\"kty\":\"RSA\",\"kid\":\"mock\",\"e\":\"AQAB\",\"n\":\"%s\"}]}"
            .formatted(Base64.getUrlEncoder().withoutPadding().encodeToString(modulus));
    for (byte[] content : saved(jwks)) {
      assertThat(OidcIssuer.keys(Files.write(folder.resolve("jwks"), content))).isEqualTo(keys);
    }
  }
}
