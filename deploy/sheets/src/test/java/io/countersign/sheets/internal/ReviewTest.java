package io.countersign.sheets.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.countersign.client.internal.formats.KeyFacts;
import io.countersign.protocol.evidence.Custody;
import io.countersign.protocol.evidence.KeyRevision;
import io.countersign.protocol.evidence.Name;
import io.countersign.protocol.evidence.Purposes;
import io.countersign.protocol.evidence.RecordDraft;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingChange;
import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.internal.licence.Licence;
import io.countersign.protocol.internal.licence.Version;
import io.countersign.protocol.internal.x509.PrincipalNames;
import io.countersign.protocol.testing.TestPeople;
import io.countersign.protocol.testing.TestPurposes;
import io.countersign.protocol.testing.TestRing;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.SignatureAlgorithm;
import io.countersign.sheets.internal.changes.ChangeSentence;
import io.countersign.sheets.internal.changes.Fingerprints;
import io.countersign.sheets.internal.documents.CopyComparison;
import io.countersign.sheets.internal.documents.Reviewer;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.bouncycastle.asn1.ASN1GeneralizedTime;
import org.bouncycastle.asn1.ASN1Integer;
import org.bouncycastle.asn1.ASN1ObjectIdentifier;
import org.bouncycastle.asn1.DEROctetString;
import org.bouncycastle.asn1.DERSequence;
import org.bouncycastle.asn1.DERSet;
import org.bouncycastle.asn1.DERUTCTime;
import org.bouncycastle.asn1.DERUTF8String;
import org.bouncycastle.asn1.ocsp.CertID;
import org.bouncycastle.asn1.ocsp.CertStatus;
import org.bouncycastle.asn1.ocsp.ResponderID;
import org.bouncycastle.asn1.ocsp.ResponseData;
import org.bouncycastle.asn1.ocsp.RevokedInfo;
import org.bouncycastle.asn1.ocsp.SingleResponse;
import org.bouncycastle.asn1.oiw.OIWObjectIdentifiers;
import org.bouncycastle.asn1.pkcs.CertificationRequestInfo;
import org.bouncycastle.asn1.pkcs.PKCSObjectIdentifiers;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x509.AlgorithmIdentifier;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.CRLReason;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.Extensions;
import org.bouncycastle.asn1.x509.ExtensionsGenerator;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.asn1.x509.KeyUsage;
import org.bouncycastle.asn1.x509.SubjectPublicKeyInfo;
import org.bouncycastle.asn1.x509.Time;
import org.bouncycastle.asn1.x509.V2TBSCertListGenerator;
import org.bouncycastle.asn1.x509.V3TBSCertificateGenerator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ReviewTest {
  private static final TestRing MADE = TestRing.shared(2, 3, 3, 2);
  private static final SignatureAlgorithm RS256 = SignatureAlgorithm.RSASSA_PKCS1_V1_5_SHA256;
  private static final Time TIME = new Time(new DERUTCTime("300102030405Z"));
  private static final AlgorithmIdentifier ALGORITHM =
      new AlgorithmIdentifier(PKCSObjectIdentifiers.sha256WithRSAEncryption);
  private static final SubjectPublicKeyInfo KEY =
      SubjectPublicKeyInfo.getInstance(MADE.ring().swa().publicKey().getEncoded());

  @Test
  void textCannotControlTheTerminalOrImitateTheSheet() {
    String text =
        "a\u001b[2J\rb\u202e\nstate     signed\n" + " ".repeat(200) + "you       approved";

    Review review = review(text.getBytes(StandardCharsets.UTF_8), false);

    assertThat(review.lines().stream().skip(1))
        .allMatch(line -> line.startsWith("  | ") && line.length() <= 80)
        .allMatch(line -> line.codePoints().noneMatch(Name::isControl))
        .contains("  | a<U+001B>[2J<U+000D>b<U+202E>");
    assertThat(review.warnings()).singleElement().asString().contains("control");
  }

  @Test
  void aPaddedChangeCannotImitateTheSheetOrAnotherChange() {
    String padded = "title: x" + " ".repeat(68) + "revoke approver bob" + " ".repeat(200) + "end";
    Change change = new Change("change", "approver", List.of("ada"), padded, List.of());

    List<String> lines = new Page(false).finish("record", "one", List.of(change)).lines();

    assertThat(lines).allMatch(line -> line.length() <= 80).last().asString().endsWith("end");
    assertThat(lines.stream().skip(2)).allMatch(line -> line.startsWith("  | " + " ".repeat(8)));
  }

  @Test
  void aRowEndsBetweenWordsUnlessAWordFillsIt() {
    String line = "amber, basalt, cobalt ".repeat(9) + "x".repeat(100);

    List<String> rows = Page.rows(line, "");

    assertThat(String.join("", rows)).isEqualTo(line);
    assertThat(rows)
        .allMatch(row -> row.length() <= 76 && (row.endsWith(" ") || row.endsWith("x")));
  }

  @Test
  void aSubjectIsQuotedAndCut() {
    assertThat(Fingerprints.subject("CN=\"" + "x".repeat(500)))
        .isEqualTo("\"CN=<U+0022>" + "x".repeat(60) + "... (440 more characters)\"");
  }

  @Test
  void longTextIsCutAndSaysSo() {
    byte[] text = ("line\n".repeat(100) + "the end").getBytes(StandardCharsets.UTF_8);

    assertThat(shown(review(text, false))).contains("--full").doesNotContain("the end");
    assertThat(shown(review(text, true))).contains("the end").doesNotContain("--full");
  }

  @Test
  void binaryDataIsNotShown() {
    assertThat(review(new byte[] {1, 0, (byte) 0xff}, true).lines())
        .containsExactly("content   binary data, 3 bytes: compare its digest");
  }

  @Test
  void warnsOfNamesThatLookLikeOthers() {
    assertThat(List.of("p\u0430ypal.pdf", "\uff52elease", "\u0441\u043e\u0440\u0443", "a\u200db"))
        .allMatch(name -> !SafeText.warnings("it", name).isEmpty());
    assertThat(List.of("release-1.0.tgz", "Übergabe café.pdf", "契約書です.pdf", "договор"))
        .allMatch(name -> SafeText.warnings("it", name).isEmpty());
  }

  @Test
  void aCertificateShowsEveryExtension() throws IOException {
    ExtensionsGenerator extensions = new ExtensionsGenerator();
    extensions.addExtension(Extension.basicConstraints, true, new BasicConstraints(true));
    extensions.addExtension(Extension.keyUsage, true, new KeyUsage(KeyUsage.keyCertSign));
    extensions.addExtension(
        Extension.subjectAlternativeName,
        false,
        new GeneralNames(
            new GeneralName[] {
              new GeneralName(GeneralName.dNSName, "example.org"),
              PrincipalNames.of("ada@example.org")
            }));
    extensions.addExtension(new ASN1ObjectIdentifier("1.2.3.4"), true, new DERUTF8String("a\nb"));
    extensions.addExtension(Extension.nameConstraints, false, new byte[] {0x30, 0x7f});
    V3TBSCertificateGenerator certificate = new V3TBSCertificateGenerator();
    certificate.setSerialNumber(new ASN1Integer(255));
    certificate.setSignature(ALGORITHM);
    certificate.setIssuer(new X500Name("CN=Root"));
    certificate.setSubject(new X500Name("O=Example,CN=Issuing"));
    certificate.setStartDate(TIME);
    certificate.setEndDate(TIME);
    certificate.setSubjectPublicKeyInfo(KEY);
    certificate.setExtensions(extensions.generate());

    Review review = review(certificate.generateTBSCertificate().getEncoded(), false);

    assertThat(review.body())
        .contains(
            "subject: CN=Issuing,O=Example",
            "serial: 0xff",
            "valid until: 2030-01-02T03:04:05Z",
            "type (critical): CA, path length unlimited",
            "key usage (critical): keyCertSign",
            "valid for: DNS \"example.org\"",
            "valid for: Windows logon (UPN) \"ada@example.org\"",
            "unknown extension 1.2.3.4 (critical): \"a<U+000A>b\"",
            "name constraints: 307f");
    assertThat(review.headline().map(Headline::text))
        .contains("CA certificate: issue for example.org, ada@example.org, Issuing");
    assertThat(review.items().get(1).label()).isEqualTo("valid for");
    assertThat(review.items()).map(Review.Item::detail).isSorted().endsWith(true);
    assertThat(review.warnings()).hasSize(3).anyMatch(line -> line.contains("log on to Windows"));
  }

  @Test
  void aLongCrlIsSummarized() throws IOException {
    V2TBSCertListGenerator crl = new V2TBSCertListGenerator();
    crl.setSignature(ALGORITHM);
    crl.setIssuer(new X500Name("CN=Root"));
    crl.setThisUpdate(TIME);
    for (int serial = 1; serial <= 32; serial++) {
      crl.addCRLEntry(new ASN1Integer(serial), TIME, CRLReason.keyCompromise);
    }
    byte[] bytes = crl.generateTBSCertList().getEncoded();

    assertThat(shown(review(bytes, false)))
        .contains("entries: 32", "reason keyCompromise", "and 12 more", "--full")
        .doesNotContain("serial 0x20");
    assertThat(shown(review(bytes, true))).contains("serial 0x20");
  }

  @Test
  void showsACsrAndAToken() throws IOException {
    byte[] csr =
        new CertificationRequestInfo(new X500Name("CN=CA"), KEY, new DERSet()).getEncoded();
    String token = base64("{\"alg\":\"RS256\"}") + "." + base64("{\"sub\":\"ada\"}");

    assertThat(shown(review(csr, false))).contains("signing request", "subject: CN=CA", "RSA ");
    assertThat(review(token.getBytes(StandardCharsets.UTF_8), false).body())
        .contains("header: {\"alg\":\"RS256\"}", "{\"sub\":\"ada\"}");
  }

  @Test
  void aRecordIsShownAsItsChangesAndAnEarlyPartAsNone() {
    Ring ring = MADE.ring();
    RingChange change = new TestPeople(MADE).handOver(ring, "ada", "bob", "cy");
    byte[] whole = TestPeople.draft(ring, change).octets();
    byte[] early =
        RecordDraft.of(ring, change.configuration(Instant.now()), 1, 4096).unsigned().octets();

    assertThat(shown(record(ring, whole)))
        .contains("record 1 of ring", "add approver ada", "revoke approver", "Afterwards, for key");
    assertThat(shown(record(ring, early))).contains("part 1 of a longer", "changes nothing yet");
  }

  @Test
  void aRingChangeLeadsWithWhatItDoesAndOmitsUnaffectedKeys() {
    Ring ring = MADE.freshRing();
    TestPeople people = new TestPeople(MADE);
    people.take(ring, people.handOver(ring, "ada", "bob", "cy", "yuri"));

    Review review =
        record(ring, TestPeople.draft(ring, RingChange.of(ring).revoke("yuri")).octets());

    assertThat(review.headline().map(Headline::text)).contains("Ring change: revoke yuri");
    assertThat(shown(review)).doesNotContain("could sign alone");
  }

  @Test
  void aRingChangeLeadsWithTheShareThatItLoses() {
    Ring ring = MADE.freshRing();
    TestPeople people = new TestPeople(MADE);
    List<String> devices = ring.swa().record().devices().stream().map(one -> one.name()).toList();
    RingChange handOver = people.handOver(ring, "ada", "yuri");
    people.take(ring, people.add(handOver, "cy", devices.subList(1, devices.size())));
    Custody.Storage locked = new Custody.Storage(TestRing.MAIN, Custody.Storage.REQUEST, 0);
    people.take(ring, RingChange.of(ring).custody(custody -> custody.with(locked)));

    Review review =
        record(ring, TestPeople.draft(ring, RingChange.of(ring).revoke("yuri")).octets());

    assertThat(review.headline().map(Headline::text))
        .contains(
            "Ring change: lose the share of key main at device-1; revoke yuri; this leaves no spare device");
  }

  @Test
  void aSentenceCountsWhatItLeavesOutAndQuotesFreeText() {
    List<Change> changes =
        Stream.of(
                "approver a",
                "approver b",
                "approver c",
                "approver d",
                "key k",
                "guard g",
                "class c")
            .map(text -> text.split(" ", 2))
            .map(words -> new Change("add", words[0], List.of(words[1]), "", List.of()))
            .toList();

    assertThat(ChangeSentence.of(changes))
        .isEqualTo("add approver a, b, c and 1 more; add key k; add guard g; and 1 more change");
    assertThat(Headline.name("a;   revoke bo\n")).isEqualTo("\"a; revoke bo<U+000A>\"");
  }

  @Test
  void aKeyRevisionIsShownAsItsNewPurposes() {
    Ring ring = MADE.ring();
    KeyRevision revision =
        KeyRevision.of(ring.key(TestRing.MAIN).orElseThrow(), Purposes.ofField("x509"), false);
    SigningRequest request =
        new SigningRequest(
            1,
            TestRing.MAIN,
            Purposes.ADMIN,
            revision.algorithm().label(),
            "any",
            "00".repeat(revision.algorithm().digestLength()),
            1,
            revision.title(),
            "content",
            TestRing.REQUESTER,
            1,
            2,
            "00".repeat(16));

    assertThat(
            shown(Reviewer.review(ring, request, Octets.of(revision.unsigned().octets()), false)))
        .contains("change purposes of key main: x509 (was document");
  }

  @Test
  void aLicenceShowsItsFieldsAndMatchesOnlyItsPackage(@TempDir Path folder) throws IOException {
    Path copy = Files.writeString(folder.resolve("package"), "firmware");
    String sha256 = Octets.of(Files.readAllBytes(copy)).sha256().hex();
    Instant end = Instant.parse("2030-01-02T00:00:00Z");
    Licence licence =
        Licence.of("other", "pump", new Version("2.1"), sha256, 8, Instant.EPOCH, end, "T-1");
    byte[] bytes = licence.unsigned(MADE.ring().swa().publicKey()).octets();
    SigningRequest request =
        TestPurposes.request(MADE, TestRing.MAIN, "licence", licence.title(), bytes, Instant.now())
            .request();

    Review review = Reviewer.review(MADE.ring(), request, Octets.of(bytes), false);

    assertThat(shown(review))
        .contains("product: pump", "version: 2.1", sha256, "for: terminal T-1", "until: " + end);
    assertThat(review.warnings()).singleElement().asString().contains("not this ring");
    Optional<Octets> content = Optional.of(Octets.of(bytes));
    KeyFacts key = KeyFacts.of(MADE.ring(), MADE.ring().swa(), Optional.empty());
    assertThat(CopyComparison.of(request, key, content, copy).format()).isEqualTo("licence");
    assertThat(
            CopyComparison.of(request, key, content, Files.writeString(copy, "Firmware")).format())
        .isEmpty();
  }

  @Test
  void anOcspResponseNamesTheReasonOfARevocation() throws IOException {
    ASN1GeneralizedTime time = new ASN1GeneralizedTime("20300102000000Z");
    DEROctetString hash = new DEROctetString(new byte[20]);
    SingleResponse answer =
        new SingleResponse(
            new CertID(
                new AlgorithmIdentifier(OIWObjectIdentifiers.idSHA1),
                hash,
                hash,
                new ASN1Integer(7)),
            new CertStatus(new RevokedInfo(time, CRLReason.lookup(CRLReason.keyCompromise))),
            time,
            time,
            (Extensions) null);
    ResponseData data =
        new ResponseData(new ResponderID(hash), time, new DERSequence(answer), (Extensions) null);

    assertThat(shown(review(data.getEncoded(), true)))
        .contains("is revoked since 2030-01-02T00:00:00Z (keyCompromise)");
  }

  private static Review record(Ring ring, byte[] bytes) {
    return Reviewer.review(
        ring, MADE.adminRequest(bytes, Instant.now()).request(), Octets.of(bytes), false);
  }

  private static Review review(byte[] bytes, boolean full) {
    SigningRequest request = MADE.request(bytes, RS256, "any", Instant.now()).request();
    return Reviewer.review(MADE.ring(), request, Octets.of(bytes), full);
  }

  private static String shown(Review review) {
    return String.join("\n", review.lines());
  }

  private static String base64(String text) {
    return Base64.getUrlEncoder()
        .withoutPadding()
        .encodeToString(text.getBytes(StandardCharsets.UTF_8));
  }
}
