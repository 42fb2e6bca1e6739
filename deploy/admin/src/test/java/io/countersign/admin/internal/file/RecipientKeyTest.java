package io.countersign.admin.internal.file;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.nimbusds.jose.jwk.Curve;
import com.nimbusds.jose.jwk.ECKey;
import com.nimbusds.jose.jwk.gen.ECKeyGenerator;
import io.countersign.protocol.testing.TestRing;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.PublicKey;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RecipientKeyTest {
  @TempDir private Path folder;

  @Test
  void aRecipientsKeyReadsTheSameHoweverItWasSaved() throws Exception {
    ECKey ec = new ECKeyGenerator(Curve.P_256).generate().toPublicJWK();
    PublicKey rsa = TestRing.shared(2, 3).ring().swa().publicKey();
    Path file = folder.resolve("key");

    for (String text :
        List.of(
            ec.toJSONString(), PublicKeyFile.pem("PUBLIC KEY", ec.toPublicKey().getEncoded()))) {
      String saved = "\ufeff" + text.replace("\n", " \r\n") + "\r\n";
      for (var charset : List.of(StandardCharsets.UTF_8, StandardCharsets.UTF_16LE)) {
        assertThat(PublicKeyFile.readRecipient(Files.writeString(file, saved, charset)))
            .isEqualTo(ec.toPublicKey());
      }
    }
    Files.writeString(file, PublicKeyFile.pem("PUBLIC KEY", rsa.getEncoded()));
    assertThat(PublicKeyFile.readRecipient(file)).isEqualTo(rsa);
    Files.writeString(file, "{}");
    assertThatThrownBy(() -> PublicKeyFile.readRecipient(file)).hasMessageContaining("public key");
  }
}
