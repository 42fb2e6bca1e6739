package io.countersign.acme.internal;

import static io.countersign.acme.internal.AcmeClient.csr;
import static io.countersign.acme.internal.AcmeClient.newKey;
import static io.countersign.client.ca.internal.acme.AcmeOrder.DNS;
import static io.countersign.client.ca.internal.acme.AcmeOrder.HTTP;
import static io.countersign.client.ca.internal.acme.AcmeOrder.TLS_ALPN;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.countersign.client.ca.internal.acme.AcmeMessage;
import io.countersign.client.ca.internal.acme.AcmeOrder;
import io.countersign.client.ca.internal.acme.AcmeProfile;
import io.countersign.client.ca.internal.acme.Identifiers;
import io.countersign.client.ca.internal.acme.ValidatorQuestion;
import io.countersign.client.ca.internal.acme.ValidatorReports;
import io.countersign.protocol.internal.policy.NameLimits;
import io.countersign.protocol.internal.x509.CertificateParser;
import io.countersign.protocol.testing.TestLimits;
import io.countersign.protocol.thresholdrsa.Octets;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;
import org.bouncycastle.pkcs.jcajce.JcaPKCS10CertificationRequestBuilder;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** IP identifiers and the choice of challenges. The sites are simulated, so none is contacted. */
class IdentifiersIT {
  private static final String NAME = "www.a.test";
  private static final String V4 = "192.0.2.1";
  private static final String V6 = "2001:db8::1";

  private static AcmeFixture server;
  private static AcmeClient client;

  @BeforeAll
  static void start(@TempDir Path folder) throws Exception {
    server = new AcmeFixture(folder);
    client = server.client();
  }

  @AfterAll
  static void stop() {
    server.close();
  }

  @Test
  void namesAndAddressesShareACertificate() throws Exception {
    var order = order(V4, V6, NAME);
    assertThat(order.json().get("identifiers").findValuesAsText("type"))
        .containsExactly("ip", "ip", "dns");
    assertThat(pass(order, 0, HTTP)).containsExactly(HTTP, TLS_ALPN);
    assertThat(pass(order, 1, TLS_ALPN)).containsExactly(HTTP, TLS_ALPN);
    assertThat(pass(order, 2, TLS_ALPN)).containsExactly(HTTP, DNS, TLS_ALPN);
    String finalize = order.text("/finalize");
    assertThat(client.post(finalize, csr(newKey(), "192.0.2.2", V6, NAME)).outcome())
        .isEqualTo("400 badCSR");
    var done = client.post(finalize, csr(newKey(), NAME, "2001:DB8:0::1", V4));
    X509Certificate certificate = client.certificate(done);
    assertThat(certificate.getSubjectX500Principal().getName()).isEqualTo("CN=" + NAME);
    assertThat(certificate.getSubjectAlternativeNames())
        .containsExactly(List.of(7, V4), List.of(7, "2001:db8:0:0:0:0:0:1"), List.of(2, NAME));
  }

  @Test
  void anAddressAloneGivesNoCommonName() throws Exception {
    var order = order(V4);
    pass(order, 0, HTTP);
    var key = newKey();
    byte[] csr =
        new JcaPKCS10CertificationRequestBuilder(new X500Name("CN=" + V4), key.toPublicKey())
            .build(new JcaContentSignerBuilder("SHA256withECDSA").build(key.toPrivateKey()))
            .getEncoded();
    X509Certificate certificate =
        client.certificate(
            client.post(order.text("/finalize"), Map.of("csr", AcmeMessage.base64(csr))));
    assertThat(certificate.getSubjectX500Principal().getName()).isEmpty();
    assertThat(certificate.getCriticalExtensionOIDs())
        .contains(Extension.subjectAlternativeName.getId());
  }

  @Test
  void neitherTheServerNorAValidatorTakesOtherAddresses() throws Exception {
    for (String value :
        List.of(
            "198.51.100.1",
            "192.0.2.128",
            "192.0.2.01",
            "192.0.2",
            "192.0.2.0/25",
            "*.192.0.2.1",
            "2001:db8:0::1",
            "[2001:db8::1]",
            "2001:db8::1%1",
            "::ffff:192.0.2.1",
            "::ffff:c000:201")) {
      assertThat(orderAs("ip", value).outcome()).as(value).isEqualTo("400 rejectedIdentifier");
      assertThat(errors(value, HTTP)).as(value).containsOnly("rejectedIdentifier");
    }
    assertThat(orderAs("ip", "2001:db8:0::1").text("/detail")).endsWith("as " + V6);
    assertThat(orderAs("ip", NAME).outcome()).isEqualTo("400 rejectedIdentifier");
    assertThat(orderAs("dns", V4).outcome()).isEqualTo("400 rejectedIdentifier");
    assertThat(orderAs("email", NAME).outcome()).isEqualTo("400 unsupportedIdentifier");
  }

  @Test
  void aValidatorTakesNoChallengeThatProvesTooLittle() throws Exception {
    assertThat(errors(V4, TLS_ALPN)).containsOnly("");
    assertThat(errors(V4, DNS)).containsOnly("malformed");
    assertThat(errors("*.b.test", TLS_ALPN)).containsOnly("malformed");
  }

  @Test
  void aChainThatIsLimitedToDnsNamesGetsNoOrderForAnAddress() throws Exception {
    byte[] limited =
        new TestLimits.Tbs(Instant.now())
            .with(
                Extension.nameConstraints,
                NameLimits.of(TestLimits.limits("+dns:test")).constraints().orElseThrow())
            .encoded();
    List<X509Certificate> chain =
        List.of(
            CertificateParser.parse(
                AcmeProfile.signed(Octets.of(limited), Octets.ofHex("01")).toByteArray()));
    Identifiers.requireAddressesWithin(chain, List.of(NAME));
    assertThatThrownBy(() -> Identifiers.requireAddressesWithin(chain, List.of(NAME, V6)))
        .hasMessageContaining("forbid " + V6);
  }

  private static AcmeClient.Response order(String... names) throws Exception {
    return client.post(
        client.url("newOrder"),
        Map.of("identifiers", Stream.of(names).map(Identifiers::json).toList()));
  }

  private static AcmeClient.Response orderAs(String type, String value) throws Exception {
    return client.post(
        client.url("newOrder"),
        Map.of("identifiers", List.of(Map.of("type", type, "value", value))));
  }

  /** Answers a challenge, and returns the types that were offered. */
  private static List<String> pass(AcmeClient.Response order, int index, String type)
      throws Exception {
    var offered = client.get(order.text("/authorizations/" + index)).json().get("challenges");
    List<String> types = offered.findValuesAsText("type");
    var challenge = offered.get(types.indexOf(type));
    String token = challenge.get("token").asText();
    server.webRoot.put(token, token + "." + client.key.computeThumbprint());
    assertThat(client.post(challenge.get("url").asText(), Map.of()).text("/status"))
        .isEqualTo("valid");
    return types;
  }

  /** Asks the validators past the server's checks, about a challenge whose answer is in place. */
  private static List<String> errors(String name, String type) throws Exception {
    long now = server.chain().get(0).getNotBefore().toInstant().getEpochSecond();
    AcmeOrder order =
        new AcmeOrder(
            server.terms().key().serial(),
            client.key.computeThumbprint().toString(),
            List.of(name),
            now,
            now + 86_400,
            Octets.EMPTY);
    server.webRoot.put(order.token(name), order.keyAuthorization(name));
    return server.ask(new ValidatorQuestion.Challenge(order, name, type)).reports().stream()
        .map(ValidatorReports.Report::error)
        .toList();
  }
}
