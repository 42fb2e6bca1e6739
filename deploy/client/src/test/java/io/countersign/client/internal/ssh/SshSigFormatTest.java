package io.countersign.client.internal.ssh;

import static io.countersign.client.FormatException.Kind.BAD_SIGNATURE;
import static io.countersign.client.FormatException.Kind.INPUT;
import static io.countersign.client.FormatException.Kind.WRONG_KEY;
import static io.countersign.client.internal.format.FormatTrial.DEFAULT;
import static io.countersign.client.internal.format.FormatTrial.KEY;
import static io.countersign.client.internal.format.FormatTrial.OTHER_KEY;
import static io.countersign.client.internal.format.FormatTrial.assertFails;
import static io.countersign.client.internal.format.FormatTrial.bytes;
import static io.countersign.client.internal.format.FormatTrial.options;
import static io.countersign.protocol.thresholdrsa.SignatureAlgorithm.RSASSA_PKCS1_V1_5_SHA256;
import static io.countersign.protocol.thresholdrsa.SignatureAlgorithm.RSASSA_PKCS1_V1_5_SHA384;
import static io.countersign.protocol.thresholdrsa.SignatureAlgorithm.RSASSA_PKCS1_V1_5_SHA512;
import static io.countersign.protocol.thresholdrsa.SignatureAlgorithm.RSASSA_PSS_SHA256;
import static org.assertj.core.api.Assertions.assertThat;

import io.countersign.client.internal.format.FormatTrial;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import org.bouncycastle.util.Arrays;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SshSigFormatTest {
  private static final Map<String, String> GIT = Map.of("namespace", "git");

  private final SshSigFormat format = new SshSigFormat();
  private FormatTrial trial;

  @BeforeEach
  void start(@TempDir Path directory) {
    trial = new FormatTrial(format, directory);
  }

  @Test
  void aSignatureCountsOnlyInItsNamespace() throws IOException {
    String signature = trial.sign("text", options(RSASSA_PKCS1_V1_5_SHA512, GIT));

    assertThat(trial.verify(Optional.of(trial.document("text")), signature, KEY, GIT))
        .contains("rsa-sha2-512, namespace git");
    assertFails(BAD_SIGNATURE, "'git', not 'file'", () -> trial.verify("text", signature));
  }

  @Test
  void tellsAWrongKeyFromABadSignature() throws IOException {
    String signature = trial.sign("text", DEFAULT);
    Optional<Path> document = Optional.of(trial.document("text"));

    assertThat(trial.verify("text", "\357\273\277\n" + signature.replace("\n", " \r\n")))
        .contains("rsa-sha2-256, namespace file");
    assertFails(WRONG_KEY, "SHA256:", () -> trial.verify(document, signature, OTHER_KEY, Map.of()));
    assertFails(BAD_SIGNATURE, "changed", () -> trial.verify("test", signature));
    assertFails(BAD_SIGNATURE, "damaged", () -> trial.verify("text", signature.substring(0, 99)));
    String shortened = signature.replaceFirst("(?s)\n(.{142}).{142}", "\n$1");
    assertFails(BAD_SIGNATURE, "damaged", () -> trial.verify("text", shortened));
  }

  @Test
  void refusesWhatOpenSshWouldNotVerify() {
    Map<String, String> empty = Map.of("namespace", "");
    assertFails(INPUT, "PSS", () -> trial.prepare("", options(RSASSA_PSS_SHA256, GIT)));
    assertFails(INPUT, "--hash", () -> trial.prepare("", options(RSASSA_PKCS1_V1_5_SHA384, GIT)));
    assertFails(
        INPUT, "--namespace", () -> trial.prepare("", options(RSASSA_PKCS1_V1_5_SHA256, empty)));
  }

  @Test
  void anApproverSeesTheNamespaceAndConfirmsTheFile() throws IOException {
    byte[] input = trial.prepare("text", options(RSASSA_PKCS1_V1_5_SHA256, GIT)).content();

    assertThat(format.describe(input).orElseThrow()).contains("namespace: git");
    assertThat(trial.confirms(input, trial.document("text"))).isTrue();
    assertThat(trial.confirms(input, trial.document("test"))).isFalse();
    assertThat(format.describe(Arrays.append(input, (byte) 0))).isEmpty();
    assertThat(format.describe(bytes("SSHSIG"))).isEmpty();
  }
}
