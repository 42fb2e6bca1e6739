package io.countersign.publisher.internal;

import static org.assertj.core.api.Assertions.assertThat;

import com.nimbusds.jose.jwk.Curve;
import com.nimbusds.jose.jwk.ECKey;
import com.nimbusds.jose.jwk.gen.ECKeyGenerator;
import io.countersign.admin.Listener;
import io.countersign.deploy.web.internal.WebRoute;
import io.countersign.protocol.internal.x509.CertificateParser;
import io.countersign.web.internal.Reply;
import java.io.IOException;
import java.math.BigInteger;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Date;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x509.AccessDescription;
import org.bouncycastle.asn1.x509.AuthorityInformationAccess;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.cert.X509CertificateHolder;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.cert.ocsp.BasicOCSPRespBuilder;
import org.bouncycastle.cert.ocsp.CertificateID;
import org.bouncycastle.cert.ocsp.CertificateStatus;
import org.bouncycastle.cert.ocsp.OCSPException;
import org.bouncycastle.cert.ocsp.OCSPReqBuilder;
import org.bouncycastle.cert.ocsp.OCSPResp;
import org.bouncycastle.cert.ocsp.OCSPRespBuilder;
import org.bouncycastle.cert.ocsp.RespID;
import org.bouncycastle.operator.ContentSigner;
import org.bouncycastle.operator.bc.BcDigestCalculatorProvider;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What the responder answers about a certificate that has no response yet. */
class FirstResponsesTest implements FirstResponses.Authority {
  private static final Instant NOW = Instant.parse("2027-03-01T12:00:00Z");
  private static final X500Name NAME = new X500Name("CN=CA");

  private final Map<BigInteger, X509Certificate> issued = new HashMap<>();
  private ECKey key;
  private ContentSigner signer;
  private CertificateID issuer;
  private PreparedResponses responses;
  private FirstResponses first;
  private boolean atOnce = true;
  private boolean away;
  private int signatures;

  @BeforeEach
  void start(@TempDir Path folder) throws Exception {
    key = new ECKeyGenerator(Curve.P_256).generate();
    signer = new JcaContentSignerBuilder("SHA256withECDSA").build(key.toPrivateKey());
    issuer =
        new CertificateID(
            new BcDigestCalculatorProvider().get(CertificateID.HASH_SHA1),
            issue(1, true, 9),
            BigInteger.ONE);
    responses = new PreparedResponses(folder, InstantSource.fixed(NOW));
    first =
        new FirstResponses(
            this, responses, new ServerMetrics("publisher", "ca", List.of(), Listener.SILENT));
  }

  @Test
  void theFirstQueryGetsAResponseThatCachesMayKeep() throws Exception {
    Reply reply = ask(1, Map.of());

    assertThat(status(reply)).isEqualTo(OCSPResp.SUCCESSFUL);
    String tag = '"' + reply.body().sha256().hex() + '"';
    assertThat(reply.headers())
        .containsExactlyInAnyOrder(
            Map.entry("Cache-Control", "max-age=300, public, no-transform, must-revalidate"),
            Map.entry("ETag", tag),
            Map.entry("Last-Modified", "Mon, 01 Mar 2027 12:00:00 GMT"),
            Map.entry("Expires", "Mon, 01 Mar 2027 13:00:00 GMT"));
    assertThat(ask(1, Map.of("If-None-Match", tag)).status()).isEqualTo(304);
    assertThat(signatures).isEqualTo(1);
  }

  @Test
  void noOtherQueryCausesASignature() throws Exception {
    issue(2, false, 9);
    issue(3, true, -1);

    for (int serial : List.of(2, 3, 4, 0, -1)) {
      Reply reply = ask(serial, Map.of());
      assertThat(status(reply)).isEqualTo(OCSPResp.UNAUTHORIZED);
      assertThat(reply.headers()).isEmpty();
    }
    assertThat(signatures).isZero();
  }

  @Test
  void aResponseThatCannotBeSignedNowComesLater() throws Exception {
    away = true;
    assertThat(status(ask(1, Map.of()))).isEqualTo(OCSPResp.TRY_LATER);
    away = false;
    atOnce = false;
    assertThat(status(ask(1, Map.of()))).isEqualTo(OCSPResp.TRY_LATER);

    first.signWanted();

    assertThat(status(ask(1, Map.of()))).isEqualTo(OCSPResp.SUCCESSFUL);
  }

  @Test
  void aResponseIsDeletedOnceItAndItsCertificateHaveEnded() throws Exception {
    issue(2, true, 9);
    ask(1, Map.of());
    ask(2, Map.of());
    responses.deleteEnded(Set.of());
    assertThat(responses.find(BigInteger.ONE)).isPresent();

    new PreparedResponses(responses.folder(), InstantSource.fixed(NOW.plus(Duration.ofDays(40))))
        .deleteEnded(Set.of(BigInteger.TWO));

    assertThat(responses.find(BigInteger.ONE)).isEmpty();
    assertThat(responses.find(BigInteger.TWO)).isPresent();
  }

  private X509CertificateHolder issue(int serial, boolean ocsp, int days) throws Exception {
    X509CertificateHolder made =
        new JcaX509v3CertificateBuilder(
                NAME,
                BigInteger.valueOf(serial),
                Date.from(NOW.minus(Duration.ofDays(2))),
                Date.from(NOW.plus(Duration.ofDays(days))),
                NAME,
                key.toPublicKey())
            .addExtension(
                Extension.authorityInfoAccess,
                false,
                new AuthorityInformationAccess(
                    ocsp ? AccessDescription.id_ad_ocsp : AccessDescription.id_ad_caIssuers,
                    new GeneralName(GeneralName.uniformResourceIdentifier, "http://pki.test")))
            .build(signer);
    issued.put(made.getSerialNumber(), CertificateParser.parse(made.getEncoded()));
    return made;
  }

  private Reply ask(int serial, Map<String, String> headers) throws Exception {
    byte[] query =
        new OCSPReqBuilder()
            .addRequest(CertificateID.deriveCertificateID(issuer, BigInteger.valueOf(serial)))
            .build()
            .getEncoded();
    return responses.answer(
        new WebRoute.Call(
            "",
            InetAddress.getLoopbackAddress(),
            name -> Optional.ofNullable(headers.get(name)),
            () -> query,
            Map.of(),
            List.of()),
        query,
        one -> false,
        first::request);
  }

  private static int status(Reply reply) throws IOException {
    return new OCSPResp(reply.body().toByteArray()).getStatus();
  }

  @Override
  public Optional<X509Certificate> certificate(BigInteger serial) {
    return Optional.ofNullable(issued.get(serial));
  }

  @Override
  public boolean signsAtOnce() {
    return atOnce;
  }

  @Override
  public void sign(List<X509Certificate> certificates) throws IOException {
    if (away) {
      throw new IOException("the ring is away");
    }
    for (X509Certificate one : certificates) {
      signatures++;
      try {
        var response =
            new BasicOCSPRespBuilder(new RespID(NAME))
                .addResponse(
                    CertificateID.deriveCertificateID(issuer, one.getSerialNumber()),
                    CertificateStatus.GOOD,
                    Date.from(NOW),
                    Date.from(NOW.plusSeconds(3600)))
                .build(signer, null, Date.from(NOW));
        Files.write(
            responses.folder().resolve(one.getSerialNumber().toString(16) + ".der"),
            new OCSPRespBuilder().build(OCSPResp.SUCCESSFUL, response).getEncoded());
      } catch (OCSPException e) {
        throw new IOException(e);
      }
    }
  }
}
