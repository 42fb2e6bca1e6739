package io.countersign.client.internal.formats;

import static io.countersign.client.FormatException.Kind.BAD_SIGNATURE;
import static io.countersign.client.FormatException.Kind.CHANGED;
import static io.countersign.client.FormatException.Kind.INPUT;
import static io.countersign.client.FormatException.Kind.WRONG_KEY;
import static io.countersign.client.internal.formats.Signings.KEY;
import static io.countersign.client.internal.formats.Signings.NOW;
import static io.countersign.client.internal.formats.Signings.OTHER;
import static io.countersign.client.internal.formats.Signings.approversFinding;
import static io.countersign.client.internal.formats.Signings.certified;
import static io.countersign.client.internal.formats.Signings.prepare;
import static io.countersign.client.internal.formats.Signings.rejects;
import static io.countersign.client.internal.formats.Signings.sign;
import static java.nio.charset.StandardCharsets.UTF_16;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpServer;
import io.countersign.client.ClientException;
import io.countersign.client.FileFormat;
import io.countersign.client.internal.Prepared;
import io.countersign.protocol.thresholdrsa.SignatureAlgorithm;
import java.io.IOException;
import java.math.BigInteger;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Date;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import org.bouncycastle.asn1.ASN1ObjectIdentifier;
import org.bouncycastle.asn1.x509.AlgorithmIdentifier;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.bouncycastle.cert.jcajce.JcaCertStore;
import org.bouncycastle.cms.CMSException;
import org.bouncycastle.cms.CMSSignedData;
import org.bouncycastle.cms.SignerInformation;
import org.bouncycastle.cms.jcajce.JcaSimpleSignerInfoGeneratorBuilder;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.jcajce.JcaDigestCalculatorProviderBuilder;
import org.bouncycastle.tsp.TSPAlgorithms;
import org.bouncycastle.tsp.TSPException;
import org.bouncycastle.tsp.TSPUtil;
import org.bouncycastle.tsp.TimeStampRequest;
import org.bouncycastle.tsp.TimeStampResponseGenerator;
import org.bouncycastle.tsp.TimeStampTokenGenerator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CmsFormatTest {
  private static final FileFormat CMS = certified("cms", KEY);

  @TempDir private Path folder;

  private Path file(String name) throws IOException {
    return Files.writeString(folder.resolve(name), name);
  }

  @Test
  void aSignatureHoldsOnlyForItsDocumentAndKey() throws IOException {
    Path document = file("a");
    for (SignatureAlgorithm algorithm :
        List.of(
            SignatureAlgorithm.RSASSA_PKCS1_V1_5_SHA384, SignatureAlgorithm.RSASSA_PSS_SHA256)) {
      Path signature = sign(CMS.withAlgorithm(algorithm), KEY, document);

      assertThat(
              FormatVerifier.of(signature)
                  .orElseThrow()
                  .verify(Optional.of(document), KEY.key().publicKey(), Map.of()))
          .contains(algorithm.label());
      rejects(
          BAD_SIGNATURE, "changed", () -> CMS.verify(file("b"), signature, KEY.key().publicKey()));
      rejects(
          WRONG_KEY, "another key", () -> CMS.verify(document, signature, OTHER.key().publicKey()));
    }
  }

  @Test
  void pemVerifiesAsAnEditorSavesItButNotWhenCut() throws IOException {
    Path document = file("a");
    Path signature = sign(CMS.withOption("pem", "true"), KEY, document);
    String pem = Files.readString(signature);

    Files.writeString(signature, "\n" + pem.replace("\n", " \r\n"), UTF_16);
    CMS.verify(document, signature, KEY.key().publicKey());
    Files.writeString(signature, pem.substring(0, pem.length() / 2));
    rejects(BAD_SIGNATURE, "damaged", () -> CMS.verify(document, signature, KEY.key().publicKey()));
  }

  @Test
  void unfitCertificatesAndOptionsAreRefusedBeforeTheRequest() throws IOException {
    Path document = file("a");
    Instant late = NOW.plus(Signings.LIFETIME).plusSeconds(1);

    rejects(INPUT, "--certificate", () -> prepare(FileFormat.named("cms"), document));
    rejects(INPUT, "not for the key", () -> prepare(certified("cms", OTHER), document));
    rejects(INPUT, "not now", () -> new FormatSigning(CMS, KEY.key(), document, late).prepare());
    rejects(INPUT, "takes no --typ", () -> prepare(CMS.withOption("typ", "JWT"), document));
    rejects(INPUT, "http://", () -> prepare(CMS.withOption("timestamp-url", "tsa"), document));
    rejects(INPUT, "cms, jws, jar", () -> prepare(FileFormat.named("xml"), document));
  }

  @Test
  void anApproverRecognisesTheDocumentAndAttachingNoticesAChange() throws IOException {
    Path document = file("a");
    Prepared prepared = prepare(CMS, document);

    assertThat(approversFinding(prepared, true, document)).contains("cms");
    assertThat(approversFinding(prepared, true, file("b"))).isEmpty();
    FormatSigning other = new FormatSigning(CMS, KEY.key(), file("b"), NOW);
    rejects(
        CHANGED,
        "nothing is written",
        () -> other.attach(prepared, KEY.sign(prepared.toBeSigned()), folder.resolve("out")));
  }

  @Test
  void aTimeStampIsAddedOnlyIfItAnswersTheQuery()
      throws IOException,
          GeneralSecurityException,
          OperatorCreationException,
          TSPException,
          CMSException {
    TimeStampResponseGenerator authority = authority();
    AtomicReference<byte[]> first = new AtomicReference<>();
    HttpServer server =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext(
        "/",
        exchange -> {
          try (exchange) {
            TimeStampRequest query = new TimeStampRequest(exchange.getRequestBody().readAllBytes());
            first.compareAndSet(
                null, authority.generate(query, BigInteger.ONE, Date.from(NOW)).getEncoded());
            exchange.sendResponseHeaders(200, 0);
            exchange.getResponseBody().write(first.get());
          } catch (TSPException e) {
            throw new IOException(e);
          }
        });
    server.start();
    try {
      FileFormat stamped =
          CMS.withOption("timestamp-url", "http://localhost:" + server.getAddress().getPort());
      SignerInformation signer =
          new CMSSignedData(Files.readAllBytes(sign(stamped, KEY, file("a"))))
              .getSignerInfos()
              .iterator()
              .next();

      List<?> tokens =
          new ArrayList<Object>(
              (Collection<?>)
                  TSPUtil.getSignatureTimestamps(
                      signer, new JcaDigestCalculatorProviderBuilder().build()));
      assertThat(tokens).hasSize(1);
      assertThatThrownBy(() -> sign(stamped, KEY, file("a")))
          .isInstanceOf(ClientException.class)
          .hasMessageContaining("nonce");
    } finally {
      server.stop(0);
    }
  }

  private static TimeStampResponseGenerator authority()
      throws GeneralSecurityException, OperatorCreationException, TSPException {
    X509Certificate certificate = Signings.certificate(OTHER, KeyPurposeId.id_kp_timeStamping);
    TimeStampTokenGenerator tokens =
        new TimeStampTokenGenerator(
            new JcaSimpleSignerInfoGeneratorBuilder()
                .build("SHA256withRSA", OTHER.privateKey(), certificate),
            new JcaDigestCalculatorProviderBuilder()
                .build()
                .get(new AlgorithmIdentifier(TSPAlgorithms.SHA256)),
            new ASN1ObjectIdentifier("1.2.3"));
    tokens.addCertificates(new JcaCertStore(List.of(certificate)));
    return new TimeStampResponseGenerator(tokens, TSPAlgorithms.ALLOWED);
  }
}
