package io.countersign.sheets.internal.documents;

import static io.countersign.protocol.thresholdrsa.SignatureAlgorithm.ED25519;
import static io.countersign.protocol.thresholdrsa.SignatureAlgorithm.RSASSA_PKCS1_V1_5_SHA256;
import static io.countersign.protocol.thresholdrsa.SignatureAlgorithm.RSASSA_PKCS1_V1_5_SHA384;
import static io.countersign.protocol.thresholdrsa.SignatureAlgorithm.RSASSA_PKCS1_V1_5_SHA512;
import static io.countersign.protocol.thresholdrsa.SignatureAlgorithm.RSASSA_PSS_SHA256;
import static io.countersign.sheets.internal.documents.CopyComparison.Verdict.DIFFERS;
import static io.countersign.sheets.internal.documents.CopyComparison.Verdict.MATCHES;
import static io.countersign.sheets.internal.documents.CopyComparison.Verdict.UNKNOWN;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.countersign.client.FileFormat;
import io.countersign.client.ToBeSigned;
import io.countersign.client.ca.internal.PkiFile;
import io.countersign.client.internal.DocumentDigests;
import io.countersign.client.internal.Prepared;
import io.countersign.client.internal.SigningKey;
import io.countersign.client.internal.formats.FormatSigning;
import io.countersign.client.internal.formats.KeyFacts;
import io.countersign.client.internal.openpgp.KeyCertification;
import io.countersign.client.internal.openpgp.KeySignature;
import io.countersign.client.internal.rpm.RpmPackage;
import io.countersign.protocol.evidence.FileSubject;
import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.evidence.internal.request.KeySignatures;
import io.countersign.protocol.internal.ed25519.Ed25519Keys;
import io.countersign.protocol.internal.ssh.SshCertificate;
import io.countersign.protocol.internal.ssh.SshEncoding;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.SignatureAlgorithm;
import io.countersign.sheets.internal.CopyFiles;
import io.countersign.sheets.internal.documents.CopyComparison.Verdict;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyFactory;
import java.security.PublicKey;
import java.security.cert.X509Certificate;
import java.security.spec.RSAPublicKeySpec;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Date;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;
import org.bouncycastle.asn1.ASN1Encodable;
import org.bouncycastle.asn1.DEROctetString;
import org.bouncycastle.asn1.DERSet;
import org.bouncycastle.asn1.cms.Attribute;
import org.bouncycastle.asn1.cms.CMSAttributes;
import org.bouncycastle.asn1.cms.CMSObjectIdentifiers;
import org.bouncycastle.asn1.edec.EdECObjectIdentifiers;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x509.AlgorithmIdentifier;
import org.bouncycastle.cert.jcajce.JcaX509CertificateConverter;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.crypto.params.Ed25519PrivateKeyParameters;
import org.bouncycastle.crypto.signers.Ed25519Signer;
import org.bouncycastle.operator.ContentSigner;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.bc.BcEdECContentSignerBuilder;
import org.bouncycastle.pkcs.jcajce.JcaPKCS10CertificationRequestBuilder;
import org.bouncycastle.util.Arrays;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Compares copies for each format, key type and size. The page's {@code copy.test.js} must reach
 * the same verdicts for the same requests, which {@code -Dcountersign.regenerate=true} freezes.
 * Only that run also has the files of 50 MB, which take the same code and much longer.
 */
@SuppressWarnings("NullAway.Init")
class CopyComparisonIT {
  private static final Path FROZEN = Path.of("../acceptance/web/copy-vectors.json.gz");
  private static final boolean REGENERATE = Boolean.getBoolean("countersign.regenerate");
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final Instant NOW = Instant.parse("2030-01-02T03:04:05Z");
  private static final X500Name SUBJECT = new X500Name("CN=Signer");
  private static final Ed25519PrivateKeyParameters SECRET = secret(1);
  private static final SignatureAlgorithm RSA = RSASSA_PKCS1_V1_5_SHA256;
  private static final String LINE = "Größe: one line of a release \t\r\n- and another\n";
  private static final String MANIFEST = "META-INF/MANIFEST.MF";
  private static final String SAMPLES = "client/src/test/resources/";
  private static final int SMALL = 300;
  private static final int OVER_LIMIT = (1 << 20) + 77;
  private static final int LARGE = 50_000_000;

  /** A request's fields, a file's name, and what comparing the two gives. */
  private record Case(Map<String, Object> wanted, String file, String verdict, String format) {}

  private final List<Case> cases = new ArrayList<>();
  private CopyFiles files;
  private SigningKey rsa;
  private SigningKey edwards;

  @BeforeEach
  void makeKeys(@TempDir Path folder) throws Exception {
    files = new CopyFiles(folder);
    BigInteger modulus = BigInteger.ONE.shiftLeft(2047).add(BigInteger.ONE);
    rsa =
        key(
            KeyFactory.getInstance("RSA")
                .generatePublic(new RSAPublicKeySpec(modulus, BigInteger.valueOf(65_537))));
    edwards = key(publicKey(SECRET));
  }

  @Test
  void judgesEveryFormatAsThePageDoes() throws Exception {
    table(SMALL);
    table(OVER_LIMIT);
    texts();
    jars();
    sshCertificates();
    withoutAFile();
    otherTools();
    falseSubjects();
    packages();
    rpmsign();
    rpmsignWithoutPayloadDigest();
    int usual = cases.size();
    if (REGENERATE) {
      table(LARGE);
    }

    JsonNode now =
        JSON.readTree(JSON.writeValueAsBytes(Map.of("files", files.recipes, "cases", cases)));
    if (REGENERATE) {
      try (OutputStream out = new GZIPOutputStream(Files.newOutputStream(FROZEN))) {
        JSON.writeValue(out, now);
      }
    }
    try (InputStream in = new GZIPInputStream(Files.newInputStream(FROZEN))) {
      JsonNode frozen = JSON.readTree(in).get("cases");
      assertThat(
              IntStream.range(0, usual)
                  .filter(at -> !now.get("cases").get(at).equals(frozen.get(at))))
          .as("the page's vectors are current; renew them with -Dcountersign.regenerate=true")
          .isEmpty();
    }
  }

  private void table(int size) throws Exception {
    Path file = files.add("text-" + size, new CopyFiles.Recipe(LINE.getBytes(UTF_8), size));
    Path other =
        files.add(
            "other-" + size, new CopyFiles.Recipe(LINE.replace('G', 'g').getBytes(UTF_8), size));
    List<SignatureAlgorithm> hashes =
        size == SMALL ? List.of(RSA, RSASSA_PKCS1_V1_5_SHA512, ED25519) : List.of(RSA, ED25519);
    List<Map.Entry<String, ToBeSigned>> requests = new ArrayList<>();
    for (SignatureAlgorithm algorithm : hashes) {
      for (String format : List.of("cms", "openpgp", "openpgp-clear", "sshsig", "jws")) {
        if (size == SMALL || !format.equals("jws")) {
          requests.add(Map.entry(format, prepare(format, algorithm, file).toBeSigned()));
        }
      }
      if (size == SMALL || algorithm != ED25519) {
        requests.add(Map.entry("raw", raw(algorithm, file)));
      }
    }
    requests.add(Map.entry("raw", raw(RSASSA_PSS_SHA256, file)));
    requests.add(Map.entry("raw", prepare("sigstore", RSA, file).toBeSigned()));
    if (size != LARGE) {
      requests.add(Map.entry("cms", prepare("cms", RSASSA_PSS_SHA256, file).toBeSigned()));
      requests.add(
          Map.entry("openpgp", prepare("openpgp", RSASSA_PKCS1_V1_5_SHA384, file).toBeSigned()));
    }
    Prepared minisign = prepare("minisign", ED25519, file);
    requests.add(Map.entry("minisign", minisign.toBeSigned()));
    requests.add(Map.entry("minisign", comment(minisign, SECRET)));
    for (Map.Entry<String, ToBeSigned> request : requests) {
      expect(request.getValue(), file, MATCHES, request.getKey());
      if (size != LARGE) {
        expect(request.getValue(), other, DIFFERS, "");
      }
    }
    Path jar = files.jar("jar-" + size, "a.bin", "x".repeat(size));
    expect(prepare("jar", RSA, jar).toBeSigned(), jar, MATCHES, "jar");
    if (size == SMALL) {
      expect(comment(minisign, secret(2)), file, DIFFERS, "");
      for (String own : List.of("Release 9.9", "timestamp:1\tfile:app-9.9\thashed")) {
        expect(
            comment(minisign.withState(Map.of(Prepared.COMMENT, own)), SECRET), file, UNKNOWN, "");
      }
    }
  }

  private void texts() throws Exception {
    Path text = files.add("lines", "a \t\r\n\n-b\n");
    for (SignatureAlgorithm algorithm : List.of(RSA, ED25519)) {
      ToBeSigned clear = prepare("openpgp-clear", algorithm, text).toBeSigned();
      expect(clear, files.add("same-lines", "a\r\n\r\n-b"), MATCHES, "openpgp-clear");
      expect(clear, files.add("more-lines", "a\n\n-b\n\n"), DIFFERS, "");
      expect(clear, files.add("no-text", "a\0\n\n-b\n"), DIFFERS, "");
      Path empty = files.add("empty", "");
      expect(prepare("openpgp", algorithm, empty).toBeSigned(), empty, MATCHES, "openpgp");
    }
    // A name is the requester's word, so one with another time must not match.
    ToBeSigned hashed = prepare("openpgp", ED25519, text).toBeSigned();
    expect(
        ToBeSigned.of(
            hashed.name().replace("2030", "2031"),
            "document",
            ED25519,
            hashed.content().orElseThrow().toByteArray()),
        text,
        DIFFERS,
        "");

    String claims = " {\"sub\":\"zoë\"}\r\n";
    Path json = files.add("claims", "\uFEFF" + claims);
    FileFormat jwt = new FileFormat("jws", RSA, List.of(), Map.of("typ", "JWT"));
    ToBeSigned token = new FormatSigning(jwt, rsa, json, NOW).prepare().toBeSigned();
    expect(token, json, MATCHES, "jws");
    expect(token, files.add("wide-claims", claims.getBytes(UTF_16)), MATCHES, "jws");
    expect(token, files.add("other-claims", "{\"sub\":\"zoe\"}"), DIFFERS, "");
  }

  private void jars() throws Exception {
    String main = "Manifest-Version: 1.0\r\nMain-Class: A\r\n\r\n";
    String folded = "é".repeat(50) + "/B.class";
    List<String> manifests =
        List.of(
            main,
            "Manifest-Version: 1.0\n",
            main + "Name: p/\nSealed: true\n\n\nName: A.cl\n ass\nX: y\n",
            main + "Name: A.class\r\nX: y\r\n\r\nName: A.class\r\nZ: z\r\n\r\n",
            main + "Name: A.class\r\nX: y\r\n\r\nName: A.class\r\nx: y\r\n\r\n",
            main
                + "Name: A.class\r\nSHA-256-Digest: AAAA\r\nX: y\r\n\r\nName: gone\r\nSHA-256-Digest: AAAA\r\n\r\n",
            main + "Name: A.class\r\nSHA-256-Digest: " + digest("SHA-256") + "\r\n\r\n",
            main + "Name: A.class\r\nSHA-384-Digest: " + digest("SHA-384") + "\r\n\r\n",
            main + "Name: A.class\r\nSHA1-Digest: " + digest("SHA-1") + "\r\n\r\n");
    for (int at = 0; at < manifests.size(); at++) {
      Path jar =
          files.jar(
              at + ".jar",
              MANIFEST,
              manifests.get(at),
              "p/",
              "",
              "A.class",
              "a",
              folded,
              "b",
              "META-INF/OLD.SF",
              "");
      expect(
          prepare("jar", at % 2 == 0 ? RSA : RSASSA_PKCS1_V1_5_SHA512, jar).toBeSigned(),
          jar,
          MATCHES,
          "jar");
    }
    Path jar = files.jar("app.jar", MANIFEST, main, "A.class", "a");
    ToBeSigned signed = prepare("jar", RSA, jar).toBeSigned();
    for (Path other :
        List.of(
            files.jar("changed.jar", MANIFEST, main, "A.class", "b"),
            files.jar("longer.jar", MANIFEST, main, "A.class", "a", "B.class", ""),
            files.jar("other-main.jar", MANIFEST, main.replace(": A", ": B"), "A.class", "a"),
            files.jar(
                "two-manifests.jar", MANIFEST, main, "A.class", "a", "meta-inf/manifest.mf", main),
            files.add("cut.jar", Arrays.copyOf(Files.readAllBytes(jar), 100)))) {
      expect(signed, other, DIFFERS, "");
    }
    String[] entries =
        IntStream.range(0, 300)
            .boxed()
            .flatMap(at -> Stream.of("n".repeat(3500) + at, "a"))
            .toArray(String[]::new);
    Path many = files.jar("many.jar", entries);
    ToBeSigned byDigest = prepare("jar", RSA, many).toBeSigned();
    assertThat(byDigest.content()).isEmpty();
    expect(byDigest, many, MATCHES, "jar");
    expect(byDigest, jar, DIFFERS, "");

    ASN1Encodable[] ofJarsigner = {
      new Attribute(CMSAttributes.contentType, new DERSet(CMSObjectIdentifiers.data)),
      new Attribute(CMSAttributes.messageDigest, new DERSet(new DEROctetString(new byte[32])))
    };
    expect(
        ToBeSigned.of("app", "document", RSA, new DERSet(ofJarsigner).getEncoded()),
        jar,
        UNKNOWN,
        "");
    expect(
        ToBeSigned.of("app", "document", RSA, "Signature-Version: 1.0\r\n\r\n".getBytes(UTF_8)),
        jar,
        UNKNOWN,
        "");
  }

  private void sshCertificates() throws IOException {
    Path otherKey = files.add("other.pub", SshEncoding.line(publicKey(secret(2))));
    for (SigningKey subject : List.of(rsa, edwards)) {
      Octets key = Octets.of(SshEncoding.key(subject.publicKey()));
      byte[] content =
          new SshCertificate(
                  Octets.of(new byte[32]),
                  key,
                  1,
                  false,
                  "ada",
                  List.of("ada"),
                  1,
                  2,
                  Map.of(),
                  Map.of(),
                  key)
              .encode();
      ToBeSigned certificate =
          ToBeSigned.of(
              "SSH user certificate for ada", "ssh", subject.type().inPlaceOf(RSA), content);
      String block = Base64.getMimeEncoder().encodeToString(key.toByteArray());
      expect(
          certificate,
          files.add(subject.type() + ".pub", SshEncoding.line(subject.publicKey()) + " ada@host\n"),
          MATCHES,
          "ssh");
      expect(
          certificate,
          files.add(
              subject.type() + ".putty",
              "---- BEGIN SSH2 PUBLIC KEY ----\r\n"
                  + block
                  + "\r\n---- END SSH2 PUBLIC KEY ----\r\n"),
          MATCHES,
          "ssh");
      expect(certificate, otherKey, DIFFERS, "");
      expect(
          certificate,
          files.add(subject.type() + "-cert.pub", SshEncoding.line(content)),
          UNKNOWN,
          "");
      expect(certificate, files.add("notes", "no key"), UNKNOWN, "");
    }
  }

  private void packages() throws Exception {
    String binaries = "admin/src/test/resources/io/countersign/client/internal/formats/";
    for (SignatureAlgorithm algorithm : List.of(RSA, ED25519)) {
      sample("rpm", algorithm, SAMPLES + "rpm/widget.rpm", -20);
      sample("dsse", algorithm, SAMPLES + "sigstore/statement.json", -20);
    }
    sample("cosign", RSA, SAMPLES + "sigstore/image.json", -20);
    sample("authenticode", RSA, binaries + "boot.efi", 1030);
    sample("authenticode", RSA, binaries + "setup.msi", 520);
    Path binary = sample(binaries + "boot.efi");
    List<X509Certificate> chain = List.of(certificate(rsa));
    for (FileFormat format :
        List.of(
            new FileFormat("cms", RSA, chain, Map.of("no-attributes", "true")),
            new FileFormat("authenticode", RSA, chain, Map.of("description", "Größe")))) {
      ToBeSigned signed = new FormatSigning(format, rsa, binary, NOW).prepare().toBeSigned();
      boolean hasOwnText = format.name().equals("authenticode");
      expect(signed, binary, hasOwnText ? UNKNOWN : MATCHES, hasOwnText ? "" : "raw");
      expect(signed, changed(binary, 1030), DIFFERS, "");
    }
  }

  private void sample(String format, SignatureAlgorithm algorithm, String path, int offset)
      throws Exception {
    Path file = sample(path);
    ToBeSigned signed = prepare(format, algorithm, file).toBeSigned();
    expect(signed, file, MATCHES, format.equals("cosign") ? "raw" : format);
    expect(signed, changed(file, offset), DIFFERS, "");
  }

  private Path sample(String path) throws IOException {
    Path file = Path.of("..", path);
    return files.add(file.getFileName().toString(), Files.readAllBytes(file));
  }

  /** A negative offset counts from the end. */
  private Path changed(Path file, int offset) throws IOException {
    byte[] bytes = Files.readAllBytes(file);
    bytes[Math.floorMod(offset, bytes.length)] ^= 1;
    return files.add("changed-" + file.getFileName(), bytes);
  }

  private void rpmsign() throws Exception {
    Path rpm = sample(SAMPLES + "rpm/widget.rpm");
    RpmPackage read = RpmPackage.read(rpm);
    byte[] whole = Files.readAllBytes(rpm);
    byte[] withPayload = Arrays.copyOfRange(whole, (int) read.headerStart(), whole.length);
    for (byte[] part : List.of(read.header(), withPayload)) {
      for (SignatureAlgorithm algorithm : List.of(RSA, ED25519)) {
        ToBeSigned signed =
            prepare("openpgp", algorithm, files.add("standard-input", part)).toBeSigned();
        expect(signed, rpm, MATCHES, "rpm");
        expect(signed, changed(rpm, -20), DIFFERS, "");
        expect(signed, sample(SAMPLES + "rpm/widget.src.rpm"), DIFFERS, "");
      }
    }
  }

  private void rpmsignWithoutPayloadDigest() throws Exception {
    Path rpm = sample(SAMPLES + "rpm/widget.rpm");
    RpmPackage read = RpmPackage.read(rpm);
    HexFormat hex = HexFormat.of();
    // The digest's tag, 5092, becomes 5091.
    byte[] header =
        hex.parseHex(hex.formatHex(read.header()).replace("000013e400000008", "000013e300000008"));
    String text = Files.readString(rpm, ISO_8859_1);
    for (String hash : List.of("SHA-1", "SHA-256")) {
      text =
          text.replace(
              DocumentDigests.hash(hash, read.header()).hex(),
              DocumentDigests.hash(hash, header).hex());
    }
    byte[] whole = text.getBytes(ISO_8859_1);
    int start = (int) read.headerStart();
    System.arraycopy(header, 0, whole, start, header.length);
    Path old = files.add("old.rpm", whole);
    expect(piped(header), old, UNKNOWN, "");
    expect(piped(read.header()), old, DIFFERS, "");
    ToBeSigned withPayload = piped(Arrays.copyOfRange(whole, start, whole.length));
    expect(withPayload, old, MATCHES, "rpm");
    expect(withPayload, changed(old, -20), DIFFERS, "");
  }

  private ToBeSigned piped(byte[] part) throws Exception {
    return prepare("openpgp", RSA, files.add("standard-input", part)).toBeSigned();
  }

  private void otherTools() throws IOException {
    Path apk = files.jar("app.apk", "classes.dex", "a");
    ToBeSigned structure = ToBeSigned.of("app.apk", "document", RSA, new byte[] {44, 0, 0, 0, 40});
    expect(structure, apk, UNKNOWN, "");
    ToBeSigned hash =
        ToBeSigned.of(
            "app", "document", ED25519, DocumentDigests.hash("SHA-512", new byte[1]).toByteArray());
    expect(hash, apk, UNKNOWN, "");
    expect(hash, files.add("any", "any file"), UNKNOWN, "");
    expect(hash, files.add("other-hash", new byte[64]), DIFFERS, "");
    expect(raw(ED25519, files.add("short-text", "a".repeat(64))), apk, DIFFERS, "");
    expect(structure, files.add("firmware", new byte[] {44, 0, 0, 0, 41}), DIFFERS, "");
    expect(raw(RSA, files.jar("other.apk", "classes.dex", "b")), apk, DIFFERS, "");
    expect(
        ToBeSigned.of("a.xml", "document", RSA, "<ds:SignedInfo/>".getBytes(UTF_8)),
        files.add("a.xml", "<a/>"),
        UNKNOWN,
        "");
  }

  private void falseSubjects() throws Exception {
    Path good = files.add("good", "the reviewed file");
    Path evil = files.add("evil", "another file");
    for (String format : List.of("openpgp", "cms", "sshsig", "minisign")) {
      ToBeSigned honest = prepare(format, ED25519, good).toBeSigned();
      FileSubject stated = honest.subject().orElseThrow();
      expect(prepare(format, ED25519, evil).toBeSigned(), stated, good, DIFFERS, "");
      expect(
          honest,
          new FileSubject("good", stated.size(), stated.sha256(), "future", Map.of()),
          good,
          UNKNOWN,
          "");
    }
  }

  private void withoutAFile() throws Exception {
    Path file = files.add("any", "any file");
    for (SigningKey key : List.of(rsa, edwards)) {
      ToBeSigned binding =
          ToBeSigned.of(
              KeySignatures.NAME + "bind",
              "document",
              key.type().inPlaceOf(RSA),
              Arrays.prepend(new byte[63], (byte) 0x99));
      expect(binding, file, UNKNOWN, "");
      expect(
          ToBeSigned.of(binding.name(), "document", binding.algorithm(), "text".getBytes(UTF_8)),
          file,
          DIFFERS,
          "");
      expect(
          binding,
          new FileSubject("packets", 1, "00".repeat(32), KeySignature.FORMAT, Map.of()),
          file,
          UNKNOWN,
          "");
      expect(
          new KeyCertification(key, key.type().inPlaceOf(RSA), "Releases").toBeSigned(),
          file,
          UNKNOWN,
          "");
    }
    for (String purpose : List.of("x509", "crl", "csr", "ocsp", "timestamp")) {
      expect(ToBeSigned.of("typed", purpose, RSA, new byte[] {0x30, 0}), file, UNKNOWN, "");
    }
    expect(ToBeSigned.ofDigest("token", RSA, raw(RSA, file).digest()), file, MATCHES, "raw");
    expect(ToBeSigned.ofDigest("token", RSA, Octets.of(new byte[32])), file, UNKNOWN, "");
  }

  /** The page has the node compare a CSR. */
  @Test
  void comparesACertificateWithItsCsr() throws Exception {
    ToBeSigned certificate =
        ToBeSigned.of("c", "x509", ED25519, certificate(edwards).getTBSCertificate());
    for (Ed25519PrivateKeyParameters secret : List.of(SECRET, secret(2))) {
      byte[] csr =
          new JcaPKCS10CertificationRequestBuilder(SUBJECT, publicKey(secret))
              .build(signer(secret))
              .getEncoded();
      boolean own = secret.equals(SECRET);
      expect(
          certificate,
          files.add("csr", PkiFile.REQUEST.pem(csr)),
          own ? MATCHES : DIFFERS,
          own ? "x509" : "");
    }
    expect(certificate, files.add("key", edwards.publicKey().getEncoded()), UNKNOWN, "");
  }

  /** Expects the same verdict on rings with and without subjects. */
  private void expect(ToBeSigned signed, Path copy, Verdict verdict, String format)
      throws IOException {
    expect(signed, null, copy, verdict, format);
    if (signed.subject().isPresent()) {
      FileSubject subject = signed.subject().get();
      expect(signed, subject, copy, verdict, format.equals("raw") ? subject.format() : format);
    }
  }

  private void expect(
      ToBeSigned signed, @Nullable FileSubject subject, Path copy, Verdict verdict, String format)
      throws IOException {
    String alg = signed.algorithm().label();
    String form = signed.content().isPresent() ? "content" : "digest";
    SigningRequest request =
        new SigningRequest(
            1,
            "main",
            signed.purpose(),
            alg,
            "any",
            signed.digest().hex(),
            signed.size(),
            signed.name(),
            form,
            "ci",
            1,
            2,
            "00".repeat(16));
    if (subject != null) {
      request = request.withSubject(subject);
    }
    KeyFacts key = KeyFacts.of(keyFor(signed.algorithm()).publicKey(), Instant.EPOCH);
    CopyComparison found = CopyComparison.of(request, key, signed.content(), copy);
    String name = copy.getFileName().toString();
    assertThat(List.of(found.verdict(), found.format()))
        .as("%s, %s, %s, with %s: %s", signed.name(), alg, subject, name, found)
        .containsExactly(verdict, format);
    Map<String, Object> wanted =
        Map.of(
            "name",
            signed.name(),
            "purpose",
            signed.purpose(),
            "alg",
            alg,
            "size",
            signed.size(),
            "digest",
            request.digest(),
            "form",
            form,
            "content",
            signed.content().orElse(Octets.EMPTY).toByteArray(),
            "publicKey",
            Octets.of(Ed25519Keys.raw(edwards.publicKey())).hex());
    wanted = new TreeMap<>(wanted);
    wanted.put("fingerprints", key.fingerprints());
    wanted.put("spki", key.publicKey().getEncoded());
    if (subject != null) {
      wanted.put("subject", subject);
    }
    cases.add(new Case(wanted, name, verdict.name().toLowerCase(Locale.ROOT), format));
  }

  private Prepared prepare(String format, SignatureAlgorithm algorithm, Path file)
      throws Exception {
    SigningKey key = keyFor(algorithm);
    List<X509Certificate> chain =
        List.of("cms", "jar", "authenticode").contains(format)
            ? List.of(certificate(key))
            : List.of();
    return new FormatSigning(new FileFormat(format, algorithm, chain, Map.of()), key, file, NOW)
        .prepare();
  }

  private SigningKey keyFor(SignatureAlgorithm algorithm) {
    return algorithm == ED25519 ? edwards : rsa;
  }

  private static ToBeSigned raw(SignatureAlgorithm algorithm, Path file) throws IOException {
    try (InputStream in = Files.newInputStream(file)) {
      return ToBeSigned.read(file.getFileName().toString(), algorithm, in);
    }
  }

  /** Returns minisign's second request, after a key has signed the first. */
  private static ToBeSigned comment(Prepared first, Ed25519PrivateKeyParameters secret) {
    Ed25519Signer signer = new Ed25519Signer();
    signer.init(true, secret);
    signer.update(first.content(), 0, first.content().length);
    byte[] message =
        Arrays.concatenate(
            signer.generateSignature(), first.state(Prepared.COMMENT).getBytes(UTF_8));
    return ToBeSigned.of(
        "trusted comment of " + first.toBeSigned().name(), "document", ED25519, message);
  }

  private static String digest(String hash) {
    return Base64.getEncoder()
        .encodeToString(DocumentDigests.hash(hash, "a".getBytes(UTF_8)).toByteArray());
  }

  private static X509Certificate certificate(SigningKey key) throws Exception {
    Date end = Date.from(NOW.plusSeconds(60));
    return new JcaX509CertificateConverter()
        .getCertificate(
            new JcaX509v3CertificateBuilder(
                    SUBJECT, BigInteger.ONE, Date.from(NOW), end, SUBJECT, key.publicKey())
                .build(signer(SECRET)));
  }

  private static ContentSigner signer(Ed25519PrivateKeyParameters secret)
      throws OperatorCreationException {
    return new BcEdECContentSignerBuilder(new AlgorithmIdentifier(EdECObjectIdentifiers.id_Ed25519))
        .build(secret);
  }

  private static Ed25519PrivateKeyParameters secret(int seed) {
    return new Ed25519PrivateKeyParameters(Arrays.append(new byte[31], (byte) seed));
  }

  private static PublicKey publicKey(Ed25519PrivateKeyParameters secret) {
    return Ed25519Keys.of(secret.generatePublicKey().getEncoded());
  }

  private static SigningKey key(PublicKey key) {
    return new SigningKey("main", key, List.of("document"), Instant.EPOCH);
  }
}
