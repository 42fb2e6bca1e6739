package io.countersign.sheets.internal.documents;

import static io.countersign.protocol.testing.TestMandates.content;
import static io.countersign.protocol.testing.UnsignedRequests.RSA;
import static io.countersign.protocol.testing.UnsignedRequests.document;
import static io.countersign.protocol.testing.UnsignedRequests.enclosing;
import static io.countersign.sheets.internal.documents.CopyComparison.Verdict.DIFFERS;
import static io.countersign.sheets.internal.documents.CopyComparison.Verdict.UNKNOWN;
import static org.assertj.core.api.Assertions.assertThat;

import io.countersign.client.FileFormat;
import io.countersign.client.ToBeSigned;
import io.countersign.client.internal.SigningKey;
import io.countersign.client.internal.formats.ForeignTrailer;
import io.countersign.client.internal.formats.FormatSigning;
import io.countersign.client.internal.formats.KeyFacts;
import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.evidence.internal.request.KeySignatures;
import io.countersign.protocol.internal.ed25519.Ed25519Keys;
import io.countersign.protocol.internal.licence.Latest;
import io.countersign.protocol.internal.licence.Version;
import io.countersign.protocol.testing.InsecureCards;
import io.countersign.protocol.testing.TestKeySignatures;
import io.countersign.protocol.testing.UnsignedRequests;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.SignatureAlgorithm;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.PublicKey;
import java.security.interfaces.RSAPublicKey;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.bouncycastle.math.ec.rfc8032.Ed25519;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests what a {@link CopyComparison} tells the approver besides its verdict. {@link
 * CopyComparisonIT} has the verdicts for each format.
 */
class CopyExplanationTest {
  private static final PublicKey KEY = InsecureCards.next().getPublic();
  private static final Octets FILE = content("release");
  private static final Octets OTHER = content("another");
  private static final String NO_FILE = "not made from a file";

  @TempDir Path folder;

  @Test
  void onlyAShortTextThatMatchesIsShown() throws IOException {
    String longest = "a".repeat(8 * 1024);

    assertThat(withItself(content(longest)).text()).contains(longest);
    assertThat(withItself(content(longest + "a")).text()).isEmpty();
    assertThat(compare(document("app", FILE), FILE, OTHER).text()).isEmpty();
  }

  @Test
  void aMatchSaysWhatElseIsSigned() throws Exception {
    assertThat(withItself(FILE).detail()).isEqualTo("your copy has the request's digest");
    assertThat(signedAs("sshsig", FILE, FILE).detail()).endsWith("in the format sshsig");
    assertThat(signedAs("openpgp", FILE, FILE).detail())
        .endsWith("a signing time and a key fingerprint");
  }

  @Test
  void bytesThatEndInAnOpenPgpTrailerDifferForThatReason() throws IOException {
    Octets bytes = Octets.ofHex(FILE.hex() + "04000108000004ff00000006");

    for (CopyComparison found :
        List.of(withItself(bytes), compare(enclosing("x509", "c", RSA, bytes), bytes, FILE))) {
      assertThat(found.verdict()).isEqualTo(DIFFERS);
      assertThat(found.because()).isEqualTo(" (" + ForeignTrailer.REASON + ")");
    }
  }

  @Test
  void aCopyIsReadAsAPackageOnlyIfRpmsignMayHaveAsked() throws Exception {
    Octets cut =
        Octets.of(
            Arrays.copyOf(
                Files.readAllBytes(Path.of("../client/src/test/resources/rpm/widget.rpm")), 200));

    assertThat(signedAs("openpgp", FILE, cut).because()).isNotEmpty();
    assertThat(signedAs("openpgp", FILE, OTHER).because()).isEmpty();
    assertThat(signedAs("sshsig", FILE, cut).because()).isEmpty();
    assertThat(signedAs("openpgp", cut, cut).format()).isEqualTo("openpgp");
  }

  @Test
  void aTypedRequestWithoutItsContentIsNotCompared() throws IOException {
    for (String purpose : List.of("x509", "ssh", "licence")) {
      assertThat(compare(enclosing(purpose, "c", RSA, FILE), null, OTHER).detail())
          .contains(NO_FILE);
    }
  }

  @Test
  void aKeySignatureIsMadeFromNoFile() throws IOException {
    Octets binding = TestKeySignatures.ofType(0x18);
    SigningRequest named = document(TestKeySignatures.NAME, binding);

    assertThat(compare(named, binding, FILE).detail()).contains(NO_FILE);
    assertThat(
            compare(
                    named.withSubject(UnsignedRequests.subject(KeySignatures.FORMAT, Map.of())),
                    binding,
                    FILE)
                .detail())
        .contains(NO_FILE);
    assertThat(compare(document("app", binding), binding, FILE).verdict()).isEqualTo(DIFFERS);
    for (Octets noKey : List.of(Octets.EMPTY, OTHER)) {
      assertThat(compare(document(named.name(), noKey), noKey, FILE).verdict()).isEqualTo(DIFFERS);
    }
  }

  @Test
  void anEd25519KeySignatureMayBeAnyHash() throws IOException {
    Octets hash = Octets.of(new byte[64]);
    SigningRequest request =
        enclosing("document", TestKeySignatures.NAME, SignatureAlgorithm.ED25519, hash);

    assertThat(compare(request, hash, FILE).detail()).contains(NO_FILE);
  }

  @Test
  void aDiskImageInPlaceOfACsrIsNotRead() throws IOException {
    Path image = folder.resolve("image");
    try (var sparse = new RandomAccessFile(image.toFile(), "rw")) {
      sparse.setLength(1L << 31);
    }
    CopyComparison found =
        CopyComparison.of(
            enclosing("x509", "c", RSA, FILE),
            KeyFacts.of(KEY, Instant.EPOCH),
            Optional.of(FILE),
            image);

    assertThat(found.detail()).endsWith("give the CSR");
  }

  @Test
  void anotherToolIsSuspectedOnlyIfTheRequestNamesNoFormat() throws IOException {
    Octets xml = content("<SignedInfo/>");

    assertThat(compare(document("a", xml), xml, FILE).verdict()).isEqualTo(UNKNOWN);
    assertThat(compare(document("a (SSH signature)", xml), xml, FILE).verdict()).isEqualTo(DIFFERS);
    assertThat(compare(UnsignedRequests.byDigest("a", xml), null, FILE).verdict())
        .isEqualTo(DIFFERS);
  }

  @Test
  void aLatestStatementIsComparedWithItsPackage() throws IOException {
    Latest latest = new Latest(1, "ring", "pump", new Version("2"), FILE.sha256().hex(), 1, 60);
    Octets bytes = Octets.of(latest.unsigned((RSAPublicKey) KEY).octets());
    SigningRequest request = enclosing("licence", latest.title(), RSA, bytes);

    assertThat(compare(request, bytes, FILE).detail())
        .contains("in the format licence", "confirms none of the other terms");
    assertThat(compare(request, bytes, OTHER).verdict()).isEqualTo(DIFFERS);
  }

  @Test
  void aTrustedCommentIsOneLineAndAnyButTheDefaultMustBeConfirmed() throws Exception {
    String usual = "timestamp:1\tfile:copy\thashed";

    assertThat(withComment(usual + "\nrm -r ~").verdict()).isEqualTo(DIFFERS);
    assertThat(withComment(usual + "\n").verdict()).isEqualTo(DIFFERS);
    assertThat(withComment(usual).format()).isEqualTo("minisign");
    assertThat(withComment(usual).warnings()).isEmpty();

    String other = "timestamp:1\tfile:app-9.9\thashed";
    assertThat(withComment(other).verdict()).isEqualTo(CopyComparison.Verdict.UNKNOWN);
    assertThat(withComment(other).detail()).contains("trusted comment", "file:app-9.9");
    assertThat(withComment(other, "app-9.9").lacksOnlyText()).isTrue();
    assertThat(withComment(other, "timestamp:1 file:app-9.9 hashed").format())
        .isEqualTo("minisign");
  }

  private CopyComparison withComment(String comment, String... confirmed) throws Exception {
    byte[] secret = new byte[32];
    byte[] point = new byte[32];
    Ed25519.generatePublicKey(secret, 0, point, 0);
    SigningKey key =
        new SigningKey("main", Ed25519Keys.of(point), List.of("document"), Instant.EPOCH);
    Path copy = Files.write(folder.resolve("copy"), FILE.toByteArray());
    byte[] hash =
        new FormatSigning(FileFormat.named("minisign"), key, copy, Instant.EPOCH)
            .prepare()
            .content();
    byte[] signed = content(" ".repeat(64) + comment).toByteArray();
    Ed25519.sign(secret, 0, hash, 0, hash.length, signed, 0);
    return CopyComparison.of(
        enclosing(
            "document", "trusted comment of copy", SignatureAlgorithm.ED25519, Octets.of(signed)),
        KeyFacts.of(key.publicKey(), Instant.EPOCH),
        Optional.of(Octets.of(signed)),
        copy,
        List.of(confirmed)::contains);
  }

  private CopyComparison withItself(Octets file) throws IOException {
    return compare(document("app", file), file, file);
  }

  private CopyComparison signedAs(String format, Octets file, Octets copy) throws Exception {
    ToBeSigned signed =
        new FormatSigning(
                new FileFormat(format, RSA, List.of(), Map.of()),
                new SigningKey("main", KEY, List.of("document"), Instant.EPOCH),
                Files.write(folder.resolve("app"), file.toByteArray()),
                Instant.EPOCH)
            .prepare()
            .toBeSigned();
    Octets bytes = signed.content().orElseThrow();
    return compare(document(signed.name(), bytes), bytes, copy);
  }

  private CopyComparison compare(SigningRequest request, @Nullable Octets enclosed, Octets copy)
      throws IOException {
    return CopyComparison.of(
        request,
        KeyFacts.of(KEY, Instant.EPOCH),
        Optional.ofNullable(enclosed),
        Files.write(folder.resolve("copy"), copy.toByteArray()));
  }
}
