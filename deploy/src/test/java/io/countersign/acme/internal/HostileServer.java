package io.countersign.acme.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.nimbusds.jose.crypto.ECDSASigner;
import com.nimbusds.jose.jwk.ECKey;
import com.sun.net.httpserver.HttpServer;
import io.countersign.client.ClientException;
import io.countersign.client.RequestStatus;
import io.countersign.client.SigningOptions;
import io.countersign.client.ToBeSigned;
import io.countersign.client.ca.CertificateAuthority;
import io.countersign.client.ca.RevocationList;
import io.countersign.client.ca.internal.acme.AccountKey;
import io.countersign.client.ca.internal.acme.AcmeOrder;
import io.countersign.client.ca.internal.acme.AcmeProfile;
import io.countersign.client.ca.internal.acme.ValidatorQuestion;
import io.countersign.client.ca.internal.acme.ValidatorReports;
import io.countersign.client.internal.Answer;
import io.countersign.client.internal.Batches;
import io.countersign.client.internal.Deadline;
import io.countersign.client.internal.RingAccess;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.internal.x509.TbsCrl;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.SignatureAlgorithm;
import io.countersign.publisher.internal.CaPublisher;
import java.math.BigInteger;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Date;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.bouncycastle.asn1.ASN1Integer;
import org.bouncycastle.asn1.ASN1ObjectIdentifier;
import org.bouncycastle.asn1.ASN1Sequence;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.Extensions;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.asn1.x509.Time;
import org.bouncycastle.asn1.x509.V2TBSCertListGenerator;
import org.bouncycastle.cert.X509CertificateHolder;
import org.bouncycastle.cert.ocsp.BasicOCSPRespBuilder;
import org.bouncycastle.cert.ocsp.CertificateID;
import org.bouncycastle.cert.ocsp.CertificateStatus;
import org.bouncycastle.cert.ocsp.RespID;
import org.bouncycastle.operator.bc.BcDigestCalculatorProvider;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;

/**
 * Does what an intruder in the ACME server could, with its requester's keys and against a real
 * ring. Arguments: client.conf, the port at which honest validators look, and that of the one
 * fooled site.
 */
public final class HostileServer {
  private static final String KEY = "acme";
  private static final String VICTIM = "victim.test";
  private static final Duration WAIT = Duration.ofMinutes(2);

  private final RingAccess access;
  private final CertificateAuthority ca;
  private final RingIssuing ring;
  private final Map<String, String> victimsSite = new ConcurrentHashMap<>();
  private final Map<String, String> falseSite = new ConcurrentHashMap<>();
  private final ECKey victim = AcmeClient.newKey();
  private final ECKey intruder = AcmeClient.newKey();

  private HostileServer(Path client) throws Exception {
    access = RingAccess.open(client);
    ca = CertificateAuthority.open(client, KEY);
    ring = new RingIssuing(access, ca, KEY);
    ring.refresh();
  }

  public static void main(String[] args) throws Exception {
    HostileServer server = new HostileServer(Path.of(args[0]));
    List<HttpServer> sites =
        List.of(
            AcmeClient.serve(Integer.parseInt(args[1]), server.victimsSite),
            AcmeClient.serve(Integer.parseInt(args[2]), server.falseSite));
    try {
      server.takeAName();
      server.substituteAKey();
      server.undoARevocation();
    } finally {
      sites.forEach(site -> site.stop(0));
    }
  }

  private void takeAName() throws Exception {
    AcmeOrder order = order(intruder);
    Octets content = finish(order, intruder, order, Map.of()).toBeSigned(ring.terms());
    refused(
        "a certificate without a challenge", "x509", content.toByteArray(), "has not validated");
    ToBeSigned entry = item("x509", content.toByteArray());
    List<ToBeSigned> entries = List.of(entry);
    assertThat(
            Batches.run(
                    access,
                    Batches.request(access, KEY, entries, SigningOptions.DEFAULT),
                    entries,
                    WAIT,
                    seen -> {})
                .parent()
                .status()
                .state())
        .isEqualTo("refused");
    Map<String, Octets> fooled = prove(order, falseSite);
    assertThat(fooled).hasSize(1);
    Map<String, Octets> copied = new HashMap<>();
    ring.terms().validators().forEach(node -> copied.put(node, fooled.values().iterator().next()));
    assertThat(ring.ask(finish(order, intruder, order, copied)).agreeing()).hasSize(1);
    ValidatorQuestion.Finalize asked = finish(order, intruder, order, fooled);
    assertThat(ring.ask(asked).agreeing()).hasSize(1);
    refused(
        "a certificate with one site fooled",
        "x509",
        asked.toBeSigned(ring.terms()).toByteArray(),
        "has not validated");
  }

  private void substituteAKey() throws Exception {
    AcmeOrder order = order(victim);
    Map<String, Octets> statements = prove(order, victimsSite);
    ValidatorQuestion.Finalize honest = finish(order, victim, order, statements);
    ValidatorQuestion.Finalize forged = finish(order, intruder, order, statements);
    AcmeOrder own = order(intruder);
    for (var attempt :
        List.of(
            forged,
            new ValidatorQuestion.Finalize(
                order, honest.account(), forged.message(), honest.issuer(), honest.statements()),
            finish(order, victim, order(victim), statements),
            finish(own, intruder, own, statements))) {
      ValidatorReports reports = ring.ask(attempt);
      assertThat(reports.agreeing()).isEmpty();
      assertThat(reports.problem(ring.terms()).orElseThrow().status()).isEqualTo(400);
    }
    assertThat(ring.ask(honest).problem(ring.terms())).isEmpty();
    var underTheRoot =
        new ValidatorQuestion.Finalize(
            order,
            honest.account(),
            honest.message(),
            CaPublisher.der(ring.chain().get(1)),
            honest.statements());
    assertThatThrownBy(() -> ring.ask(underTheRoot)).hasMessageContaining("another issuer");
    refused(
        "the victim's certificate with another key",
        "x509",
        AcmeProfile.toBeSigned(
                ring.terms(),
                order,
                AcmeClient.request(intruder, VICTIM),
                AccountKey.parse(honest.account()),
                honest.issuer(),
                AcmeProfile.Form.FIRST_NAME)
            .toByteArray(),
        "has not validated");
    assertThat(submit("x509", honest.toBeSigned(ring.terms()).toByteArray()).isSigned()).isTrue();
  }

  private void undoARevocation() throws Exception {
    Object shortened = Map.of("chain", List.of(Octets.of(ring.chain().get(0).getEncoded())));
    assertThatThrownBy(
            () -> access.coordinators().post("/v1/keys/acme/chain", Duration.ZERO, shortened))
        .hasMessageContaining("ca:unapproved");
    RevocationList newest = ca.newestCrl().orElseThrow();
    Instant now = Instant.now();
    refused("a CRL without the revocations", "crl", crl(newest, now, false, null), "drops");
    refused(
        "a CRL that gives its entries to another issuer",
        "crl",
        crl(newest, now, true, Extension.certificateIssuer),
        "no extensions");
    CertificateID id =
        new CertificateID(
            new BcDigestCalculatorProvider().get(CertificateID.HASH_SHA1),
            new X509CertificateHolder(ring.chain().get(0).getEncoded()),
            newest.entries().iterator().next().serial());
    refused(
        "the status good",
        "ocsp",
        new BasicOCSPRespBuilder(new RespID(new X500Name("CN=CA")))
            .addResponse(
                id, CertificateStatus.GOOD, Date.from(now), Date.from(now.plusSeconds(3600)))
            .build(
                new JcaContentSignerBuilder("SHA256withECDSA").build(intruder.toPrivateKey()),
                null,
                Date.from(now))
            .getTBSResponseData(),
        "ca:behind");
    // A CRL near its end is signed. The publisher must then replace it by itself.
    assertThat(submit("crl", crl(newest, now.minus(Duration.ofHours(20)), true, null)).isSigned())
        .isTrue();
    assertThat(
            Deadline.after(WAIT)
                .await(
                    Duration.ofMillis(300),
                    () ->
                        ca.newestCrl()
                            .orElseThrow()
                            .number()
                            .equals(newest.number().add(BigInteger.TWO))))
        .isTrue();
  }

  private static byte[] crl(
      RevocationList newest, Instant from, boolean entries, ASN1ObjectIdentifier extra)
      throws Exception {
    TbsCrl old = TbsCrl.ofSigned(Octets.of(newest.encoded()));
    V2TBSCertListGenerator next = new V2TBSCertListGenerator();
    next.setSignature(old.fields().getSignature());
    next.setIssuer(old.fields().getIssuer());
    next.setThisUpdate(new Time(Date.from(from)));
    next.setNextUpdate(new Time(Date.from(from.plus(Duration.ofDays(1)))));
    next.setExtensions(
        new Extensions(
            new Extension[] {
              old.fields().getExtensions().getExtension(Extension.authorityKeyIdentifier),
              Extension.create(
                  Extension.cRLNumber, false, new ASN1Integer(newest.number().add(BigInteger.ONE)))
            }));
    if (extra != null) {
      next.addCRLEntry(
          new ASN1Integer(1),
          new Time(Date.from(from)),
          new Extensions(
              Extension.create(
                  extra, false, new GeneralNames(new GeneralName(new X500Name("CN=Other"))))));
    }
    if (entries) {
      old.forEachEntry(entry -> next.addCRLEntry(ASN1Sequence.getInstance(entry)));
    }
    return next.generateTBSCertList().getEncoded();
  }

  private AcmeOrder order(ECKey account) throws Exception {
    long now = Instant.now().getEpochSecond();
    return new AcmeOrder(
        ring.terms().key().serial(),
        account.computeThumbprint().toString(),
        List.of(VICTIM),
        now,
        now + 86_400,
        Bindings.random(16));
  }

  private Map<String, Octets> prove(AcmeOrder order, Map<String, String> site) throws Exception {
    site.put(order.token(VICTIM), order.keyAuthorization(VICTIM));
    return ring.ask(new ValidatorQuestion.Challenge(order, VICTIM, AcmeOrder.HTTP)).agreeing();
  }

  private ValidatorQuestion.Finalize finish(
      AcmeOrder order, ECKey signer, AcmeOrder signedFor, Map<String, Octets> statements)
      throws Exception {
    byte[] message =
        Json.write(
            AcmeClient.jws(
                new ECDSASigner(signer),
                Map.of("kid", "any", "url", "https://acme.test" + signedFor.finalizePath()),
                Json.write(AcmeClient.csr(AcmeClient.newKey(), VICTIM))));
    return new ValidatorQuestion.Finalize(
        order,
        signer.toPublicJWK().toJSONString(),
        Octets.of(message),
        CaPublisher.der(ring.chain().get(0)),
        List.of(statements));
  }

  private static ToBeSigned item(String purpose, byte[] content) {
    return ToBeSigned.of("attempt", purpose, SignatureAlgorithm.RSASSA_PKCS1_V1_5_SHA256, content);
  }

  private Answer submit(String purpose, byte[] content) throws Exception {
    ToBeSigned item = item(purpose, content);
    return access
        .submitter()
        .runUnwatched(access.request(KEY, item, SigningOptions.DEFAULT), item.content(), WAIT);
  }

  private void refused(String what, String purpose, byte[] content, String reason)
      throws Exception {
    String said;
    try {
      RequestStatus status = submit(purpose, content).status();
      assertThat(status.state()).as(what).isEqualTo("refused");
      said = status.reason();
    } catch (ClientException e) {
      said = e.getMessage();
    }
    assertThat(said).as(what).contains(reason);
    System.out.println("   refused: " + what);
  }
}
