package io.countersign.client.internal.formats;

import static org.assertj.core.api.Assertions.assertThat;

import io.countersign.client.FileFormat;
import io.countersign.client.ToBeSigned;
import io.countersign.client.internal.DocumentDigests;
import io.countersign.client.internal.Prepared;
import io.countersign.client.internal.SigningKey;
import io.countersign.client.internal.formats.SubjectCheck.Verdict;
import io.countersign.protocol.evidence.FileSubject;
import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.internal.ed25519.Ed25519Keys;
import io.countersign.protocol.thresholdrsa.SignatureAlgorithm;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.bouncycastle.math.ec.rfc8032.Ed25519;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SubjectCheckTest {
  @TempDir private Path folder;

  @ParameterizedTest
  @ValueSource(strings = {"cms", "jar", "jws", "openpgp", "openpgp-clear", "sshsig", "sigstore"})
  void onlyTheFileThatGivesTheSignedBytesConfirmsASubject(String format) throws IOException {
    Path good = file(format, "good");
    Path evil = file(format, "evil");
    ToBeSigned honest = prepare(format, good);
    FileSubject subject = honest.subject().orElseThrow();
    ToBeSigned disguised = prepare(format, evil).withSubject(subject);

    assertThat(subject.name()).isEqualTo("good");
    assertThat(check(honest, good)).isEqualTo(Verdict.CONFIRMED);
    assertThat(check(honest, evil)).isEqualTo(Verdict.DIFFERS);
    assertThat(check(honest, Files.write(folder.resolve("zero"), new byte[1])))
        .isEqualTo(Verdict.DIFFERS);
    assertThat(check(disguised, good)).isEqualTo(Verdict.FALSE_CLAIM);
    assertThat(check(disguised, evil))
        .isEqualTo(
            Set.of("jar", "jws", "openpgp-clear").contains(format)
                ? Verdict.SAME_CONTENT
                : Verdict.FALSE_CLAIM);
    assertThat(check(stating(honest, format, "audited", "yes"), good))
        .isEqualTo(Verdict.FALSE_CLAIM);
    for (String name : subject.parameters().keySet()) {
      for (String value : List.of("x", "2", "2025-13-01T12:00:00Z", "2161-07-08T18:28:16Z")) {
        assertThat(check(stating(honest, format, name, value), good))
            .isIn(Verdict.UNKNOWN, Verdict.FALSE_CLAIM);
      }
    }
  }

  @Test
  void aSignedCopyHasTheSameContent() throws IOException {
    Path jar = file("jar", "good");
    Path signed = Signings.sign(Signings.certified("jar", Signings.KEY), Signings.KEY, jar);

    assertThat(check(prepare("jar", jar), signed)).isEqualTo(Verdict.SAME_CONTENT);
  }

  @Test
  void aFormatOfALaterReleaseCannotBeCompared() throws IOException {
    Path good = file("sshsig", "good");

    assertThat(check(stating(prepare("sshsig", good), "later", "a", "b"), good))
        .isEqualTo(Verdict.UNKNOWN);
  }

  @Test
  void aRawSignatureUnderAnotherHashStatesTheSha256() throws IOException {
    var algorithm = SignatureAlgorithm.RSASSA_PKCS1_V1_5_SHA512;
    Path good = file("raw", "good");
    FileSubject subject =
        RawSubject.of(
                "good", algorithm, 4, Map.of("SHA-256", DocumentDigests.hash("SHA-256", good)))
            .orElseThrow();

    assertThat(
            check(
                ToBeSigned.of("good", "document", algorithm, Files.readAllBytes(good))
                    .withSubject(subject),
                good))
        .isEqualTo(Verdict.CONFIRMED);
    assertThat(
            check(
                ToBeSigned.of("good", "document", algorithm, new byte[4]).withSubject(subject),
                good))
        .isEqualTo(Verdict.FALSE_CLAIM);
  }

  @Test
  void bothRequestsOfMinisignAreTiedToTheFile() throws IOException {
    byte[] secret = new byte[32];
    byte[] point = new byte[32];
    Ed25519.generatePublicKey(secret, 0, point, 0);
    SigningKey key =
        new SigningKey("main", Ed25519Keys.of(point), List.of("document"), Signings.NOW);
    Path good = file("minisign", "good");
    Prepared first =
        new FormatSigning(FileFormat.named("minisign"), key, good, Signings.NOW).prepare();
    byte[] comment = (" ".repeat(64) + "timestamp:1").getBytes(StandardCharsets.US_ASCII);
    Ed25519.sign(secret, 0, first.content(), 0, 64, comment, 0);
    ToBeSigned second =
        ToBeSigned.of("comment", "document", SignatureAlgorithm.ED25519, comment)
            .withSubject(first.toBeSigned().subject().orElseThrow());

    for (ToBeSigned one :
        List.of(first.toBeSigned(), stating(second, "minisign", "part", "comment"))) {
      assertThat(check(one, key, good)).isEqualTo(Verdict.CONFIRMED);
      assertThat(check(one, key, file("minisign", "evil"))).isEqualTo(Verdict.DIFFERS);
    }
  }

  private Path file(String format, String text) throws IOException {
    Path file = Files.writeString(folder.resolve(text), text);
    if (format.equals("jar")) {
      try (ZipOutputStream zip = new ZipOutputStream(Files.newOutputStream(file))) {
        zip.putNextEntry(new ZipEntry(text));
      }
    }
    return file;
  }

  private static ToBeSigned prepare(String format, Path file) throws IOException {
    boolean certified = Set.of("cms", "jar", "jws").contains(format);
    return Signings.prepare(
            certified ? Signings.certified(format, Signings.KEY) : FileFormat.named(format), file)
        .toBeSigned();
  }

  private static ToBeSigned stating(ToBeSigned bytes, String format, String name, String value) {
    FileSubject own = bytes.subject().orElseThrow();
    Map<String, String> parameters = new HashMap<>(own.parameters());
    parameters.put(name, value);
    return bytes.withSubject(
        new FileSubject(own.name(), own.size(), own.sha256(), format, parameters));
  }

  private static Verdict check(ToBeSigned bytes, Path copy) throws IOException {
    return check(bytes, Signings.KEY.key(), copy);
  }

  private static Verdict check(ToBeSigned bytes, SigningKey key, Path copy) throws IOException {
    SigningRequest request =
        Signings.request(bytes, true).withSubject(bytes.subject().orElseThrow());
    return SubjectCheck.of(request, key.publicKey(), bytes.content(), copy).verdict();
  }
}
