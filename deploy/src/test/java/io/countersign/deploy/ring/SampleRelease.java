package io.countersign.deploy.ring;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpServer;
import io.countersign.admin.Listener;
import io.countersign.admin.internal.session.OidcSession;
import io.countersign.admin.internal.signing.Demands;
import io.countersign.admin.internal.signing.KnownOpenPgpKeys;
import io.countersign.admin.internal.signing.ListSigning;
import io.countersign.admin.internal.signing.ListVerification;
import io.countersign.admin.internal.signing.ListedFiles;
import io.countersign.admin.internal.signing.SigningList;
import io.countersign.client.SigningOptions;
import io.countersign.client.internal.LocalSigner;
import io.countersign.protocol.internal.record.TrustAnchor;
import io.countersign.protocol.thresholdrsa.Octets;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.math.BigInteger;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.security.PublicKey;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.Comparator;
import java.util.Date;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import java.util.zip.GZIPOutputStream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.bouncycastle.asn1.ASN1ObjectIdentifier;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x509.AlgorithmIdentifier;
import org.bouncycastle.asn1.x509.ExtendedKeyUsage;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.bouncycastle.cert.X509CertificateHolder;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.cms.jcajce.JcaSimpleSignerInfoGeneratorBuilder;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;
import org.bouncycastle.operator.jcajce.JcaDigestCalculatorProviderBuilder;
import org.bouncycastle.tsp.TSPAlgorithms;
import org.bouncycastle.tsp.TSPException;
import org.bouncycastle.tsp.TimeStampRequest;
import org.bouncycastle.tsp.TimeStampResponse;
import org.bouncycastle.tsp.TimeStampResponseGenerator;
import org.bouncycastle.tsp.TimeStampTokenGenerator;
import org.bouncycastle.util.CollectionStore;

/** A release in every format of an RSA key, whose indexes a second list has signed. */
final class SampleRelease {
  static final LocalSigner CA = LocalSigner.MAIN;
  static final String FIRST = "signing.conf";
  static final String SECOND = "indexes.conf";

  private static final String RULES =
      """
      from = "DIR/dist", to = "DIR/signed", evidence = "DIR/evidence", except = "*.log"
      sign = [
        { files = "*.rpm", as = rpm, key = main }
        { files = "*.jar", as = jar, STAMPED }
        { files = [ app.exe, "*.msi" ], as = authenticode, STAMPED }
        { files = [ "*.efi", vendor.exe ], as = authenticode, add-signature = true, CERTIFIED }
        { files = "**/*.tar", except = "**/*.exe", as = openpgp, key = main }
        { files = "x64/*", as = openpgp, binary = true, key = main, result = "{name}.gpg" }
        { files = "**/*.tar", key = main }
        { files = "x64/*", as = cms, STAMPED }
        { files = "arm/*", as = cms, pem = true, CERTIFIED }
        { files = "arm/*", as = cms, no-attributes = true, CERTIFIED, result = "{name}.bare" }
        { files = "x64/*", as = sshsig, key = main, result = "{name}.ssh" }
        { files = "x64/*", as = sigstore, key = main }
        { files = notes.txt, as = openpgp-clear, key = main }
        { files = notes.txt, as = jws, key = main }
        { files = "*.intoto", as = dsse, bundle = true, key = main }
      ]
      """;

  private final ServedRing ring;
  private final Path folder;

  SampleRelease(ServedRing ring, Path folder) throws Exception {
    this.ring = ring;
    this.folder = folder;
    String chain =
        pem(certificate("Signer", signerKey(), KeyPurposeId.id_kp_codeSigning)) + pem(root());
    write("chain.pem", chain.getBytes(UTF_8));
    writeInputs();
    HttpServer authority = authority();
    try {
      String url = "\"http://localhost:" + authority.getAddress().getPort() + "\"";
      writeList(FIRST, RULES.replace("STAMPED", "CERTIFIED, timestamp-url = " + url));
      sign(FIRST);
    } finally {
      authority.stop(0);
    }
    writeIndexes("signed");
    writeList(
        SECOND,
        """
        from = "DIR/signed", to = "DIR/signed", evidence = "DIR/evidence", after = "DIR/signing.conf"
        sign = [ { files = [ SHA256SUMS, "repodata/repomd.xml" ], as = openpgp, key = main } ]
        """);
    sign(SECOND);
  }

  PublicKey signerKey() {
    return ring.made.ring().key("main").orElseThrow().verificationKey();
  }

  private void writeInputs() throws Exception {
    for (String name : List.of("app.exe", "setup.msi", "boot.efi")) {
      write("dist/" + name, resource("/io/countersign/client/internal/formats/" + name));
    }
    write("dist/widget.rpm", resource("/rpm/widget.rpm"));
    ByteArrayOutputStream jar = new ByteArrayOutputStream();
    try (ZipOutputStream zip = new ZipOutputStream(jar)) {
      zip.putNextEntry(new ZipEntry("a/b.txt"));
      zip.write("text ".repeat(50).getBytes(UTF_8));
    }
    write("dist/app.jar", jar.toByteArray());
    Map.of(
            "x64/app.tar", "for x64",
            "arm/app.tar", "for arm",
            "notes.txt", "- notes\n",
            "app.intoto",
                "{\"_type\":\"https://in-toto.io/Statement/v1\",\"predicateType\":\"a\","
                    + "\"subject\":[{\"name\":\"a\",\"digest\":{\"sha256\":\""
                    + "0".repeat(64)
                    + "\"}}]}")
        .forEach((name, text) -> write("dist/" + name, text.getBytes(UTF_8)));
    writeList(
        "vendor.conf",
        """
        from = "DIR/theirs", to = "DIR/dist", evidence = "DIR/vendor"
        sign = [ { files = app.exe, as = authenticode, description = Theirs, CERTIFIED, result = vendor.exe } ]
        """);
    write("theirs/app.exe", read("dist/app.exe"));
    sign("vendor.conf");
  }

  /** Writes indexes of the files in a directory. They name no detached signature. */
  void writeIndexes(String described) throws IOException {
    StringBuilder sums = new StringBuilder();
    for (String name : List.of("app.exe", "app.jar")) {
      sums.append(sha256(described + "/" + name) + "  " + name + "\n");
    }
    write(
        "signed/SHA256SUMS",
        (sums + sha256("dist/x64/app.tar") + "  x64/app.tar\n").getBytes(UTF_8));
    ByteArrayOutputStream packed = new ByteArrayOutputStream();
    try (OutputStream out = new GZIPOutputStream(packed)) {
      out.write(entry(described + "/widget.rpm", "widget.rpm"));
    }
    write("signed/repodata/primary.xml.gz", packed.toByteArray());
    write(
        "signed/repodata/repomd.xml",
        entry("signed/repodata/primary.xml.gz", "repodata/primary.xml.gz"));
  }

  private byte[] entry(String file, String location) {
    return "<checksum type=\"sha256\">%s</checksum><location href=\"%s\"/>"
        .formatted(sha256(file), location)
        .getBytes(UTF_8);
  }

  private String sha256(String name) {
    return Octets.of(read(name)).sha256().hex();
  }

  private static byte[] resource(String name) throws IOException {
    try (InputStream in = Objects.requireNonNull(SampleRelease.class.getResourceAsStream(name))) {
      return in.readAllBytes();
    }
  }

  static X509CertificateHolder root() throws IOException, OperatorCreationException {
    return certificate("CA", CA.key().publicKey(), KeyPurposeId.anyExtendedKeyUsage);
  }

  static X509CertificateHolder certificate(String name, PublicKey key, KeyPurposeId usage)
      throws IOException, OperatorCreationException {
    return certificate(name, key, usage, CA);
  }

  static X509CertificateHolder certificate(
      String name, PublicKey key, KeyPurposeId usage, LocalSigner issuer)
      throws IOException, OperatorCreationException {
    Instant start = Instant.parse("2020-01-01T00:00:00Z");
    return new JcaX509v3CertificateBuilder(
            new X500Name("CN=CA"),
            BigInteger.valueOf(name.length()),
            Date.from(start),
            Date.from(start.plus(Duration.ofDays(36_500))),
            new X500Name("CN=" + name),
            key)
        .addExtension(Extension.extendedKeyUsage, true, new ExtendedKeyUsage(usage))
        .build(new JcaContentSignerBuilder("SHA256withRSA").build(issuer.privateKey()));
  }

  static String pem(X509CertificateHolder certificate) throws IOException {
    return "-----BEGIN CERTIFICATE-----\n%s\n-----END CERTIFICATE-----\n"
        .formatted(Base64.getMimeEncoder().encodeToString(certificate.getEncoded()));
  }

  /** Answers as an authority whose tokens also hold a certificate of somebody else. */
  static TimeStampResponse stamp(TimeStampRequest query) throws IOException {
    try {
      PublicKey key = CA.key().publicKey();
      X509CertificateHolder own = certificate("Clock", key, KeyPurposeId.id_kp_timeStamping);
      TimeStampTokenGenerator tokens =
          new TimeStampTokenGenerator(
              new JcaSimpleSignerInfoGeneratorBuilder()
                  .build("SHA256withRSA", CA.privateKey(), own),
              new JcaDigestCalculatorProviderBuilder()
                  .build()
                  .get(new AlgorithmIdentifier(TSPAlgorithms.SHA256)),
              new ASN1ObjectIdentifier("1.2.3"));
      tokens.addCertificates(
          new CollectionStore<>(
              List.of(own, root(), certificate("Somebody", key, KeyPurposeId.id_kp_serverAuth))));
      return new TimeStampResponseGenerator(tokens, TSPAlgorithms.ALLOWED)
          .generate(query, BigInteger.ONE, Date.from(Instant.now()));
    } catch (OperatorCreationException | TSPException e) {
      throw new IOException(e);
    }
  }

  private static HttpServer authority() throws IOException {
    HttpServer server =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext(
        "/",
        exchange -> {
          try (exchange) {
            byte[] reply =
                stamp(new TimeStampRequest(exchange.getRequestBody().readAllBytes())).getEncoded();
            exchange.sendResponseHeaders(200, reply.length);
            exchange.getResponseBody().write(reply);
          }
        });
    server.start();
    return server;
  }

  void writeList(String name, String text) {
    write(
        name,
        text.replace("CERTIFIED", "key = main, certificate = \"DIR/chain.pem\"")
            .replace("DIR", folder.toString())
            .getBytes(UTF_8));
  }

  void sign(String list) throws Exception {
    new ListSigning(
            new OidcSession(ring.access, Listener.SILENT),
            files(list),
            SigningOptions.DEFAULT,
            /* force= */ true,
            List.of())
        .run(ServedRing.TIMEOUT);
  }

  ListedFiles files(String list) throws IOException {
    return ListedFiles.of(SigningList.read(path(list)));
  }

  ListVerification.Result verify(String list, String... demands) throws IOException {
    return new ListVerification(
            files(list),
            TrustAnchor.of(ring.made.pin()),
            new Demands(List.of(demands), /* allowSigningInput= */ false))
        .run(new KnownOpenPgpKeys(folder));
  }

  Path path(String name) {
    return folder.resolve(name);
  }

  byte[] read(String name) {
    try {
      return Files.readAllBytes(path(name));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  void write(String name, byte[] bytes) {
    try {
      Files.createDirectories(path(name).resolveSibling(""));
      Files.write(path(name), bytes);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Returns the content of each file. A link has none. */
  SortedMap<String, Octets> snapshot() throws IOException {
    SortedMap<String, Octets> all = new TreeMap<>();
    for (Path file : all()) {
      if (!Files.isDirectory(file, LinkOption.NOFOLLOW_LINKS)) {
        String name = folder.relativize(file).toString();
        all.put(name, Files.isSymbolicLink(file) ? Octets.EMPTY : Octets.of(read(name)));
      }
    }
    return all;
  }

  void restore(Map<String, Octets> snapshot) throws IOException {
    for (Path file : all()) {
      Files.delete(file);
    }
    snapshot.forEach((name, bytes) -> write(name, bytes.toByteArray()));
  }

  private List<Path> all() throws IOException {
    try (Stream<Path> all = Files.walk(folder)) {
      return all.skip(1).sorted(Comparator.reverseOrder()).toList();
    }
  }
}
