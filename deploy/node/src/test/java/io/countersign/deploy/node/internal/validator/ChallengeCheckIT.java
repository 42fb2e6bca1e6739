package io.countersign.deploy.node.internal.validator;

import static io.countersign.client.ca.internal.acme.AcmeOrder.HTTP;
import static io.countersign.client.ca.internal.acme.AcmeOrder.TLS_ALPN;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.countersign.client.ca.internal.acme.AcmeException;
import io.countersign.client.ca.internal.acme.AcmeOrder;
import io.countersign.client.ca.internal.acme.ValidatorQuestion;
import io.countersign.client.internal.Deadline;
import io.countersign.deploy.config.ValidatorFile;
import io.countersign.protocol.internal.policy.NameLimits;
import io.countersign.protocol.testing.TestLimits;
import io.countersign.protocol.thresholdrsa.Octets;
import java.io.IOException;
import java.math.BigInteger;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Date;
import java.util.List;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import org.bouncycastle.asn1.ASN1ObjectIdentifier;
import org.bouncycastle.asn1.DEROctetString;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.cert.jcajce.JcaX509CertificateConverter;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Challenges, from {@code validator.conf} to a site on loopback. */
class ChallengeCheckIT {
  private static final String NAME = "www.a.test";
  private static final String ADDRESS = "127.0.0.1";
  private static final NameLimits LIMITS =
      NameLimits.of(TestLimits.limits("+dns:a.test +ip:" + ADDRESS));
  private static final AcmeOrder ORDER =
      new AcmeOrder("key", "account", List.of(NAME, ADDRESS), 0, 1, Octets.EMPTY);

  @TempDir Path folder;
  private MockSite site;

  @BeforeEach
  void start() throws IOException {
    site = new MockSite();
    configure(ADDRESS);
  }

  @AfterEach
  void stop() throws IOException {
    site.close();
  }

  @Test
  void aRequestIsWhatFirewallsExpectAndInterimAnswersAreSkipped() {
    String hints = "HTTP/1.1 103 Early Hints\r\nLink: </a.css>\r\n\r\n";
    site.pages = head -> "HTTP/1.1 100 Continue\r\n\r\n" + hints + proof(NAME);
    assertThat(outcome(NAME, HTTP)).isEmpty();
    assertThat(site.requests.get(0))
        .startsWith("GET /.well-known/acme-challenge/" + ORDER.token(NAME) + " HTTP/1.1\n")
        .contains(
            "\nHost: " + NAME + ":" + site.http.getLocalPort() + "\n",
            "\nAccept: */*\n",
            "\nAccept-Encoding: identity\n",
            "\nUser-Agent: ");
    site.pages = head -> hints.repeat(9) + proof(NAME);
    assertThat(outcome(NAME, HTTP)).endsWith("status 103");
  }

  @Test
  void redirectsAreFollowedAlsoToTls() throws Exception {
    show(NAME, true, dns("other.example"));
    site.version = "TLSv1.2";
    site.pages =
        head -> {
          if (head.startsWith("GET //x%20y ")) {
            return proof(NAME);
          }
          return redirect(head.contains("?a=1 ") ? "https://b.a.test.//x y#z" : "?a=1");
        };
    assertThat(outcome(NAME, HTTP)).isEmpty();
    assertThat(site.requests.get(1)).contains(ORDER.token(NAME) + "?a=1 ");
    assertThat(site.requests.get(2)).contains("Host: b.a.test:" + site.tls.getLocalPort());
  }

  @Test
  void aRefusedRedirectNamesItsTarget() {
    site.pages = head -> redirect("http://login.example/in?secret");
    assertThat(outcome(NAME, HTTP))
        .endsWith(
            " redirects to http://login.example/in, which is refused: the name dns:login.example is not permitted");
    assertThat(site.queries).containsOnly(NAME + ".");
    site.pages = head -> redirect("http://[a.test/");
    assertThat(outcome(NAME, HTTP)).endsWith("http://[a.test/, which is no URL");
    site.pages = head -> "HTTP/1.1 302 Found\r\n\r\n";
    assertThat(outcome(NAME, HTTP)).endsWith("status 302");
  }

  @Test
  void redirectsSizeAndTimeAreBounded() {
    site.pages = head -> redirect("/loop");
    assertThat(outcome(NAME, HTTP)).contains("more than 5");
    assertThat(site.requests).hasSize(6);
    site.pages = head -> page(ORDER.keyAuthorization(NAME) + " ".repeat(1024));
    assertThat(outcome(NAME, HTTP)).contains("does not answer with the key authorization");

    site.pages = head -> "";
    ValidatorFile settings = ValidatorFile.read(folder.resolve(ValidatorFile.NAME));
    Deadline end = Deadline.after(Duration.ofMillis(100));
    HttpFetch fetch =
        new HttpFetch(
            new Connector(
                new AddressGuard(
                    LIMITS, settings.networks(), settings.httpPort(), settings.tlsPort()),
                new DnsLookup(settings.resolver(), end),
                end));
    assertThatThrownBy(() -> fetch.body(URI.create("http://" + ADDRESS + "/")))
        .hasMessageContaining("in time");
  }

  @Test
  void tlsAlpnNeedsTheProtocolTheNameAloneAndTheCriticalDigest() throws Exception {
    show(NAME, true, dns("WWW.a.test"));
    for (String version : List.of("TLSv1.2", "TLSv1.3")) {
      site.version = version;
      assertThat(outcome(NAME, TLS_ALPN)).isEmpty();
    }
    assertThat(site.serverNames).containsExactly(NAME, NAME);
    site.protocol = "";
    assertThat(outcome(NAME, TLS_ALPN)).contains("does not speak acme-tls/1");
    site.protocol = "acme-tls/1";
    show(NAME, false, dns(NAME));
    assertThat(outcome(NAME, TLS_ALPN)).contains("not critical");
    show(ADDRESS, true, dns(NAME));
    assertThat(outcome(NAME, TLS_ALPN)).contains("without the acmeIdentifier");
    for (GeneralName[] names :
        new GeneralName[][] {
          {dns("xww.a.test")},
          {dns(NAME), dns("b.a.test")},
          {new GeneralName(GeneralName.uniformResourceIdentifier, NAME)}
        }) {
      show(NAME, true, names);
      assertThat(outcome(NAME, TLS_ALPN)).startsWith("incorrectResponse").doesNotContain("Ident");
    }
    assertThat(site.requests).isEmpty();
  }

  @Test
  void anAddressIsValidatedWithoutTheResolver() throws Exception {
    site.pages = head -> proof(ADDRESS);
    assertThat(outcome(ADDRESS, HTTP)).isEmpty();
    assertThat(site.requests.get(0)).contains("Host: 127.0.0.1:" + site.http.getLocalPort());
    show(ADDRESS, true, new GeneralName(GeneralName.iPAddress, ADDRESS));
    assertThat(outcome(ADDRESS, TLS_ALPN)).isEmpty();
    assertThat(site.serverNames).containsExactly("1.0.0.127.in-addr.arpa");
    show(ADDRESS, true, dns(ADDRESS));
    assertThat(outcome(ADDRESS, TLS_ALPN)).contains("not for this name alone");
    assertThat(site.queries).isEmpty();
    assertThat(TlsAlpnCheck.serverName("2001:db8::1"))
        .isEqualTo("1." + "0.".repeat(23) + "8.b.d.0.1.0.0.2.ip6.arpa");
  }

  @Test
  void noChallengeLeavesTheListedNetworks() throws Exception {
    configure("127.0.0.2");
    for (String name : ORDER.names()) {
      for (String type : List.of(HTTP, TLS_ALPN)) {
        assertThat(outcome(name, type)).contains("no address in the networks");
      }
    }
    assertThat(site.requests).isEmpty();
  }

  @Test
  void onlyDnsRulesNeedAResolver() throws Exception {
    Files.writeString(folder.resolve(ValidatorFile.NAME), "version = 1, networks = []");
    ChallengeCheck check = new ChallengeCheck(folder);
    check.requireReady(NameLimits.of(TestLimits.limits("+ip:" + ADDRESS)));
    assertThatThrownBy(() -> check.requireReady(LIMITS)).hasMessageContaining("no resolver");
  }

  private void configure(String network) throws IOException {
    Files.writeString(
        folder.resolve(ValidatorFile.NAME),
        "version = 1, networks = [\"%s\"], resolver = \"127.0.0.1:%d\", http-port = %d, tls-port = %d"
            .formatted(
                network,
                site.resolver.getLocalPort(),
                site.http.getLocalPort(),
                site.tls.getLocalPort()));
  }

  /** Returns the error; empty if the challenge passes. */
  private String outcome(String name, String type) {
    try {
      new ChallengeCheck(folder)
          .require(LIMITS, new ValidatorQuestion.Challenge(ORDER, name, type));
      return "";
    } catch (AcmeException e) {
      return e.type() + ": " + e.detail();
    }
  }

  private static String proof(String name) {
    return page(ORDER.keyAuthorization(name) + "\n");
  }

  private static String page(String body) {
    return "HTTP/1.1 200 OK\r\nContent-Length: " + body.length() + "\r\n\r\n" + body;
  }

  private static String redirect(String location) {
    return "HTTP/1.1 302 Found\r\nLocation: " + location + "\r\n\r\n";
  }

  private static GeneralName dns(String name) {
    return new GeneralName(GeneralName.dNSName, name);
  }

  /** Has the site show a certificate with the digest for one name's challenge. */
  private void show(String challenge, boolean critical, GeneralName... names) throws Exception {
    KeyPair key = KeyPairGenerator.getInstance("EC").generateKeyPair();
    X500Name subject = new X500Name("CN=Challenge");
    Date time = Date.from(Instant.EPOCH);
    Octets digest =
        Octets.of(ORDER.keyAuthorization(challenge).getBytes(StandardCharsets.US_ASCII)).sha256();
    Certificate certificate =
        new JcaX509CertificateConverter()
            .getCertificate(
                new JcaX509v3CertificateBuilder(
                        subject, BigInteger.ONE, time, time, subject, key.getPublic())
                    .addExtension(Extension.subjectAlternativeName, false, new GeneralNames(names))
                    .addExtension(
                        new ASN1ObjectIdentifier("1.3.6.1.5.5.7.1.31"),
                        critical,
                        new DEROctetString(digest.toByteArray()))
                    .build(new JcaContentSignerBuilder("SHA256withECDSA").build(key.getPrivate())));
    KeyStore store = KeyStore.getInstance("JKS");
    store.load(null, null);
    store.setKeyEntry("tls", key.getPrivate(), new char[0], new Certificate[] {certificate});
    KeyManagerFactory keys = KeyManagerFactory.getInstance("SunX509");
    keys.init(store, new char[0]);
    SSLContext context = SSLContext.getInstance("TLS");
    context.init(keys.getKeyManagers(), null, null);
    site.identity = context;
  }
}
