package io.countersign.client.internal.formats;

import static io.countersign.client.FormatException.Kind.INPUT;
import static io.countersign.client.internal.formats.Signings.KEY;
import static io.countersign.client.internal.formats.Signings.NOW;
import static io.countersign.client.internal.formats.Signings.OTHER;
import static io.countersign.client.internal.formats.Signings.certified;
import static io.countersign.client.internal.formats.Signings.prepare;
import static io.countersign.client.internal.formats.Signings.rehearse;
import static io.countersign.client.internal.formats.Signings.rejects;
import static io.countersign.client.internal.formats.Signings.sign;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpHandler;
import com.sun.net.httpserver.HttpServer;
import io.countersign.client.ClientException;
import io.countersign.client.FileFormat;
import io.countersign.client.internal.Ticker;
import io.countersign.client.internal.cms.TimestampRetries;
import io.countersign.protocol.thresholdrsa.Octets;
import java.io.IOException;
import java.math.BigInteger;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collection;
import java.util.Date;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.bouncycastle.asn1.ASN1ObjectIdentifier;
import org.bouncycastle.asn1.cmp.PKIFailureInfo;
import org.bouncycastle.asn1.cmp.PKIStatus;
import org.bouncycastle.asn1.x509.AlgorithmIdentifier;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.bouncycastle.cert.jcajce.JcaCertStore;
import org.bouncycastle.cms.CMSException;
import org.bouncycastle.cms.CMSSignedData;
import org.bouncycastle.cms.SignerInformation;
import org.bouncycastle.cms.jcajce.JcaSimpleSignerInfoGeneratorBuilder;
import org.bouncycastle.jce.provider.BouncyCastleProvider;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.jcajce.JcaDigestCalculatorProviderBuilder;
import org.bouncycastle.tsp.TSPAlgorithms;
import org.bouncycastle.tsp.TSPException;
import org.bouncycastle.tsp.TSPUtil;
import org.bouncycastle.tsp.TimeStampRequest;
import org.bouncycastle.tsp.TimeStampRequestGenerator;
import org.bouncycastle.tsp.TimeStampResponseGenerator;
import org.bouncycastle.tsp.TimeStampTokenGenerator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Signs with {@code --timestamp-url} against authorities on the loopback interface. */
class TimestampUrlIT {
  private static final FileFormat CMS = certified("cms", KEY);
  private static final FileFormat JAR = certified("jar", KEY);
  private static final String PKCS1 = "SHA256withRSA";
  private static final String PSS = "SHA256withRSAandMGF1";
  private static final BouncyCastleProvider PROVIDER = new BouncyCastleProvider();

  private final List<HttpServer> servers = new ArrayList<>();

  /** The login of each call, decoded, or "none". */
  private final List<String> logins = new CopyOnWriteArrayList<>();

  @TempDir private Path folder;

  @AfterEach
  void stop() {
    servers.forEach(server -> server.stop(0));
  }

  /** Returns the new server's host and port. */
  private String serve(HttpHandler handler) throws IOException {
    HttpServer server =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext(
        "/",
        exchange -> {
          try (exchange) {
            String login = exchange.getRequestHeaders().getFirst("Authorization");
            logins.add(
                login == null
                    ? "none"
                    : new String(Base64.getDecoder().decode(login.replace("Basic ", "")), UTF_8));
            handler.handle(exchange);
          }
        });
    server.start();
    servers.add(server);
    return "localhost:" + server.getAddress().getPort();
  }

  private static void answer(HttpExchange exchange, int status, byte[] body) throws IOException {
    exchange.getRequestBody().readAllBytes();
    exchange.sendResponseHeaders(status, 0);
    exchange.getResponseBody().write(body);
  }

  private static HttpHandler status(int status) {
    return exchange -> answer(exchange, status, "<html>".getBytes(UTF_8));
  }

  private static HttpHandler redirect(int status, String location) {
    return exchange -> {
      exchange.getResponseHeaders().set("Location", location);
      status(status).handle(exchange);
    };
  }

  private static HttpHandler stamping(String algorithm) {
    return exchange ->
        answer(
            exchange,
            200,
            reply(algorithm, new TimeStampRequest(exchange.getRequestBody().readAllBytes())));
  }

  private static byte[] reply(String algorithm, TimeStampRequest query) throws IOException {
    try {
      return authority(algorithm).generate(query, BigInteger.ONE, Date.from(NOW)).getEncoded();
    } catch (GeneralSecurityException | OperatorCreationException | TSPException e) {
      throw new IOException(e);
    }
  }

  private static TimeStampResponseGenerator authority(String algorithm)
      throws GeneralSecurityException, OperatorCreationException, TSPException {
    X509Certificate certificate = Signings.certificate(OTHER, KeyPurposeId.id_kp_timeStamping);
    TimeStampTokenGenerator tokens =
        new TimeStampTokenGenerator(
            new JcaSimpleSignerInfoGeneratorBuilder()
                .setProvider(PROVIDER)
                .build(algorithm, OTHER.privateKey(), certificate),
            new JcaDigestCalculatorProviderBuilder()
                .build()
                .get(new AlgorithmIdentifier(TSPAlgorithms.SHA256)),
            new ASN1ObjectIdentifier("1.2.3"));
    tokens.addCertificates(new JcaCertStore(List.of(certificate)));
    return new TimeStampResponseGenerator(tokens, TSPAlgorithms.ALLOWED);
  }

  private static TimeStampRequest query(Path file) throws IOException {
    return new TimeStampRequestGenerator()
        .generate(
            TSPAlgorithms.SHA256,
            Octets.of(Files.readAllBytes(file)).sha256().toByteArray(),
            BigInteger.ONE);
  }

  private Path jar() throws IOException {
    Path file = folder.resolve("a.jar");
    try (ZipOutputStream zip = new ZipOutputStream(Files.newOutputStream(file))) {
      zip.putNextEntry(new ZipEntry("a"));
    }
    return file;
  }

  private static FileFormat stamped(FileFormat format, String url) {
    return format.withOption("timestamp-url", url);
  }

  private void fails(String address, boolean passing, String words) {
    assertThatThrownBy(
            () -> rehearse(stamped(CMS, "http://ada:secret@" + address + "/?key=secret"), jar()))
        .hasMessageContaining(words)
        .hasMessageNotContaining("secret")
        .isInstanceOfSatisfying(
            ClientException.class,
            e -> {
              assertThat(e.transientFailure()).isEqualTo(passing);
              assertThat(String.valueOf(e.getMessage()).contains("again")).isEqualTo(passing);
            });
  }

  @Test
  void aBusyAuthorityIsAskedAgainWithinTheWait() throws IOException, InterruptedException {
    List<Duration> pauses = new CopyOnWriteArrayList<>();
    Ticker clock =
        new Ticker() {
          @Override
          public long nanoTime() {
            return pauses.stream().mapToLong(Duration::toNanos).sum();
          }

          @Override
          public void sleep(Duration time) {
            pauses.add(time);
          }
        };
    String address =
        serve(exchange -> {
          exchange.getResponseHeaders().set("Retry-After", "100");
          List.of(status(429), status(503), status(502), stamping(PKCS1))
              .get(pauses.size())
              .handle(exchange);
        });
    TimestampRetries.Step step = () -> rehearse(stamped(CMS, "http://" + address), jar());

    assertThatThrownBy(
            () -> new TimestampRetries(clock.after(Duration.ofSeconds(150)), line -> {}).run(step))
        .hasMessageContaining("status 503");
    new TimestampRetries(clock.after(Duration.ofSeconds(250)), line -> {}).trial(step);
    assertThat(pauses).hasSize(3).containsOnly(Duration.ofSeconds(100));
  }

  @Test
  void aResultWithoutTheWantedStampIsNoticed() throws IOException {
    Path input = jar();
    for (FileFormat plain : List.of(CMS, JAR)) {
      FileFormat wanted = stamped(plain, "http://" + serve(stamping(PKCS1)));
      FormatSigning signing = new FormatSigning(wanted, KEY.key(), input, Signings.NOW);
      assertThat(signing.unstamped(sign(plain, KEY, input))).hasSize(1);
      assertThat(signing.unstamped(sign(wanted, KEY, input))).isEmpty();
    }
  }

  @Test
  void anAuthorityMaySignWithEitherScheme()
      throws IOException, CMSException, TSPException, OperatorCreationException {
    for (String algorithm : List.of(PKCS1, PSS)) {
      String url = "http://" + serve(stamping(algorithm));
      SignerInformation signer =
          new CMSSignedData(Files.readAllBytes(sign(stamped(CMS, url), KEY, jar())))
              .getSignerInfos()
              .iterator()
              .next();
      Collection<?> tokens =
          TSPUtil.getSignatureTimestamps(signer, new JcaDigestCalculatorProviderBuilder().build());
      assertThat(tokens).hasSize(1);

      rehearse(stamped(JAR, url), jar());
      try (JarFile signed = new JarFile(sign(stamped(JAR, url), KEY, jar()).toFile())) {
        JarEntry entry = signed.getJarEntry("a");
        signed.getInputStream(entry).readAllBytes();
        assertThat(entry.getCodeSigners()[0].getTimestamp().getTimestamp()).isEqualTo(NOW);
      }

      Path document = jar();
      Path reply = Files.write(folder.resolve("a.tsr"), reply(algorithm, query(document)));
      FileFormat.named("timestamp").verify(document, reply, OTHER.key().publicKey());
    }
  }

  @Test
  void aLoginFollowsARedirectOnlyWithinItsOrigin() throws IOException {
    String elsewhere = serve(stamping(PKCS1));
    String first =
        serve(exchange ->
            (exchange.getRequestURI().getPath().equals("/moved")
                    ? redirect(307, "http://" + elsewhere + "/")
                    : redirect(301, "/moved"))
                .handle(exchange));

    rehearse(stamped(CMS, "HTTP://ada:p@ss+%2Fé@" + first), jar());

    assertThat(logins).containsExactly("ada:p@ss+/é", "ada:p@ss+/é", "none");
  }

  @Test
  void onlyAPassingFailureAdvisesAnotherTryAndNoneShowsTheLogin()
      throws IOException, GeneralSecurityException, OperatorCreationException, TSPException {
    byte[] replayed = reply(PKCS1, query(jar()));
    byte[] rejection =
        authority(PKCS1)
            .generateFailResponse(PKIStatus.REJECTION, PKIFailureInfo.badAlg, "only SHA-512")
            .getEncoded();

    fails(serve(status(503)), true, "status 503");
    fails(serve(exchange -> {}), true, "does not answer");
    fails(serve(status(401)), false, "correct the user name and password");
    fails(serve(status(404)), false, "check the path");
    fails(serve(status(200)), false, "not an RFC 3161 reply");
    fails(serve(exchange -> answer(exchange, 200, replayed)), false, "nonce");
    fails(serve(exchange -> answer(exchange, 200, rejection)), false, "SHA-256 (only SHA-512)");
    fails(serve(redirect(302, "/")), false, "more than 5 times");
    fails(serve(redirect(302, "file:" + jar())), false, "no valid address");
    fails(serve(redirect(308, "http://" + serve(status(401)))), false, "another origin");
  }

  @Test
  void aMalformedUrlIsRefusedWithoutBeingQuoted() {
    for (String url :
        List.of(
            "ada:secret@tsa",
            "http://ada:1/secret@tsa",
            "http://ada:secret@",
            "http://ada:secret@tsa:99999",
            "http://ada:secret@tsa/a b")) {
      assertThatThrownBy(() -> prepare(stamped(CMS, url), jar()))
          .hasMessageStartingWith("--timestamp-url")
          .hasMessageNotContaining("secret");
    }
  }

  @Test
  void anAuthorityThatJavaDistrustsIsRefusedForAJarBeforeTheRequest() throws IOException {
    FileFormat format = stamped(JAR, "http://" + serve(stamping("MD5withRSA")));

    rejects(INPUT, "another --timestamp-url", () -> rehearse(format, jar()));
  }
}
