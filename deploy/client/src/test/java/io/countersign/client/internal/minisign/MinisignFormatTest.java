package io.countersign.client.internal.minisign;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.countersign.client.FileFormat;
import io.countersign.client.internal.Prepared;
import io.countersign.client.internal.SigningKey;
import io.countersign.client.internal.formats.FormatSigning;
import io.countersign.client.internal.formats.SigningInputs;
import io.countersign.protocol.internal.ed25519.Ed25519Keys;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.SignatureAlgorithm;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.PublicKey;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.bouncycastle.crypto.params.Ed25519PrivateKeyParameters;
import org.bouncycastle.crypto.signers.Ed25519Signer;
import org.bouncycastle.util.Arrays;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests a trusted comment of one's own. */
class MinisignFormatTest {
  private static final Ed25519PrivateKeyParameters SECRET =
      new Ed25519PrivateKeyParameters(new byte[32]);
  private static final PublicKey KEY = Ed25519Keys.of(SECRET.generatePublicKey().getEncoded());
  private static final String COMMENT = "warning: Größe\tv2.4";

  @TempDir private Path folder = Path.of("");

  private FormatSigning signing(String comment) throws IOException {
    return new FormatSigning(
        new FileFormat(
            "minisign", SignatureAlgorithm.ED25519, List.of(), Map.of("trusted-comment", comment)),
        new SigningKey("main", KEY, List.of("document"), Instant.EPOCH),
        Files.writeString(folder.resolve("app"), "app"),
        Instant.EPOCH);
  }

  private static byte[] sign(byte[] message) {
    Ed25519Signer signer = new Ed25519Signer();
    signer.init(true, SECRET);
    signer.update(message, 0, message.length);
    return signer.generateSignature();
  }

  @Test
  void isSignedAsItIsAndShownToApprovers() throws IOException {
    Prepared prepared = signing(COMMENT).prepare();
    byte[] first = sign(prepared.content());
    byte[] second = Arrays.concatenate(first, prepared.state(Prepared.COMMENT).getBytes(UTF_8));
    Path result = folder.resolve("app.minisig");
    signing(COMMENT).attach(prepared, Octets.of(Arrays.concatenate(first, sign(second))), result);

    assertThat(Files.readAllLines(result)).contains("trusted comment: " + COMMENT);
    assertThat(SigningInputs.describe(second).orElseThrow())
        .contains("trusted comment: " + COMMENT);
    assertThat(MinisignFormat.isCommentFor(second, KEY, folder.resolve("app"))).isTrue();
    assertThat(MinisignFormat.isCommentFor(second, KEY, result)).isFalse();
    assertThat(signing("another").subject()).isNotEqualTo(signing(COMMENT).subject());
    assertThat(signing("another").isResult(result)).isFalse();
  }

  @Test
  void anImportedKeyKeepsItsIdInSignatures() throws IOException {
    SigningKey key =
        new SigningKey(
            "main", KEY, List.of("document"), Instant.EPOCH, Optional.of("0102030405060708"));
    FormatSigning signing =
        new FormatSigning(
            new FileFormat("minisign", SignatureAlgorithm.ED25519, List.of(), Map.of()),
            key,
            Files.writeString(folder.resolve("app"), "app"),
            Instant.EPOCH);
    Prepared prepared = signing.prepare();
    byte[] first = sign(prepared.content());
    byte[] second =
        sign(Arrays.concatenate(first, prepared.state(Prepared.COMMENT).getBytes(UTF_8)));
    Path result = folder.resolve("app.minisig");
    signing.attach(prepared, Octets.of(Arrays.concatenate(first, second)), result);

    assertThat(Base64.getDecoder().decode(Files.readAllLines(result).get(1)))
        .startsWith('E', 'D', 8, 7, 6, 5, 4, 3, 2, 1);
  }

  @Test
  void refusesWhatASheetWouldNotShow() {
    for (String comment : List.of("", "two\nlines", "a\u202eb", "é".repeat(451))) {
      assertThatThrownBy(() -> signing(comment).prepare()).hasMessageContaining("one line");
    }
  }

  @Test
  void noTextIsTakenForAComment() {
    for (int i = 0; i < 20; i++) {
      byte[] text = "%-63d\nand a second line".formatted(i).getBytes(UTF_8);
      assertThat(new MinisignFormat().describe(text)).isEmpty();
    }
  }
}
