package io.countersign.deploy.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.ConfigFactory;
import io.countersign.deploy.config.internal.HoconFields;
import io.countersign.deploy.config.internal.ProblemList;
import io.countersign.protocol.ceremony.PlanKey;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class KeyFieldsTest {
  @Test
  void aDocumentKeySignsAnythingUnlessTheFileSaysOtherwise() {
    assertThat(read(1, "purpose = document").digestOnly()).isTrue();
    assertThat(read(2, "purposes = [ document, x509 ]").digestOnly()).isTrue();
    assertThat(read(1, "purpose = document, digest-only = false").digestOnly()).isFalse();
    assertThat(read(1, "purpose = x509").digestOnly()).isFalse();
  }

  @Test
  void readsPurposesInAnyOrderAndLetterCase() {
    assertThat(read(2, "purposes = [ CSR, x509, ocsp, crl, crl ]").purposes().names())
        .containsExactly("x509", "crl", "ocsp", "csr");
    assertThat(read(2, "purpose = JWS").purpose()).isEqualTo("jws");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          1 | purpose = pdf                          | document, admin, x509, crl, ocsp, csr, cms, jws, timestamp
          1 | purpose = admin                        | only the key swa
          1 | purposes = [ x509, crl ]               | version = 2
          2 | purposes = [ admin, x509 ]             | cannot be combined
          2 | purposes = []                          | no purpose
          2 | purposes = [ crl ], purpose = x509     | keep one
          2 | purposes = [ crl ], digest-only = true | digest-only is for the purpose document
          """)
  void namesWhatIsWrong(int version, String text, String message) {
    assertThatThrownBy(() -> read(version, text)).hasMessageContaining(message);
  }

  private static PlanKey read(int version, String text) {
    ProblemList problems = new ProblemList();
    String key = "name = ca, bits = 2048, threshold = 2, quorum = 2, " + text;
    PlanKey read =
        new KeyFields(version, List.of("amber", "basalt"), problems)
            .read(new HoconFields(ConfigFactory.parseString(key), "", Path.of("."), problems));
    ConfigException.throwIfAny("No key", problems);
    return read;
  }
}
