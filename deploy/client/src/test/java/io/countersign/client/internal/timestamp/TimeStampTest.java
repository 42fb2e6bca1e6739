package io.countersign.client.internal.timestamp;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.countersign.client.ClientException;
import io.countersign.client.FormatException;
import io.countersign.client.ToBeSigned;
import io.countersign.client.internal.DocumentDigests;
import io.countersign.client.internal.LocalSigner;
import io.countersign.client.internal.SigningKey;
import io.countersign.protocol.evidence.RecordKeys;
import io.countersign.protocol.thresholdrsa.Octets;
import java.io.IOException;
import java.math.BigInteger;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.security.interfaces.RSAPublicKey;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.Date;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.bouncycastle.asn1.ASN1ObjectIdentifier;
import org.bouncycastle.asn1.DERNull;
import org.bouncycastle.asn1.cmp.PKIFailureInfo;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x509.ExtendedKeyUsage;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.bouncycastle.cert.jcajce.JcaX509CertificateConverter;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.cms.jcajce.JcaSimpleSignerInfoVerifierBuilder;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;
import org.bouncycastle.tsp.TSPAlgorithms;
import org.bouncycastle.tsp.TimeStampRequest;
import org.bouncycastle.tsp.TimeStampRequestGenerator;
import org.bouncycastle.tsp.TimeStampResponse;
import org.bouncycastle.tsp.TimeStampToken;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The time-stamping authority, its server and its verifier, with a local key. */
class TimeStampTest {
  private static final Instant NOW = Instant.parse("2030-01-01T00:00:00.120Z");
  private static final RSAPublicKey KEY = (RSAPublicKey) LocalSigner.MAIN.key().publicKey();
  private static final RSAPublicKey OTHER =
      RecordKeys.rsa(KEY.getModulus().add(BigInteger.TWO), KEY.getPublicExponent());
  private static final byte[] DOCUMENT = {1, 2, 3};
  private static final byte[] DIGEST = DocumentDigests.hash("SHA-256", DOCUMENT).toByteArray();

  private final TimeStampRequestGenerator queries = new TimeStampRequestGenerator();
  private String refusal = "";

  private final Stamper stamper =
      new Stamper() {
        @Override
        public Duration tolerance() {
          return Duration.ofSeconds(7);
        }

        @Override
        public SigningKey key() {
          return LocalSigner.MAIN.key();
        }

        @Override
        public Octets sign(ToBeSigned toBeSigned) {
          if (!refusal.isEmpty()) {
            throw new ClientException("refused", 422, refusal);
          }
          return LocalSigner.MAIN.sign(toBeSigned);
        }
      };

  private static X509Certificate certificate(RSAPublicKey key, boolean critical, int days)
      throws Exception {
    X500Name name = new X500Name("CN=TSA");
    return new JcaX509CertificateConverter()
        .getCertificate(
            new JcaX509v3CertificateBuilder(
                    name,
                    BigInteger.ONE,
                    Date.from(NOW.minus(Duration.ofDays(9))),
                    Date.from(NOW.plus(Duration.ofDays(days))),
                    name,
                    key)
                .addExtension(
                    Extension.extendedKeyUsage,
                    critical,
                    new ExtendedKeyUsage(KeyPurposeId.id_kp_timeStamping))
                .build(
                    new JcaContentSignerBuilder("SHA256withRSA")
                        .build(LocalSigner.MAIN.privateKey())));
  }

  private TimeStampAuthority authority(X509Certificate certificate) {
    return new TimeStampAuthority(
        stamper, List.of(certificate), "1.2.3", Clock.fixed(NOW, ZoneOffset.UTC), line -> {});
  }

  private TimeStampResponse ask(byte[] query) throws Exception {
    return new TimeStampResponse(authority(certificate(KEY, true, 1)).answer(query));
  }

  private byte[] query() throws IOException {
    return queries.generate(TSPAlgorithms.SHA256, DIGEST).getEncoded();
  }

  private void rejects(byte[] query, int failure) throws Exception {
    assertThat(ask(query).getFailInfo().intValue()).isEqualTo(failure);
  }

  @Test
  void aTokenAnswersItsQuery() throws Exception {
    TimeStampToken bare = ask(query()).getTimeStampToken();
    queries.setCertReq(true);
    TimeStampRequest query = queries.generate(TSPAlgorithms.SHA256, DIGEST, BigInteger.TEN);
    TimeStampResponse reply = ask(query.getEncoded());
    TimeStampToken token = reply.getTimeStampToken();

    reply.validate(query);
    token.validate(new JcaSimpleSignerInfoVerifierBuilder().build(certificate(KEY, true, 1)));
    assertThat(token.getTimeStampInfo().getGenTime().toInstant()).isEqualTo(NOW);
    assertThat(token.getTimeStampInfo().getGenTimeAccuracy().getSeconds()).isEqualTo(7);
    assertThat(token.getTimeStampInfo().getSerialNumber())
        .isNotEqualTo(bare.getTimeStampInfo().getSerialNumber());
    assertThat(token.getCertificates().getMatches(null)).hasSize(1);
    assertThat(bare.getCertificates().getMatches(null)).isEmpty();
  }

  @Test
  void eachFailureHasItsStatus() throws Exception {
    rejects(new byte[0], PKIFailureInfo.badDataFormat);
    rejects(DOCUMENT, PKIFailureInfo.badDataFormat);
    rejects(queries.generate(TSPAlgorithms.SHA1, new byte[20]).getEncoded(), PKIFailureInfo.badAlg);
    rejects(
        queries.generate(TSPAlgorithms.SHA256, DIGEST, BigInteger.ONE.shiftLeft(600)).getEncoded(),
        PKIFailureInfo.badRequest);
    refusal = "content:time: too late";
    rejects(query(), PKIFailureInfo.timeNotAvailable);
    refusal = "the grant is used up";
    rejects(query(), PKIFailureInfo.systemFailure);
    queries.addExtension(new ASN1ObjectIdentifier("1.2.5"), false, DERNull.INSTANCE);
    rejects(query(), PKIFailureInfo.unacceptedExtension);
    queries.setReqPolicy(new ASN1ObjectIdentifier("1.2.4"));
    rejects(query(), PKIFailureInfo.unacceptedPolicy);
  }

  @Test
  void theCertificateIsCheckedAtTheStart() {
    assertThatThrownBy(() -> authority(certificate(KEY, false, 1)))
        .hasMessageContaining("critical");
    assertThatThrownBy(() -> authority(certificate(KEY, true, -1)))
        .hasMessageContaining("valid only");
    assertThatThrownBy(() -> authority(certificate(OTHER, true, 1)))
        .hasMessageContaining("not for the key");
  }

  @Test
  void verifiesAReplyOrItsToken(@TempDir Path folder) throws Exception {
    TimeStampFormat format = new TimeStampFormat();
    Path file = folder.resolve("stamp");
    Optional<Path> document = Optional.of(Files.write(folder.resolve("document"), DOCUMENT));
    queries.setCertReq(true);
    TimeStampResponse reply = ask(query());

    for (byte[] bytes : List.of(reply.getEncoded(), reply.getTimeStampToken().getEncoded())) {
      assertThat(format.recognises(bytes)).isTrue();
      assertThat(format.verify(document, Files.write(file, bytes), KEY, Map.of()))
          .startsWith("good time stamp of " + NOW);
    }
    assertThat(format.recognises(certificate(KEY, true, 1).getEncoded())).isFalse();
    assertThatThrownBy(() -> format.verify(Optional.of(file), file, KEY, Map.of()))
        .hasMessageContaining("another document");
    assertThatThrownBy(() -> format.verify(document, file, OTHER, Map.of()))
        .isInstanceOfSatisfying(
            FormatException.class,
            e -> assertThat(e.kind()).isEqualTo(FormatException.Kind.WRONG_KEY));
    byte[] changed = reply.getEncoded();
    changed[changed.length - 1] ^= 1;
    assertThatThrownBy(() -> format.verify(document, Files.write(file, changed), KEY, Map.of()))
        .hasMessageContaining("was changed");
    Files.write(file, ask(DOCUMENT).getEncoded());
    assertThatThrownBy(() -> format.verify(document, file, KEY, Map.of()))
        .hasMessageContaining("rejected the query");
  }

  private TimeStampServer serve(Duration limit) throws Exception {
    return TimeStampServer.start(
        authority(certificate(KEY, true, 1)),
        new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
        limit);
  }

  /** Sends a request that announces a length, and returns all that the server answers. */
  private static String send(
      TimeStampServer server, String method, String type, int length, byte[] body)
      throws IOException {
    try (Socket socket = new Socket(server.address().getAddress(), server.address().getPort())) {
      socket.setSoTimeout(20_000);

      socket
          .getOutputStream()
          .write(
              "%s / HTTP/1.1\r\nConnection: close\r\nContent-Type: %s\r\nContent-Length: %d\r\n\r\n"
                  .formatted(method, type, length)
                  .getBytes(StandardCharsets.US_ASCII));
      socket.getOutputStream().write(body);
      return new String(socket.getInputStream().readAllBytes(), StandardCharsets.ISO_8859_1);
    }
  }

  @Test
  void theServerTakesOnlySmallQueries() throws Exception {
    String type = "application/timestamp-query";
    byte[] query = query();
    byte[] large = new byte[TimeStampServer.MAX_QUERY + 1];
    try (TimeStampServer server = serve(Duration.ofSeconds(20))) {
      assertThat(send(server, "POST", type, query.length, query))
          .contains(" 200 ", "application/timestamp-reply");
      assertThat(send(server, "GET", type, 0, new byte[0])).contains(" 405 ");
      assertThat(send(server, "POST", "text/plain", 0, new byte[0])).contains(" 415 ");
      assertThat(send(server, "POST", type, large.length, large)).contains(" 413 ");
    }
  }

  @Test
  void theServerTakesNothingAfterABodyForARequest() throws Exception {
    String requests =
        """
        POST / HTTP/1.0\r
        Connection: keep-alive\r
        Content-Type: application/timestamp-query\r
        Transfer-Encoding: chunked\r
        \r
        0\r
        \r
        GET / HTTP/1.1\r
        \r
        """;
    try (TimeStampServer server = serve(Duration.ofSeconds(20));
        Socket socket = new Socket(server.address().getAddress(), server.address().getPort())) {
      socket.setSoTimeout(20_000);
      socket.getOutputStream().write(requests.getBytes(StandardCharsets.US_ASCII));
      assertThat(new String(socket.getInputStream().readAllBytes(), StandardCharsets.ISO_8859_1))
          .containsOnlyOnce("HTTP/1.1 ");
    }
  }

  @Test
  void theServerEndsARequestThatStalls() throws Exception {
    try (TimeStampServer server = serve(Duration.ofMillis(500))) {
      assertThat(send(server, "POST", "application/timestamp-query", 9, new byte[0])).isEmpty();
    }
  }
}
