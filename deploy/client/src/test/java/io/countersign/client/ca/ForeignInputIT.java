package io.countersign.client.ca;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.countersign.client.ca.internal.ChainRemarks;
import io.countersign.client.ca.internal.PkiFile;
import io.countersign.client.ca.internal.SerialLookup;
import io.countersign.client.ca.internal.Serials;
import io.countersign.client.internal.LocalSigner;
import io.countersign.protocol.internal.chain.KeyChain;
import io.countersign.protocol.internal.x509.PrincipalNames;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.PrivateKey;
import java.security.Signature;
import java.security.cert.X509Certificate;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.bouncycastle.asn1.ASN1Encodable;
import org.bouncycastle.asn1.ASN1Integer;
import org.bouncycastle.asn1.ASN1ObjectIdentifier;
import org.bouncycastle.asn1.BERSequence;
import org.bouncycastle.asn1.DERBitString;
import org.bouncycastle.asn1.DEROctetString;
import org.bouncycastle.asn1.DERUTF8String;
import org.bouncycastle.asn1.DLSequence;
import org.bouncycastle.asn1.DLSet;
import org.bouncycastle.asn1.DLTaggedObject;
import org.bouncycastle.asn1.pkcs.PKCSObjectIdentifiers;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x500.style.BCStyle;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralSubtree;
import org.bouncycastle.asn1.x509.KeyUsage;
import org.bouncycastle.asn1.x509.NameConstraints;
import org.bouncycastle.asn1.x509.OtherName;
import org.bouncycastle.asn1.x509.SubjectPublicKeyInfo;
import org.bouncycastle.asn1.x9.X9ObjectIdentifiers;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;
import org.bouncycastle.pkcs.PKCS10CertificationRequestBuilder;
import org.bouncycastle.util.Arrays;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Requests, chains and serial numbers as other programs write them. */
class ForeignInputIT {
  private static final Instant NOW = Instant.parse("2030-01-01T00:00:00Z");
  private static final LocalSigner PARENT = FakeRing.SIGNERS.get("sub");
  private static final ASN1ObjectIdentifier STANDARD =
      PKCSObjectIdentifiers.pkcs_9_at_extensionRequest;
  private static final ASN1ObjectIdentifier MICROSOFT =
      new ASN1ObjectIdentifier("1.3.6.1.4.1.311.2.1.14");
  private static final X500Name DESK = new X500Name("CN=Front Desk");
  private static final Extension CA =
      Der.extension(Extension.basicConstraints, true, new BasicConstraints(true));

  @TempDir Path directory;

  private final FakeRing ring = new FakeRing();
  private final CertificateAuthority ca =
      new CertificateAuthority(
          ring, "ca", Clock.fixed(NOW, ZoneOffset.UTC), new Random(1), () -> {});
  private final List<String> notes = new ArrayList<>();

  @Test
  void namesAreFoundUnderEitherAttribute() throws Exception {
    assertThat(request(DESK, extensions(STANDARD)).names()).isEmpty();
    assertThat(request(DESK, extensions(STANDARD, names())).names()).isEmpty();
    assertThat(request(DESK, extensions(MICROSOFT, names(dns("a.org")))).names())
        .containsExactly("DNS:a.org");
    assertThat(
            request(DESK, extensions(STANDARD, names(dns("a.org")), names(dns("b.org")))).names())
        .containsExactly("DNS:a.org", "DNS:b.org");

    importUnder();
    X509Certificate issued =
        issue(
            request(
                DESK,
                extensions(MICROSOFT, names(dns("a.org"), dns("b.org"))),
                extensions(STANDARD, names(dns("a.org")), CA)));
    assertThat(issued.getSubjectAlternativeNames()).containsExactly(List.of(2, "a.org"));
    assertThat(String.join("\n", notes))
        .contains("not used: DNS:b.org.", "not copied: basicConstraints");
  }

  @Test
  void eachKindOfNameIsCertifiedUnchangedOrNamed() throws Exception {
    importUnder();
    Extension wanted =
        names(
            PrincipalNames.of("J\u00f6@corp.example.com"),
            new GeneralName(GeneralName.iPAddress, "::ffff:10.0.0.1"));
    assertThat(
            issue(request(DESK, extensions(STANDARD, wanted)))
                .getExtensionValue(Extension.subjectAlternativeName.getId()))
        .isEqualTo(Der.of(wanted.getExtnValue()));
    assertThat(Names.alternative("otherName:msUPN;UTF8:a@b.org"))
        .isEqualTo(Names.alternative("UPN:a@b.org"));

    OtherName guid =
        new OtherName(
            new ASN1ObjectIdentifier("1.3.6.1.4.1.311.25.1"), new DEROctetString(new byte[16]));
    CertificateRequest controller =
        request(DESK, extensions(STANDARD, names(new GeneralName(GeneralName.otherName, guid))));
    refused("GUID of a domain controller", () -> issue(controller));
    assertThat(issue(controller.withNames(List.of("DNS:dc.a.org")))).isNotNull();
    refused(
        "'dirName:CN=Front Desk' is a directory name",
        () -> issue(request(DESK, extensions(STANDARD, names(new GeneralName(DESK))))));
    refused("its own --san", () -> Names.alternative("URI:https://a.org/,DNS:b.org"));
    refused("user principal name", () -> Names.alternative("UPN:a@b.org@c.org"));
  }

  @Test
  void theSignatureCoversAnUnsortedSetAsItCame() throws Exception {
    importUnder();
    ASN1Encodable[] joined = {
      sequence(BCStyle.CN, new DERUTF8String("The Router")),
      sequence(BCStyle.OU, new DERUTF8String("IT"))
    };
    assertThat(Issuer.subject(issue(request(sequence(new DLSet(joined))))))
        .isEqualTo("OU=IT+CN=The Router");
  }

  @Test
  void aCompressedPointIsCertifiedInFull() throws Exception {
    KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
    generator.initialize(256);
    KeyPair pair = generator.generateKeyPair();
    SubjectPublicKeyInfo full = SubjectPublicKeyInfo.getInstance(pair.getPublic().getEncoded());
    byte[] point = full.getPublicKeyData().getBytes();
    byte[] compressed = Arrays.copyOf(point, 33);
    compressed[0] = (byte) (2 + (point[64] & 1));
    byte[] der =
        new PKCS10CertificationRequestBuilder(
                DESK, new SubjectPublicKeyInfo(full.getAlgorithm(), compressed))
            .build(new JcaContentSignerBuilder("SHA256withECDSA").build(pair.getPrivate()))
            .getEncoded();
    importUnder();

    assertThat(issue(CertificateRequest.parse(der)).getPublicKey()).isEqualTo(pair.getPublic());
    assertThat(notes).anyMatch(note -> note.contains("compressed"));
  }

  @Test
  void aRequestFileIsReadOrItsContentIsNamed() throws Exception {
    byte[] der = csr(DESK);
    for (byte[] saved :
        List.of(Base64.getMimeEncoder().encode(der), Arrays.append(der, (byte) '\n'))) {
      assertThat(CertificateRequest.read(file(saved)).subject()).isEqualTo("CN=Front Desk");
    }
    refused("2 requests", () -> CertificateRequest.read(file(Arrays.concatenate(der, der))));
    refused("it is a certificate, not", () -> CertificateRequest.parse(Der.of(root(400))));
    refused("PKCS#7", () -> CertificateRequest.parse(bundle(root(400))));
    refused("it is a certificate request", () -> CertificateAuthority.readCertificates(file(der)));
    ASN1Encodable[] parts = DLSequence.getInstance(der).toArray();
    parts[1] = sequence(X9ObjectIdentifiers.ecdsa_with_SHA256);
    refused("does not fit its key", () -> CertificateRequest.parse(Der.of(sequence(parts))));
  }

  @Test
  void aChainIsReadFromEachContainer() throws Exception {
    X509Certificate own = own(CA);
    X509Certificate root = root(400);
    byte[] bundle = bundle(own, root);
    String pem = new String(PkiFile.CERTIFICATE.pem(bundle), US_ASCII);
    for (byte[] saved :
        List.of(
            bundle,
            pem.getBytes(US_ASCII),
            pem.replace("CERTIFICATE", "PKCS7").getBytes(US_ASCII),
            Base64.getEncoder().encode(bundle),
            Arrays.concatenate(Der.of(own), Der.of(root)))) {
      assertThat(CertificateAuthority.readCertificates(file(saved))).containsExactly(own, root);
    }
    refused("without certificates", () -> CertificateAuthority.readCertificates(file(bundle())));
  }

  @Test
  void aRootMayHaveVersion1AndComeWithItsExpiredForerunner() throws Exception {
    X509Certificate own = own(CA);
    List<X509Certificate> given = List.of(root(-1), root(400), own);

    assertThat(ca.importChain(given, false)).containsExactly(own, root(400));
    assertThat(ca.chain().get(1).getVersion()).isEqualTo(1);
    assertThat(ChainRemarks.of(given, ca.chain())).singleElement().asString().contains("left out");
    refused("version 1 and is no root", () -> ca.importChain(List.of(own(), root(400)), false));
  }

  @Test
  void aCertificateWithoutCrlSignIsNotImportedButAStoredOneOpens() throws Exception {
    X509Certificate own =
        own(CA, Der.extension(Extension.keyUsage, true, new KeyUsage(KeyUsage.keyCertSign)));
    refused("lacks cRLSign", () -> ca.importChain(List.of(own), false));

    CaKey key = new CaKey("ca", LocalSigner.MAIN.key().publicKey());
    new StoredChain(ring, key).store(new KeyChain(StoredChain.encoded(List.of(own))));
    ca.crl(CrlOptions.DEFAULT).onProgress(notes::add).run(Duration.ZERO);
    assertThat(notes).anyMatch(note -> note.contains("lacks cRLSign"));
  }

  @Test
  void anEmptyConstraintPermitsAllNamesOfItsType() throws Exception {
    importUnder(
        PrincipalNames.of(""),
        new GeneralName(GeneralName.rfc822Name, ""),
        new GeneralName(GeneralName.iPAddress, new DEROctetString(new byte[0])),
        new GeneralName(X500Name.getInstance(sequence())),
        dns("a.org"));

    assertThat(named("DNS:w.a.org", "email:a@b.org", "UPN:a@b.org", "IP:10.0.0.1")).isNotNull();
    assertThat(notes).filteredOn(note -> note.contains("OpenSSL will reject")).hasSize(2);
    refused("forbid DNS:b.org", () -> named("DNS:b.org"));
    assertThat(ChainRemarks.of(List.of(), ca.chain()).get(0)).contains("Java cannot read");
  }

  @Test
  void constraintsBindUserPrincipalNames() throws Exception {
    GeneralName mail = new GeneralName(GeneralName.rfc822Name, "b.org");
    importUnder(PrincipalNames.of("@a.org"), PrincipalNames.of(".corp.org"), mail);
    assertThat(named("UPN:x@A.org", "UPN:x@eu.corp.org")).isNotNull();
    for (String name : List.of("UPN:x@b.org", "UPN:x@eu.a.org", "UPN:x@corp.org")) {
      refused("forbid " + name, () -> named(name));
    }
    importUnder(mail, dns("a.org"));
    assertThat(named("UPN:x@b.org")).isNotNull();
    refused("forbid UPN:x@a.org", () -> named("UPN:x@a.org"));
    importUnder(dns("a.org"));
    assertThat(named("UPN:x@corp.a.org")).isNotNull();
    refused("forbid UPN:x@b.org", () -> named("UPN:x@b.org"));
  }

  @Test
  void constraintsBindWhatVerifiersFindInTheSubject() throws Exception {
    importUnder(dns("a.org"), new GeneralName(GeneralName.rfc822Name, "a.org"));
    CertificateRequest request = request(DESK);

    refused("forbid DNS:alice, which Java", () -> issue(request.withSubject("CN=alice")));
    refused("forbid DNS:b.org", () -> issue(request.withSubject("CN=b.org")));
    refused("mail address x@b.org", () -> issue(request.withSubject("E=x@b.org,CN=A B")));
    assertThat(issue(request.withSubject("CN=alice").withNames(List.of("DNS:alice.a.org"))))
        .isNotNull();
    assertThat(issue(request.withSubject("E=x@a.org,CN=A B"))).isNotNull();
  }

  @Test
  void aCommonNameThatIsRepeatedAsADnsNameIsLeftOutUnlessItIsOne() throws Exception {
    importUnder();
    CertificateRequest repeated = request(DESK, extensions(STANDARD, names(dns("Front Desk"))));
    assertThat(issue(repeated).getSubjectAlternativeNames()).isNull();
    assertThat(notes).anyMatch(note -> note.contains("repeats its common name"));
    CertificateRequest host =
        request(new X500Name("CN=a.org"), extensions(STANDARD, names(dns("a.org"))));
    assertThat(issue(host).getSubjectAlternativeNames()).containsExactly(List.of(2, "a.org"));
    refused(
        "is not a DNS name",
        () -> issue(request(DESK, extensions(STANDARD, names(dns("Back Desk"))))));
    refused(
        "needs a DNS name",
        () -> ca.issue(repeated, CertificateOptions.of(Profile.SERVER)).run(Duration.ZERO));
  }

  @Test
  void aDecimalSerialNumberNeverRevokesAnotherNumber() throws Exception {
    importUnder();
    BigInteger serial = issue(request(DESK)).getSerialNumber();
    String unknown = serial.add(BigInteger.ONE).toString();
    for (boolean allowUnknown : new boolean[] {false, true}) {
      assertThat(resolve(serial.toString(), allowUnknown)).isEqualTo(serial);
      refused(
          "0x%x if it is decimal".formatted(new BigInteger(unknown)),
          () -> resolve(unknown, allowUnknown));
    }
    refused("write 0x77 if it is hexadecimal, or 0x4d", () -> resolve("77", false));
    assertThat(resolve("77", true)).isEqualTo(0x77);
    assertThat(notes).anyMatch(note -> note.contains("77 is read as hexadecimal"));
    for (String text : List.of("0x1234", "4660 (0x1234)", "\u200e12 34", "serial=1234")) {
      assertThat(resolve(text, false)).isEqualTo(0x1234);
    }
    assertThat(Serials.typed(BigInteger.ONE.shiftLeft(158).toString()).value().bitLength())
        .isEqualTo(159);
  }

  private BigInteger resolve(String text, boolean allowUnknown) throws InterruptedException {
    return SerialLookup.resolve(ca, List.of(Serials.typed(text)), allowUnknown, notes::add).get(0);
  }

  private X509Certificate named(String... names) throws Exception {
    return issue(request(DESK).withNames(List.of(names)));
  }

  private X509Certificate issue(CertificateRequest request) throws Exception {
    return ca.issue(request, CertificateOptions.of(Profile.CLIENT))
        .onProgress(notes::add)
        .run(Duration.ZERO)
        .value()
        .orElseThrow()
        .get(0);
  }

  private void importUnder(GeneralName... permitted) throws Exception {
    GeneralSubtree[] subtrees =
        Stream.of(permitted).map(GeneralSubtree::new).toArray(GeneralSubtree[]::new);
    X509Certificate own =
        permitted.length == 0
            ? own(CA)
            : own(
                CA,
                Der.extension(
                    Extension.nameConstraints, true, new NameConstraints(subtrees, null)));
    ca.importChain(List.of(own, root(400)), false);
  }

  private Path file(byte[] content) throws Exception {
    return Files.write(directory.resolve("file"), content);
  }

  private static X509Certificate root(int days) throws Exception {
    return certificate("CN=The Parent", PARENT, days);
  }

  private static X509Certificate own(Extension... extensions) throws Exception {
    return certificate("CN=Issuing CA", LocalSigner.MAIN, 300, extensions);
  }

  /** Returns a certificate from the parent. Without extensions it has version 1. */
  private static X509Certificate certificate(
      String subject, LocalSigner holder, int days, Extension... extensions) throws Exception {
    List<ASN1Encodable> fields =
        new ArrayList<>(
            List.of(
                new ASN1Integer(days + 2L),
                Der.SHA256_WITH_RSA,
                new X500Name("CN=The Parent"),
                sequence(
                    Der.time(NOW.minus(Duration.ofDays(9))),
                    Der.time(NOW.plus(Duration.ofDays(days)))),
                new X500Name(subject),
                key(holder)));
    if (extensions.length > 0) {
      fields.add(0, new DLTaggedObject(0, new ASN1Integer(2)));
      fields.add(new DLTaggedObject(3, sequence(extensions)));
    }
    return Der.foreignCertificate(signed(sequence(fields.toArray(ASN1Encodable[]::new))));
  }

  /** Returns PKCS#7 with an indefinite length, as some CAs write it. */
  private static byte[] bundle(X509Certificate... certificates) throws Exception {
    DLSet all =
        new DLSet(Stream.of(certificates).map(Der::structure).toArray(ASN1Encodable[]::new));
    DLSequence data =
        sequence(
            new ASN1Integer(1),
            new DLSet(),
            sequence(PKCSObjectIdentifiers.data),
            new DLTaggedObject(false, 0, all),
            new DLSet());
    return new BERSequence(
            new ASN1Encodable[] {PKCSObjectIdentifiers.signedData, new DLTaggedObject(0, data)})
        .getEncoded();
  }

  private static CertificateRequest request(ASN1Encodable subject, ASN1Encodable... attributes)
      throws Exception {
    return CertificateRequest.parse(csr(subject, attributes));
  }

  private static byte[] csr(ASN1Encodable subject, ASN1Encodable... attributes) throws Exception {
    return signed(
        sequence(
            new ASN1Integer(0),
            subject,
            key(PARENT),
            new DLTaggedObject(false, 0, new DLSet(attributes))));
  }

  /** Signs the fields without sorting their sets. */
  private static byte[] signed(DLSequence content) throws Exception {
    PrivateKey key = PARENT.privateKey();
    Signature signer = Signature.getInstance("SHA256withRSA");
    signer.initSign(key);
    signer.update(content.getEncoded());
    return sequence(content, Der.SHA256_WITH_RSA, new DERBitString(signer.sign())).getEncoded();
  }

  private static SubjectPublicKeyInfo key(LocalSigner holder) {
    return SubjectPublicKeyInfo.getInstance(holder.key().publicKey().getEncoded());
  }

  private static ASN1Encodable extensions(ASN1ObjectIdentifier type, Extension... extensions) {
    return sequence(type, new DLSet(sequence(extensions)));
  }

  private static Extension names(GeneralName... names) {
    return Der.extension(Extension.subjectAlternativeName, false, sequence(names));
  }

  private static GeneralName dns(String name) {
    return new GeneralName(GeneralName.dNSName, name);
  }

  private static DLSequence sequence(ASN1Encodable... elements) {
    return new DLSequence(elements);
  }

  private static void refused(String reason, ThrowingCallable call) {
    assertThatThrownBy(call)
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining(reason);
  }
}
