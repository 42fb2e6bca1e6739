package io.countersign.admin.internal.signing;

import static org.assertj.core.api.Assertions.assertThat;

import io.countersign.admin.internal.approving.DishonestRequester;
import io.countersign.admin.internal.approving.DishonestRequester.Attempt;
import io.countersign.admin.internal.approving.DishonestRequester.Truth;
import io.countersign.admin.internal.file.EvidenceFiles;
import io.countersign.client.FileFormat;
import io.countersign.client.ToBeSigned;
import io.countersign.client.internal.Prepared;
import io.countersign.client.internal.SigningKey;
import io.countersign.client.internal.format.SignatureFormat;
import io.countersign.client.internal.formats.FormatSigning;
import io.countersign.client.internal.formats.FormatVerifier;
import io.countersign.client.internal.formats.Formats;
import io.countersign.client.internal.rpm.RpmPackage;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.FileSubject;
import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.internal.ed25519.Ed25519Keys;
import io.countersign.protocol.internal.record.TrustAnchor;
import io.countersign.protocol.testing.TestEvidence;
import io.countersign.protocol.testing.TestRing;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.SignatureAlgorithm;
import io.countersign.sheets.internal.evidence.EvidenceScope;
import io.countersign.sheets.internal.evidence.SplitEvidence;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.bouncycastle.crypto.params.Ed25519PrivateKeyParameters;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Offers {@code verify} other files than the approvers compared, with real evidence. */
class VerificationScopeIT {
  private static final TestRing MADE = TestRing.shared(2, 3);
  private static final SigningKey KEY =
      SigningKey.of(MADE.ring(), MADE.ring().key("main").orElseThrow());

  @TempDir private Path folder;

  @Test
  void acceptsNoOtherFileThanTheOneThatWasNamedOrMatched() throws IOException {
    List<String> accepted = new ArrayList<>();
    int offered = 0;
    for (Attempt attempt : new DishonestRequester(folder, KEY, 1).attempts()) {
      boolean plausible =
          attempt.truth() != Truth.FALSE || attempt.label().matches(".*: (chosen|another)[^,]*");
      byte[] signed = attempt.bytes().content().orElseThrow().toByteArray();
      if (!plausible
          || !attempt.enclosed()
          || Arrays.equals(signed, Files.readAllBytes(attempt.copy()))) {
        continue;
      }
      Octets value = sign(attempt.bytes());
      Path other = Files.write(folder.resolve("other"), signed);
      Path bare = Files.write(folder.resolve("bare"), value.toByteArray());
      for (Path signature : List.of(bare, attach("sigstore", other, value))) {
        offered++;
        if (!verify(other, signature, "key=main").startsWith("NOT ACCEPTED")) {
          accepted.add(attempt.label() + ", as " + signature.getFileName());
        }
      }
    }
    assertThat(accepted).isEmpty();
    assertThat(offered).isGreaterThan(50);
  }

  @Test
  void acceptsEachHonestSignatureWithAndWithoutASubject() throws IOException {
    for (Attempt attempt : new DishonestRequester(folder, KEY, 1).attempts()) {
      if (attempt.truth() == Truth.HONEST) {
        Path signature = attach(attempt.format(), attempt.copy(), sign(attempt.bytes()));

        assertThat(verify(attempt.copy(), signature, "key=main"))
            .as(attempt.label())
            .startsWith("good");
        if (Formats.named(attempt.format()).filter(SignatureFormat::embeds).isPresent()) {
          assertThat(verify(signature, Path.of(""), "key=main"))
              .as(attempt.label())
              .startsWith("good");
        }
      }
    }
  }

  /** Asks the rule itself, because the test ring makes evidence only with RSA. */
  @Test
  void theBytesThatAnEd25519KeySignedAreVouchedForOnlyIfTheyAreTheFile() throws IOException {
    byte[] point = new Ed25519PrivateKeyParameters(new byte[32]).generatePublicKey().getEncoded();
    var key = new SigningKey("main", Ed25519Keys.of(point), List.of("document"), Instant.EPOCH);
    for (Attempt attempt : new DishonestRequester(folder, key, 1).attempts()) {
      if (attempt.truth() == Truth.HONEST) {
        byte[] signed = attempt.content().orElseThrow().toByteArray();
        assertThat(vouchesFor(attempt.request("main"), signed))
            .as(attempt.label())
            .isEqualTo(Arrays.equals(signed, Files.readAllBytes(attempt.copy())));
      }
    }
  }

  private static boolean vouchesFor(SigningRequest request, byte[] signed) {
    try {
      EvidenceScope.requireOwnBytes(request, TestEvidence.subject(signed));
      return EvidenceScope.doubt(request, Optional.of(Octets.of(signed))).isEmpty();
    } catch (EvidenceException outside) {
      return false;
    }
  }

  @Test
  void aHeaderVouchesForItsPackageAndNotTheReverse() throws IOException {
    Path rpm = Path.of("../client/src/test/resources/rpm/widget.rpm");
    Path header = Files.write(folder.resolve("header"), RpmPackage.read(rpm).header());

    Octets value = sign(signing("openpgp", header).prepare().toBeSigned());
    assertThat(verify(attach("rpm", rpm, value), Path.of(""))).startsWith("good RPM");
    value = sign(signing("rpm", rpm).prepare().toBeSigned());
    assertThat(verify(header, attach("openpgp", header, value))).contains("only for widget.rpm");
  }

  @Test
  void aSubjectThatStatesTheHashOfTheSignedBytesDoesNotVouchForThem() throws IOException {
    Path input = Files.writeString(folder.resolve("input"), "text");
    Prepared clear = signing("openpgp-clear", input).prepare();
    ToBeSigned bytes = clear.toBeSigned();
    Octets value =
        sign(
            bytes.withSubject(
                new FileSubject(
                    "input",
                    bytes.size(),
                    bytes.digest().hex(),
                    "openpgp-clear",
                    bytes.subject().orElseThrow().parameters())));

    assertThat(
            verify(
                Files.write(input, clear.content()),
                Files.write(folder.resolve("bare"), value.toByteArray())))
        .contains("evidence:subject");
  }

  @Test
  void aRawSignatureOfASigningInputIsGoodOnlyIfThatIsAllowed() throws IOException {
    Path input = Files.writeString(folder.resolve("input"), "text");
    Prepared ssh = signing("sshsig", input).prepare();
    Octets value =
        sign(ToBeSigned.of("input", "document", ssh.toBeSigned().algorithm(), ssh.content()));

    Files.write(input, ssh.content());
    Path bare = Files.write(folder.resolve("bare"), value.toByteArray());

    assertThat(verify(input, bare)).startsWith("NOT ACCEPTED").contains("--allow-signing-input");
    assertThat(verify(input, bare, new Demands(List.of("key=main"), /* allowSigningInput= */ true)))
        .startsWith("good")
        .contains("names no file");
  }

  @Test
  void aLargeFileWithAnOpenPgpTrailerIsASigningInputToo() throws IOException {
    byte[] bytes = new byte[2 << 20];
    bytes[bytes.length - 6] = 4;
    bytes[bytes.length - 5] = (byte) 0xff;
    bytes[bytes.length - 1] = 35;
    Octets value =
        sign(
            ToBeSigned.of("large", "document", SignatureAlgorithm.RSASSA_PKCS1_V1_5_SHA256, bytes));

    assertThat(
            verify(
                Files.write(folder.resolve("large"), bytes),
                Files.write(folder.resolve("bare"), value.toByteArray())))
        .startsWith("NOT ACCEPTED")
        .contains("names no file");
  }

  @Test
  void aComparisonWithoutASubjectVouchesOnlyForTheSignedBytes() throws IOException {
    Path unseen = Files.writeString(folder.resolve("unseen"), "text");
    Prepared ssh = signing("sshsig", unseen).prepare();
    Octets value =
        sign(ToBeSigned.of("planted", "document", ssh.toBeSigned().algorithm(), ssh.content()));
    Path signature = attach("sshsig", unseen, value);

    for (String demand : List.of("compared=2", "rebuilders=2", "rebuilder=amber")) {
      assertThat(doubt(unseen, signature, demand).orElseThrow()).contains("compared another");
    }
    assertThat(doubt(unseen, signature, "approvers=2")).isEmpty();
    value =
        sign(
            ToBeSigned.of(
                "unseen", "document", ssh.toBeSigned().algorithm(), Files.readAllBytes(unseen)));
    assertThat(doubt(unseen, attach("sigstore", unseen, value), "rebuilders=2")).isEmpty();
  }

  private Optional<String> doubt(Path file, Path signature, String demand) throws IOException {
    FormatVerifier verifier = FormatVerifier.of(signature).orElseThrow();
    return FormatEvidence.check(
            verifier,
            Optional.of(file),
            SplitEvidence.of(EvidenceFiles.read(folder.resolve("evidence"))),
            TrustAnchor.of(MADE.pin())
                .verify(EvidenceFiles.read(folder.resolve("evidence")).records()),
            Map.of())
        .requireInScope(
            verifier,
            Optional.of(file),
            new Demands(List.of(demand), /* allowSigningInput= */ false));
  }

  private static FormatSigning signing(String format, Path file) {
    boolean certified = Formats.named(format).orElseThrow().parameters().contains("certificate");
    return new FormatSigning(
        new FileFormat(
            format,
            SignatureAlgorithm.RSASSA_PKCS1_V1_5_SHA256,
            certified ? List.of(DishonestRequester.certificate(KEY.publicKey())) : List.of(),
            Map.of()),
        KEY,
        file,
        DishonestRequester.NOW);
  }

  private Path attach(String format, Path file, Octets value) throws IOException {
    Path output = Files.createTempFile(folder, format, "");
    if (format.equals("raw")) {
      return Files.write(output, value.toByteArray());
    }
    FormatSigning signing = signing(format, file);
    signing.attach(signing.prepare(), value, output);
    return output;
  }

  /** Writes the evidence, and returns the signature. */
  private Octets sign(ToBeSigned bytes) throws IOException {
    Instant now = Instant.ofEpochSecond(MADE.ring().record().issued());
    SigningRequest request =
        new SigningRequest(
                1,
                "main",
                "document",
                bytes.algorithm().label(),
                "parallel",
                bytes.digest().hex(),
                bytes.size(),
                bytes.name(),
                "content",
                TestRing.REQUESTER,
                now.getEpochSecond(),
                now.getEpochSecond() + 600,
                "00".repeat(16))
            .withSubject(bytes.subject().orElse(null));
    var identity = MADE.identity(TestRing.REQUESTER);
    SignedRequest signed =
        SignedRequest.sign(request, identity.publicKey().serial(), identity::sign);
    Files.write(folder.resolve("evidence"), TestEvidence.of(MADE, signed, now).octets());
    return TestEvidence.signature(MADE, signed);
  }

  private String verify(Path file, Path signature, String... demands) throws IOException {
    return verify(file, signature, new Demands(List.of(demands), /* allowSigningInput= */ false));
  }

  private String verify(Path file, Path signature, Demands demands) throws IOException {
    Verification.Result result =
        new Verification(
                file.toString(),
                signature,
                Optional.empty(),
                Path.of(""),
                folder.resolve("evidence"),
                () -> TrustAnchor.of(MADE.pin()),
                demands)
            .run();
    assertThat(result.failure().isEmpty()).isEqualTo(result.sentence().startsWith("good"));
    return result.sentence();
  }
}
