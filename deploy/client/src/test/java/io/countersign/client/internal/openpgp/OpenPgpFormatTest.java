package io.countersign.client.internal.openpgp;

import static io.countersign.client.FormatException.Kind.BAD_SIGNATURE;
import static io.countersign.client.FormatException.Kind.INPUT;
import static io.countersign.client.FormatException.Kind.WRONG_KEY;
import static io.countersign.client.internal.format.FormatTrial.DEFAULT;
import static io.countersign.client.internal.format.FormatTrial.KEY;
import static io.countersign.client.internal.format.FormatTrial.OTHER_KEY;
import static io.countersign.client.internal.format.FormatTrial.assertFails;
import static io.countersign.client.internal.format.FormatTrial.bytes;
import static io.countersign.client.internal.format.FormatTrial.options;
import static io.countersign.protocol.thresholdrsa.SignatureAlgorithm.RSASSA_PKCS1_V1_5_SHA384;
import static io.countersign.protocol.thresholdrsa.SignatureAlgorithm.RSASSA_PSS_SHA256;
import static org.assertj.core.api.Assertions.assertThat;

import io.countersign.client.ToBeSigned;
import io.countersign.client.internal.LocalSigner;
import io.countersign.client.internal.format.FormatTrial;
import io.countersign.protocol.evidence.SigningRequest;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Date;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.bouncycastle.bcpg.HashAlgorithmTags;
import org.bouncycastle.bcpg.PublicKeyAlgorithmTags;
import org.bouncycastle.openpgp.PGPException;
import org.bouncycastle.openpgp.PGPPublicKey;
import org.bouncycastle.openpgp.PGPSignature;
import org.bouncycastle.openpgp.PGPSignatureGenerator;
import org.bouncycastle.openpgp.PGPSignatureSubpacketGenerator;
import org.bouncycastle.openpgp.operator.jcajce.JcaKeyFingerprintCalculator;
import org.bouncycastle.openpgp.operator.jcajce.JcaPGPContentSignerBuilder;
import org.bouncycastle.openpgp.operator.jcajce.JcaPGPPrivateKey;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class OpenPgpFormatTest {
  private final OpenPgpFormat format = new OpenPgpFormat();
  private FormatTrial trial;

  @BeforeEach
  void start(@TempDir Path directory) {
    trial = new FormatTrial(format, directory);
  }

  @Test
  void verifiesArmoredAndBinarySignatures() throws IOException {
    String armored = trial.sign("text", DEFAULT);
    String binary = trial.sign("", options(RSASSA_PKCS1_V1_5_SHA384, Map.of("binary", "true")));

    assertThat(armored).startsWith("-----BEGIN PGP SIGNATURE-----\n\n");
    assertThat(trial.verify("text", armored)).contains("SHA256", "2026-06-01T12:00:00Z");
    assertThat(trial.verify("text", "\357\273\277\n" + armored.replace("\n", " \r\n\r\n  ")))
        .startsWith("good");
    assertThat(trial.verify("", binary)).contains("SHA384");
    assertThat(format.recognises(bytes(binary.substring(0, 256)))).isFalse();
  }

  @Test
  void tellsAWrongKeyFromABadSignature() throws IOException {
    String signature = trial.sign("text", DEFAULT);
    Optional<Path> document = Optional.of(trial.document("text"));

    assertFails(WRONG_KEY, "key ID", () -> trial.verify(document, signature, OTHER_KEY, Map.of()));
    assertFails(BAD_SIGNATURE, "changed", () -> trial.verify("test", signature));
    assertFails(BAD_SIGNATURE, "damaged", () -> trial.verify("text", signature.substring(0, 300)));
    assertFails(INPUT, "detached", () -> trial.verify(Optional.empty(), signature, KEY, Map.of()));
  }

  @Test
  void refusesPss() {
    assertFails(INPUT, "PSS", () -> trial.prepare("", options(RSASSA_PSS_SHA256, Map.of())));
  }

  @Test
  void aSignatureIsNeverOlderThanItsKey() throws IOException {
    assertThat(trial.verify("text", trial.sign("text", DEFAULT.at(Instant.EPOCH))))
        .contains(DEFAULT.key().created().toString());
  }

  @Test
  void anApproverSeesAndConfirmsASmallFile() throws IOException {
    byte[] input = trial.prepare("some text", DEFAULT).content();

    assertThat(format.describe(input).orElseThrow()).contains("an OpenPGP signature", "some text");
    assertThat(trial.confirms(input, trial.document("some text"))).isTrue();
    assertThat(trial.confirms(input, trial.document("some text and more"))).isFalse();
    assertThat(format.describe(bytes("some text"))).isEmpty();
    assertThat(new ClearSignedFormat().describe(input)).isEmpty();
  }

  @Test
  void anApproverConfirmsALargeFileFromTheRequestAlone() throws IOException {
    String large = "x".repeat(2 << 20);
    ToBeSigned asked = trial.prepare(large, DEFAULT).toBeSigned();
    Path own = trial.document(large);

    assertThat(asked.content()).isEmpty();
    assertThat(trial.confirms(request(asked, asked.name()), own)).isTrue();
    assertThat(trial.confirms(request(asked, asked.name().replace("2026", "2027")), own)).isFalse();
    String wrapsAround = FormatTrial.TIME.plusSeconds(1L << 32).toString();
    String misdated = asked.name().replace(FormatTrial.TIME.toString(), wrapsAround);
    assertThat(trial.confirms(request(asked, misdated), own)).isFalse();
    assertThat(
            trial.confirms(request(asked, asked.name()), trial.document("y" + large.substring(1))))
        .isFalse();
  }

  @Test
  void theLongestFileNameLeavesRoomForWhatAnApproverNeeds() throws IOException {
    Path file = Files.createFile(trial.directory().resolve("n".repeat(250)));
    ToBeSigned asked = format.prepare(file, DEFAULT).toBeSigned();

    assertThat(trial.confirms(request(asked, asked.name()), file)).isTrue();
  }

  @Test
  void judgesTheSignaturesOfOtherPrograms() throws IOException, PGPException {
    int sha256 = HashAlgorithmTags.SHA256;
    String text = foreign(PGPSignature.CANONICAL_TEXT_DOCUMENT, sha256, fields -> {});
    String sha1 = foreign(PGPSignature.BINARY_DOCUMENT, HashAlgorithmTags.SHA1, fields -> {});
    String certification = foreign(PGPSignature.POSITIVE_CERTIFICATION, sha256, fields -> {});
    String expired = foreign(0, sha256, fields -> fields.setSignatureExpirationTime(true, 1));
    String critical = foreign(0, sha256, fields -> fields.addNotationData(true, true, "a@b", "c"));

    assertThat(trial.verify("a\r\n", text)).startsWith("good");
    assertFails(INPUT, "hash function", () -> trial.verify("a\n", sha1));
    assertFails(BAD_SIGNATURE, "of a document", () -> trial.verify("a\n", certification));
    assertFails(BAD_SIGNATURE, "expired", () -> trial.verify("a\n", expired));
    assertFails(BAD_SIGNATURE, "critical", () -> trial.verify("a\n", critical));
  }

  private static String foreign(int type, int hash, Consumer<PGPSignatureSubpacketGenerator> more)
      throws IOException, PGPException {
    PGPPublicKey key =
        new PGPPublicKey(OpenPgpKey.of(DEFAULT.key()).packet(), new JcaKeyFingerprintCalculator());
    PGPSignatureGenerator generator =
        new PGPSignatureGenerator(
            new JcaPGPContentSignerBuilder(PublicKeyAlgorithmTags.RSA_GENERAL, hash), key);
    generator.init(type, new JcaPGPPrivateKey(key, LocalSigner.MAIN.privateKey()));
    PGPSignatureSubpacketGenerator fields = new PGPSignatureSubpacketGenerator();
    fields.setSignatureCreationTime(true, Date.from(Instant.ofEpochSecond(1_000_000_000)));
    more.accept(fields);
    generator.setHashedSubpackets(fields.generate());
    generator.update(bytes("a\n"));
    return new String(generator.generate().getEncoded(), StandardCharsets.ISO_8859_1);
  }

  private static SigningRequest request(ToBeSigned asked, String name) {
    return new SigningRequest(
        1,
        "main",
        "document",
        asked.algorithm().label(),
        "any",
        asked.digest().hex(),
        asked.size(),
        name,
        "digest",
        "operator",
        1,
        2,
        "00".repeat(16));
  }
}
