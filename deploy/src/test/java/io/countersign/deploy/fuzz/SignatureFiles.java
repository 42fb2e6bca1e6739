package io.countersign.deploy.fuzz;

import io.countersign.admin.AdminException;
import io.countersign.admin.internal.file.PublicKeyFile;
import io.countersign.admin.internal.file.SignatureInput;
import io.countersign.client.FormatException;
import io.countersign.client.ToBeSigned;
import io.countersign.client.internal.PendingFile;
import io.countersign.client.internal.Prepared;
import io.countersign.client.internal.SigningKey;
import io.countersign.client.internal.format.FormatOptions;
import io.countersign.client.internal.format.SignatureFormat;
import io.countersign.client.internal.formats.FormatVerifier;
import io.countersign.client.internal.formats.Formats;
import io.countersign.client.internal.formats.KeyFacts;
import io.countersign.client.internal.formats.PublicKeys;
import io.countersign.client.internal.formats.SigningInputs;
import io.countersign.client.internal.formats.SubjectCheck;
import io.countersign.client.internal.minisign.MinisignFormat;
import io.countersign.client.internal.openpgp.KeyCertification;
import io.countersign.client.internal.pkcs11.RpcParts;
import io.countersign.client.internal.timestamp.Stamper;
import io.countersign.client.internal.timestamp.TimeStampAuthority;
import io.countersign.protocol.engine.AgreementKey;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.internal.ssh.SshEncoding;
import io.countersign.protocol.testing.TestRing;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.SignatureAlgorithm;
import io.countersign.sheets.internal.documents.Reviewer;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.bouncycastle.tsp.TSPAlgorithms;
import org.bouncycastle.tsp.TimeStampRequestGenerator;

/** Fuzzes signature files of every format, and the files that go with signing and verifying. */
final class SignatureFiles {
  private static final SignatureAlgorithm RS256 = SignatureAlgorithm.RSASSA_PKCS1_V1_5_SHA256;
  private static final byte[] MANIFEST =
      Scene.utf8(
          "Manifest-Version: 1.0\r\nMain-Class: a.B\r\n\r\nName: a.txt\r\nSealed: true\r\n\r\n");

  private static final Map<String, String> SAMPLES =
      Map.of(
          "rpm",
          "/rpm/widget.rpm",
          "authenticode",
          "/io/countersign/client/internal/formats/boot.efi",
          "dsse",
          "/sigstore/statement.json",
          "cosign",
          "/sigstore/image.json");

  private SignatureFiles() {}

  static Map<String, Entry> parts() throws Exception {
    Path folder = Files.createDirectories(ScratchFile.folder("formats"));
    Path document = Files.write(folder.resolve("document"), Scene.DOCUMENT);
    Path jar = Files.write(folder.resolve("a.jar"), jar(MANIFEST));
    X509Certificate certificate = SampleKey.certificate(KeyPurposeId.id_kp_codeSigning);
    Map<String, Entry> parts = new HashMap<>(timeStamps(document));
    List<Prepared> prepared = new ArrayList<>();
    for (SignatureFormat format : Formats.all()) {
      if (parts.containsKey(format.name()) || format.name().equals(MinisignFormat.NAME)) {
        continue;
      }
      boolean isJar = format.name().equals("jar");
      Path input = isJar ? jar : sample(format.name(), folder).orElse(document);
      List<X509Certificate> chain =
          format.parameters().contains(FormatOptions.CERTIFICATE)
              ? List.of(certificate)
              : List.of();
      FormatOptions options = new FormatOptions(SampleKey.KEY, RS256, chain, Scene.NOW, Map.of());
      Prepared one = format.prepare(input, options);
      ByteArrayOutputStream out = new ByteArrayOutputStream();
      format.attach(input, options, one, SampleKey.sign(one.toBeSigned()), out);
      boolean attached = format.embeds() || format.name().equals("openpgp-clear");
      parts.put(
          format.name(),
          verifying(
              format.name(), attached ? Optional.empty() : Optional.of(input), out.toByteArray()));
      prepared.add(one);
      if (format.parameters().contains("bundle")) {
        out.reset();
        FormatOptions bundled =
            new FormatOptions(SampleKey.KEY, RS256, chain, Scene.NOW, Map.of("bundle", "true"));
        format.attach(input, bundled, one, SampleKey.sign(one.toBeSigned()), out);
        parts.put("dsse-bundle", verifying(format.name(), Optional.of(input), out.toByteArray()));
      }
      if (isJar) {
        parts.put(
            "jar-manifest",
            Part.of(
                    Form.TEXT,
                    text -> format.prepare(ScratchFile.holding(jar(text)), options),
                    MANIFEST)
                .refusing(FormatException.class));
      }
    }
    parts.put(
        "signing-input",
        Part.of(
                Form.OCTETS,
                content -> {
                  SigningInputs.describe(content);
                  Reviewer.review(Scene.RING, Scene.REQUEST.request(), Octets.of(content), true)
                      .lines();
                  SubjectCheck.ofCopy(
                      Scene.REQUEST.request(),
                      KeyFacts.of(Scene.RING, Scene.RING.swa(), Optional.empty()),
                      Optional.of(Octets.of(content)),
                      document);
                },
                prepared.stream()
                    .filter(one -> one.toBeSigned().content().isPresent())
                    .map(Prepared::content)
                    .toArray(byte[][]::new))
            .refusing(FormatException.class));
    parts.put("pkcs11-rpc", RpcParts.connection());
    parts.put("pending", pending(folder, prepared));
    parts.put("public-key", publicKeys(certificate));
    byte[] plain =
        SampleKey.sign(ToBeSigned.of("a", "document", RS256, Scene.DOCUMENT)).toByteArray();
    parts.put(
        "plain",
        Part.file(
                Form.TEXT,
                file -> SignatureInput.read(file, length -> length == plain.length),
                plain,
                Scene.utf8(Scene.base64(plain)),
                Scene.utf8("RSA-SHA256(a)= " + Octets.of(plain).hex()))
            .refusing(AdminException.class, IOException.class));
    return parts;
  }

  /** Returns an input for a format that does not sign just any file. */
  private static Optional<Path> sample(String format, Path folder) throws IOException {
    if (!SAMPLES.containsKey(format)) {
      return Optional.empty();
    }
    try (InputStream in = SignatureFiles.class.getResourceAsStream(SAMPLES.get(format))) {
      return Optional.of(Files.write(folder.resolve(format), in.readAllBytes()));
    }
  }

  private static Part verifying(String format, Optional<Path> document, byte[] good) {
    return Part.file(
            Form.OCTETS,
            file -> {
              FormatVerifier verifier = FormatVerifier.named(format, file);
              try {
                verifier.verify(document, SampleKey.PUBLIC, Map.of());
              } finally {
                verifier.format().signatures(document, file);
              }
            },
            good)
        .refusing(FormatException.class);
  }

  private static byte[] jar(byte[] manifest) throws IOException {
    return Scene.zip(Map.of("META-INF/MANIFEST.MF", manifest, "a.txt", Scene.DOCUMENT));
  }

  private static Map<String, Entry> timeStamps(Path document) throws Exception {
    TimeStampRequestGenerator generator = new TimeStampRequestGenerator();
    generator.setCertReq(true);
    byte[] query =
        generator
            .generate(
                TSPAlgorithms.SHA256,
                Octets.of(Scene.DOCUMENT).sha256().toByteArray(),
                BigInteger.TEN)
            .getEncoded();
    TimeStampAuthority fast = authority(input -> input.digest());
    return Map.of(
        "timestamp",
            verifying("timestamp", Optional.of(document), authority(SampleKey::sign).answer(query)),
        "timestamp-query", Part.of(Form.OCTETS, fast::answer, query).refusing().upTo(64 * 1024));
  }

  private static TimeStampAuthority authority(Function<ToBeSigned, Octets> signer)
      throws Exception {
    Stamper stamper =
        new Stamper() {
          @Override
          public SigningKey key() {
            return SampleKey.KEY;
          }

          @Override
          public Octets sign(ToBeSigned input) {
            return signer.apply(input);
          }

          @Override
          public Duration tolerance() {
            return Duration.ofSeconds(5);
          }
        };
    return new TimeStampAuthority(
        stamper,
        List.of(SampleKey.certificate(KeyPurposeId.id_kp_timeStamping)),
        "1.2.3",
        Scene.CLOCK,
        line -> {});
  }

  private static Part pending(Path folder, List<Prepared> prepared) throws IOException {
    Path good = folder.resolve("a" + PendingFile.SUFFIX);
    Files.deleteIfExists(good);
    new PendingFile(Map.of("the file", "a"), Scene.REQUEST.jws().text(), prepared).create(good);
    return Part.file(
            Form.JSON,
            file ->
                PendingFile.read(file)
                    .orElseThrow()
                    .verifiedRequest(Scene.RING, TestRing.REQUESTER, TestRing.MAIN, file),
            Files.readAllBytes(good))
        .refusing(FormatException.class, IOException.class);
  }

  private static Part publicKeys(X509Certificate certificate) throws Exception {
    KeyCertification pgp =
        new KeyCertification(SampleKey.KEY, RS256, "Signer <signer@example.org>");
    return Part.file(
            Form.OCTETS,
            PublicKeyFile::readRecipient,
            SampleKey.PUBLIC.getEncoded(),
            certificate.getEncoded(),
            Scene.utf8(PublicKeyFile.pem("PUBLIC KEY", SampleKey.PUBLIC.getEncoded())),
            Scene.utf8(PublicKeyFile.pem("PUBLIC KEY", AgreementKey.fresh().spki())),
            Scene.utf8(SshEncoding.line(SampleKey.PUBLIC)),
            Json.write(PublicKeys.jwk(SampleKey.PUBLIC)),
            pgp.attach(SampleKey.sign(pgp.toBeSigned())))
        .refusing(AdminException.class, IOException.class);
  }
}
