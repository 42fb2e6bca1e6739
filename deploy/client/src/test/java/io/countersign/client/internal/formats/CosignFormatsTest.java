package io.countersign.client.internal.formats;

import static io.countersign.client.FormatException.Kind.BAD_SIGNATURE;
import static io.countersign.client.FormatException.Kind.INPUT;
import static io.countersign.client.FormatException.Kind.WRONG_KEY;
import static io.countersign.client.internal.formats.Signings.KEY;
import static io.countersign.client.internal.formats.Signings.OTHER;
import static io.countersign.client.internal.formats.Signings.rejects;
import static org.assertj.core.api.Assertions.assertThat;

import io.countersign.client.FileFormat;
import io.countersign.client.internal.LocalSigner;
import io.countersign.client.internal.Prepared;
import io.countersign.protocol.thresholdrsa.SignatureAlgorithm;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The formats dsse and cosign. The check container-image has cosign itself judge them. */
class CosignFormatsTest {
  private static final FileFormat DSSE = format("dsse");
  private static final FileFormat BUNDLE = DSSE.withOption("bundle", "true");
  private static final FileFormat COSIGN = format("cosign");

  @TempDir private Path folder;

  private static FileFormat format(String name) {
    return new FileFormat(name, SignatureAlgorithm.RSASSA_PKCS1_V1_5_SHA256, List.of(), Map.of());
  }

  private static String sample(String name) throws IOException {
    try (InputStream in =
        Objects.requireNonNull(
            CosignFormatsTest.class.getResourceAsStream("/sigstore/" + name + ".json"))) {
      return new String(in.readAllBytes(), StandardCharsets.UTF_8);
    }
  }

  private Path file(String text) throws IOException {
    return Files.writeString(Files.createTempFile(folder, "input", ".json"), text);
  }

  private byte[] signed(FileFormat format, String text) throws IOException {
    return Signings.prepare(format, file(text)).toBeSigned().content().orElseThrow().toByteArray();
  }

  private String verify(String envelope, LocalSigner key) throws IOException {
    return FormatVerifier.of(file(envelope))
        .orElseThrow()
        .verify(Optional.empty(), key.key().publicKey(), Map.of());
  }

  @Test
  void aStatementIsSignedAsWrittenAndItsLengthCountsBytes() throws IOException {
    String statement = sample("statement").replace("\"app\"", "\"äpp\\nartifact\"");
    byte[] bytes = signed(DSSE, statement);

    assertThat(new String(bytes, StandardCharsets.UTF_8))
        .isEqualTo(
            "DSSEv1 28 application/vnd.in-toto+json " + (statement.length() + 1) + " " + statement);
    assertThat(SigningInputs.describe(bytes).orElseThrow().get(2))
        .matches("artifact sha256:8cfb\\w{60} äpp.artifact");
    assertThat(SigningInputs.describe(bytes).orElseThrow().get(0))
        .contains("as the signature of any image");
  }

  @Test
  void anEnvelopeTellsAWrongKeyFromAChange() throws IOException {
    String envelope = Files.readString(Signings.sign(DSSE, KEY, file(sample("statement"))));

    assertThat(verify(envelope.replace("[{", "[{\"sig\":\"-_-_\"},{"), KEY)).startsWith("good");
    rejects(WRONG_KEY, "another key", () -> verify(envelope, OTHER));
    rejects(BAD_SIGNATURE, "changed", () -> verify(envelope.replace("\"eyJf", "\"eyJg"), KEY));
    rejects(BAD_SIGNATURE, "damaged", () -> verify(envelope.substring(0, 99), KEY));
    rejects(
        BAD_SIGNATURE,
        "damaged",
        () -> verify(envelope.replace("[{", "[" + "{},".repeat(9999) + "{"), KEY));
    rejects(INPUT, "several", () -> verify(envelope + envelope, KEY));
    rejects(
        INPUT,
        "another case",
        () -> verify(envelope.replace("]}", "],\"Payload\":\"e30=\"}"), KEY));
    rejects(INPUT, "envelope already", () -> signed(DSSE, envelope));
  }

  @Test
  void aBundleHoldsTheSameEnvelopeForTheSameRequest() throws IOException {
    Path statement = file(sample("statement"));
    String envelope = Files.readString(Signings.sign(DSSE, KEY, file(sample("statement"))));
    String bundle = Files.readString(Signings.sign(BUNDLE, KEY, statement));

    assertThat(Signings.prepare(BUNDLE, statement).toBeSigned())
        .isEqualTo(Signings.prepare(DSSE, statement).toBeSigned());
    assertThat(bundle).endsWith("\"dsseEnvelope\":" + envelope.strip() + "}\n");
    assertThat(verify(bundle, KEY)).startsWith("good");
    assertThat(verify("\uFEFF" + bundle.replace("\":", "\"\r\n : "), KEY)).startsWith("good");
    rejects(WRONG_KEY, "another key", () -> verify(bundle, OTHER));
    rejects(BAD_SIGNATURE, "changed", () -> verify(bundle.replace("\"eyJf", "\"eyJg"), KEY));
    rejects(INPUT, "several", () -> verify(bundle + bundle, KEY));
    rejects(BAD_SIGNATURE, "exactly one", () -> verify(bundle.replace("[{", "[{},{"), KEY));
    rejects(
        BAD_SIGNATURE,
        "exactly one",
        () -> verify(bundle.replace("]}", "]},\"messageSignature\":{}"), KEY));
    rejects(INPUT, "version 0.3", () -> verify(bundle.replace("v0.3", "v0.9"), KEY));
    rejects(INPUT, "envelope already", () -> signed(BUNDLE, bundle));
  }

  @Test
  void theSheetSaysThatCosignsPredicateSignsAnImage() throws IOException {
    String image = sample("statement").replace("slsa.dev/provenance", "sigstore.dev/cosign/sign");
    List<String> lines = SigningInputs.describe(signed(BUNDLE, image)).orElseThrow();

    assertThat(lines.get(0)).startsWith("the signature of each container image");
    assertThat(lines.get(2)).startsWith("artifact sha256:8cfb");
  }

  @Test
  void aLargeStatementIsComparedByItsDigest() throws IOException {
    String statement = sample("statement").replace("{}", "{\"a\":\"" + "x".repeat(1 << 20) + "\"}");
    Prepared prepared = Signings.prepare(DSSE, file(statement));

    assertThat(Signings.approversFinding(prepared, false, file(statement))).contains("dsse");
    assertThat(Signings.approversFinding(prepared, false, file(statement.replace("x\"", "y\""))))
        .isEmpty();
  }

  @Test
  void refusesWhatCosignWouldRejectOrReadOtherwise() throws IOException {
    String good = sample("statement");
    for (String bad :
        List.of(
            "",
            "[]",
            "\uFEFF" + good,
            good + good,
            good.replace("sha256", "sha256:00 other"),
            good.replace("\"predicate\"", "\"predicate_type\""),
            good.substring(0, 54),
            sample("image"),
            good.replace("8cfb", ""),
            good.replace("[{", "[null,{"),
            good.replace("\"predicate\"", "\"Subject\""),
            good.replace("\"predicate\"", "\"subject\""))) {
      rejects(INPUT, "not an in-toto statement", () -> signed(DSSE, bad));
    }
    for (String bad :
        List.of(
            good,
            sample("image").replace("8cfb", ""),
            sample("image").replace("optional", "Critical"))) {
      rejects(INPUT, "cosign generate", () -> signed(COSIGN, bad));
    }
  }

  @Test
  void anImagesSignatureIsThePlainOneOfItsPayload() throws IOException {
    Path signature = Signings.sign(COSIGN, KEY, file(sample("image")));
    byte[] bytes = signed(COSIGN, sample("image"));

    assertThat(new String(bytes, StandardCharsets.UTF_8)).isEqualTo(sample("image"));
    assertThat(Files.readString(signature)).isBase64();
    assertThat(FormatVerifier.of(signature)).isEmpty();
    assertThat(SigningInputs.describe(bytes).orElseThrow())
        .contains("image 127.0.0.1:5000/app", "annotations none");
  }
}
