package io.countersign.acme.internal;

import static io.countersign.acme.internal.AcmeClient.csr;
import static io.countersign.acme.internal.AcmeClient.newKey;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.countersign.admin.Listener;
import io.countersign.client.ca.internal.acme.AcmeMessage;
import io.countersign.client.internal.Deadline;
import io.countersign.deploy.web.internal.PemIdentity;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.internal.x509.CertificateParser;
import io.countersign.service.internal.storage.Storage;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a certificate gets from its order, its CSR and the state of the CA. */
class IssuanceIT {
  private static final String NAME = "www.a.test";

  @TempDir private Path folder;
  private AcmeFixture server;
  private AcmeClient client;

  @BeforeEach
  void start() throws Exception {
    server = new AcmeFixture(folder.resolve("store"), "x509", "crl", "ocsp");
    client = server.client();
  }

  @AfterEach
  void stop() {
    server.close();
  }

  @Test
  void theCommonNameIsTheCsrs() throws Exception {
    assertThat(subjectOfTwoNames()).isEqualTo("CN=" + NAME);
  }

  @Test
  void aSigningThatIsTriedAgainAsksForTheSameCertificate() throws Exception {

    server.deaf = true;
    var order = client.order("a.test", NAME);
    client.prove(order, 0, server.webRoot);
    client.prove(order, 1, server.webRoot);
    byte[] csr = AcmeClient.request(new X500Name("CN=" + NAME), newKey(), "a.test", NAME);
    client.post(order.text("/finalize"), Map.of("csr", AcmeMessage.base64(csr)));

    server.deaf = false;
    restart(Duration.ZERO);

    assertThat(client.get(order.header().apply("Location")).text("/status")).isEqualTo("valid");
    assertThat(server.asked).hasSize(2).containsOnly(server.asked.get(0));
    assertThat(server.storage.list("draft-")).isEmpty();
  }

  private String subjectOfTwoNames() throws Exception {
    var order = client.order("a.test", NAME);
    client.prove(order, 0, server.webRoot);
    client.prove(order, 1, server.webRoot);
    byte[] csr = AcmeClient.request(new X500Name("CN=WWW.a.test"), newKey(), "a.test", NAME);
    var done = client.post(order.text("/finalize"), Map.of("csr", AcmeMessage.base64(csr)));
    return CertificateParser.parse(client.get(done.text("/certificate")).body())
        .getSubjectX500Principal()
        .getName();
  }

  @Test
  void theKeysWholeLifetimeMayBeAskedFor() throws Exception {
    Instant most = server.clock().instant().plus(Duration.ofDays(9));

    assertThat(Instant.parse(orderUntil(most).text("/notAfter")))
        .isBetween(most.minusSeconds(302), most);
    assertThat(orderUntil(most.plus(Duration.ofHours(1))).outcome()).isEqualTo("400 malformed");
  }

  @Test
  void theEndOfTheChainShortensNothingInSilence() throws Exception {
    client.order(NAME);
    assertThat(server.output).noneMatch(line -> line.contains("end early"));
    restart(Duration.ofDays(95));

    assertThat(client.order(NAME).outcome()).isEqualTo("201");
    assertThat(server.output).anyMatch(line -> line.contains("end early"));
    assertThat(orderUntil(server.clock().instant().plus(Duration.ofDays(8))).text("/detail"))
        .contains("beyond the CA's chain");
  }

  private AcmeClient.Response orderUntil(Instant end) throws Exception {
    return client.post(
        client.url("newOrder"),
        Map.of(
            "identifiers",
            List.of(Map.of("type", "dns", "value", NAME)),
            "notAfter",
            end.toString()));
  }

  @Test
  void aKeyThatAClientOrAnOperatorRevokedAsCompromisedIsNotCertifiedAgain() throws Exception {
    Map<String, String> superseded = revokedFor(4);
    Map<String, String> byClient = revokedFor(1);
    Map<String, String> byOperator = csr(newKey(), NAME);
    server.compromised.add(client.obtain(NAME, byOperator, server.webRoot).getSerialNumber());
    restart(Duration.ZERO);

    assertThat(finish(superseded).text("/status")).isEqualTo("valid");
    server.compromised.clear();
    restart(Duration.ZERO);
    assertThat(finish(byClient).outcome()).isEqualTo("400 badCSR");
    assertThat(finish(byOperator).outcome()).isEqualTo("400 badCSR");
  }

  private Map<String, String> revokedFor(int reason) throws Exception {
    Map<String, String> csr = csr(newKey(), NAME);
    String der = AcmeMessage.base64(client.obtain(NAME, csr, server.webRoot).getEncoded());
    assertThat(
            client
                .post(client.url("revokeCert"), Map.of("certificate", der, "reason", reason))
                .outcome())
        .isEqualTo("200");
    return csr;
  }

  private AcmeClient.Response finish(Map<String, String> csr) throws Exception {
    var order = client.order(NAME);
    client.prove(order, server.webRoot);
    return client.post(order.text("/finalize"), csr);
  }

  @Test
  void anOcspAddressComesWithAResponseAndOnlyWhileThereIsRoom() throws Exception {
    assertThat(getsOcspAddress()).isTrue();
    long end = server.clock().instant().plus(Duration.ofHours(1)).getEpochSecond();
    Storage.Row row = server.storage.list("ocsp-").get(0);
    server.storage.put(
        row.name(),
        row.version(),
        Json.write(
            new Issuance.WithOcsp(
                1,
                IntStream.range(0, Issuance.MAX_WITH_OCSP)
                    .boxed()
                    .collect(Collectors.toMap(Object::toString, one -> end)))));

    assertThat(getsOcspAddress()).isFalse();
    restart(Duration.ofHours(2));
    assertThat(getsOcspAddress()).isTrue();
  }

  private boolean getsOcspAddress() throws Exception {
    X509Certificate certificate = client.obtain(NAME, csr(newKey(), NAME), server.webRoot);
    boolean has =
        new String(
                certificate.getExtensionValue(Extension.authorityInfoAccess.getId()),
                StandardCharsets.ISO_8859_1)
            .contains("/ocsp/");
    assertThat(server.responses.contains(certificate.getSerialNumber())).isEqualTo(has);
    return has;
  }

  @Test
  void theServerProvesItsOwnNameAndRenewsInTheLastThird() throws Exception {
    X509Certificate first = own(true);
    restart(Duration.ofDays(5));
    assertThat(own(true)).isEqualTo(first);
    restart(Duration.ofDays(7));

    assertThatThrownBy(() -> own(false)).hasMessageContainingAll("acme.test", "not there");
    assertThat(own(true).getNotAfter()).isAfter(first.getNotAfter());
  }

  @Test
  void theServersOwnCertificateMayBeForAnAddress() throws Exception {
    for (String host : List.of("192.0.2.7", "[2001:db8:0::7]")) {
      X509Certificate first = own(host, true);

      assertThat(first.getSubjectAlternativeNames())
          .containsExactly(
              List.of(GeneralName.iPAddress, InetAddress.getByName(host).getHostAddress()));
      assertThat(own(host, false)).isEqualTo(first);
    }
  }

  @Test
  void aStartingServerWaitsForValidatorsButNotForAWrongAnswer() throws Exception {
    server.silent.addAll(server.validators.keySet());
    List<String> said = new ArrayList<>();
    Listener validatorsReturn =
        message -> {
          said.add(message);
          server.silent.clear();
        };
    OwnCertificate certificate = ownCertificate("acme.test", true);
    assertThatThrownBy(() -> certificate.obtain(Deadline.after(Duration.ZERO), validatorsReturn))
        .hasMessageContaining("no answer");

    certificate.obtain(Deadline.never(), validatorsReturn);

    assertThat(certificate.isUsable()).isTrue();
    assertThatThrownBy(
            () -> ownCertificate("acme.test", false).obtain(Deadline.never(), validatorsReturn))
        .hasMessageContaining("not there");
    assertThat(said).singleElement().asString().contains("no answer");
  }

  private X509Certificate own(boolean reachable) throws Exception {
    return own("acme.test", reachable);
  }

  private X509Certificate own(String host, boolean reachable) throws Exception {
    OwnCertificate own = ownCertificate(host, reachable);
    own.renewIfDue();
    return (X509Certificate) PemIdentity.read(own.file(), own.file()).getCertificate();
  }

  private OwnCertificate ownCertificate(String host, boolean reachable) {
    return new OwnCertificate(
        folder.resolve("own.pem"),
        host,
        (token, answer) -> {
          server.webRoot.put(token, reachable ? answer : "");
          return server.webRoot::clear;
        },
        server.routes.orders(),
        server,
        server.clock());
  }

  private void restart(Duration ahead) throws Exception {
    server.restart(ahead);
    client.get(client.kid);
  }
}
