package io.countersign.client.internal.formats;

import static io.countersign.client.internal.formats.Signings.NOW;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.countersign.client.FileFormat;
import io.countersign.client.FormatException;
import io.countersign.client.ToBeSigned;
import io.countersign.client.internal.Prepared;
import io.countersign.client.internal.SigningKey;
import io.countersign.protocol.internal.ed25519.Ed25519Keys;
import io.countersign.protocol.thresholdrsa.Octets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.bouncycastle.crypto.params.Ed25519PrivateKeyParameters;
import org.bouncycastle.crypto.signers.Ed25519Signer;
import org.bouncycastle.util.Arrays;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The formats of an Ed25519 key. {@code WholeReleaseIT} has those of an RSA key. */
class RebuiltResultTest {
  private static final Ed25519PrivateKeyParameters SECRET =
      new Ed25519PrivateKeyParameters(new byte[32]);
  private static final SigningKey KEY =
      new SigningKey(
          "main",
          Ed25519Keys.of(SECRET.generatePublicKey().getEncoded()),
          List.of("document"),
          NOW);
  private static final String PAYLOAD =
      """
      {"critical": {"identity": {"docker-reference": "example.org/app"},
        "image": {"docker-manifest-digest": "sha256:%s"}, "type": "cosign container image signature"}}
      """
          .formatted("0".repeat(64));

  @TempDir private Path folder;

  private static Octets sign(ToBeSigned bytes) {
    byte[] message = bytes.content().orElseThrow().toByteArray();
    Ed25519Signer signer = new Ed25519Signer();
    signer.init(true, SECRET);
    signer.update(message, 0, message.length);
    return Octets.of(signer.generateSignature());
  }

  @ParameterizedTest
  @ValueSource(strings = {"minisign", "openpgp", "openpgp-clear", "sshsig", "cosign"})
  void noByteOfAResultCanBeChangedOrAdded(String name) throws Exception {
    FileFormat format = FileFormat.named(name);
    Path input = Files.writeString(folder.resolve("input"), PAYLOAD);
    Path result = folder.resolve("result");
    FormatSigning signing = new FormatSigning(format, KEY, input, NOW);
    Prepared prepared = signing.prepare();
    Octets signature = sign(prepared.toBeSigned());
    byte[] comment =
        name.equals("minisign") ? sign(prepared.comment(signature)).toByteArray() : new byte[0];
    signing.attach(
        prepared, Octets.of(Arrays.concatenate(signature.toByteArray(), comment)), result);
    RebuiltResult rebuilt =
        new RebuiltResult(KEY, Signings.request(prepared.toBeSigned(), true), signature);
    rebuilt.requireSame(format, input, result);

    byte[] good = Files.readAllBytes(result);
    for (int at = 0; at <= good.length; at++) {
      byte[] changed = Arrays.copyOf(good, Math.max(good.length, at + 1));
      changed[at] = (byte) (at < good.length ? good[at] ^ 1 : '\n');
      Files.write(result, changed);
      assertThatThrownBy(
              () -> {
                FormatVerifier.named(name, result)
                    .verify(Optional.of(input), KEY.publicKey(), Map.of());
                rebuilt.requireSame(format, input, result);
              },
              "byte %d",
              at)
          .isInstanceOf(FormatException.class);
    }
  }
}
