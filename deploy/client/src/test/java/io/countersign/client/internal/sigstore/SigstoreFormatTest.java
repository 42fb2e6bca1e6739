package io.countersign.client.internal.sigstore;

import static io.countersign.client.FormatException.Kind.BAD_SIGNATURE;
import static io.countersign.client.FormatException.Kind.INPUT;
import static io.countersign.client.FormatException.Kind.WRONG_KEY;
import static io.countersign.client.internal.format.FormatTrial.DEFAULT;
import static io.countersign.client.internal.format.FormatTrial.OTHER_KEY;
import static io.countersign.client.internal.format.FormatTrial.assertFails;
import static io.countersign.client.internal.format.FormatTrial.options;
import static io.countersign.protocol.thresholdrsa.SignatureAlgorithm.RSASSA_PKCS1_V1_5_SHA512;
import static io.countersign.protocol.thresholdrsa.SignatureAlgorithm.RSASSA_PSS_SHA256;
import static org.assertj.core.api.Assertions.assertThat;

import io.countersign.client.internal.format.FormatTrial;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SigstoreFormatTest {
  private FormatTrial trial;

  @BeforeEach
  void start(@TempDir Path directory) {
    trial = new FormatTrial(new SigstoreFormat(), directory);
  }

  @Test
  void tellsAWrongKeyFromABadSignature() throws IOException {
    String bundle = trial.sign("text", DEFAULT);
    Optional<Path> document = Optional.of(trial.document("text"));

    assertThat(trial.verify("text", "\357\273\277" + bundle)).startsWith("good");
    assertThat(trial.verify("text", bundle.replace("\"hint\":\"", "\"hint\":\"x")))
        .startsWith("good");
    assertFails(WRONG_KEY, "another", () -> trial.verify(document, bundle, OTHER_KEY, Map.of()));
    assertFails(BAD_SIGNATURE, "changed", () -> trial.verify("test", bundle));
    for (String field : new String[] {"\"signature\":\"", "\"digest\":\""}) {
      String altered = bundle.replaceFirst(field + "....", field + "AAAA");
      assertFails(BAD_SIGNATURE, "changed", () -> trial.verify("text", altered));
    }
    assertFails(BAD_SIGNATURE, "damaged", () -> trial.verify("text", bundle.substring(0, 99)));
    assertFails(INPUT, "version 0.3", () -> trial.verify("text", bundle.replace("v0.3", "v0.4")));
  }

  @Test
  void refusesWhatSigstoreWouldNotVerify() {
    assertFails(INPUT, "PSS", () -> trial.prepare("", options(RSASSA_PSS_SHA256, Map.of())));
    assertFails(
        INPUT, "SHA-256", () -> trial.prepare("", options(RSASSA_PKCS1_V1_5_SHA512, Map.of())));
  }
}
