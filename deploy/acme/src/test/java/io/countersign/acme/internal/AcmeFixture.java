package io.countersign.acme.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.countersign.client.ca.RevocationReason;
import io.countersign.client.ca.internal.acme.AcmeException;
import io.countersign.client.ca.internal.acme.AcmeOrder;
import io.countersign.client.ca.internal.acme.AcmeProfile;
import io.countersign.client.ca.internal.acme.ValidatorQuestion;
import io.countersign.client.ca.internal.acme.ValidatorReports;
import io.countersign.deploy.node.internal.validator.SiteValidator;
import io.countersign.deploy.web.internal.WebRoute;
import io.countersign.protocol.engine.Engines;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingChange;
import io.countersign.protocol.evidence.internal.limits.AcmeTerms;
import io.countersign.protocol.internal.policy.NameLimits;
import io.countersign.protocol.internal.x509.CertificateParser;
import io.countersign.protocol.testing.TestLimits;
import io.countersign.protocol.testing.TestPeople;
import io.countersign.protocol.testing.TestPurposes;
import io.countersign.protocol.testing.TestRing;
import io.countersign.protocol.thresholdrsa.FirstSignature;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.SignatureAlgorithm;
import io.countersign.publisher.internal.ServerMetrics;
import io.countersign.service.internal.storage.Storage;
import io.countersign.web.internal.Reply;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.math.BigInteger;
import java.net.InetAddress;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.security.cert.X509Certificate;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.bouncycastle.asn1.x509.SubjectPublicKeyInfo;

/** An ACME server with three real validators, whose sites and signatures are simulated. */
final class AcmeFixture implements Issuing, AutoCloseable {
  static final String BASE = "https://acme.test";
  static final TestRing MADE = TestRing.of(2, 3);

  final Map<String, String> webRoot = new HashMap<>();
  final Set<String> silent = new HashSet<>();
  final Set<BigInteger> revoked = new HashSet<>();
  final Map<String, SiteValidator> validators = new TreeMap<>();
  final Bindings bindings = new Bindings(Octets.ofHex("0123"));
  final Storage storage;
  final TraceArchive archive;

  /** Each TBSCertificate that the ring was asked to sign. */
  final List<Octets> asked = new ArrayList<>();

  /** If true, the fake ring drops its replies. */
  boolean deaf;

  /** If set, it signs the certificates. */
  Issuing signing;

  final List<String> output = new ArrayList<>();
  final List<BigInteger> compromised = new ArrayList<>();
  final List<BigInteger> responses = new ArrayList<>();

  Consumer<String> beforeWrite = name -> {};
  AcmeRoutes routes;
  ValidatorQuestion lastQuestion;
  private final Ring ring = MADE.freshRing();
  private final FirstSignature signer =
      new FirstSignature(MADE.dealing(TestRing.MAIN), Engines.best(), new SecureRandom());
  private final X509Certificate issuer;
  private Clock clock;

  AcmeFixture(Path folder) throws Exception {
    this(folder, "x509", "crl");
  }

  AcmeFixture(Path folder, String... purposes) throws Exception {
    TestPurposes.revise(MADE, ring, false, purposes);
    new TestPeople(MADE)
        .takeInVersion4(
            ring,
            RingChange.of(ring)
                .policy(policy ->
                    policy.with(
                        TestLimits.limits(
                            "+dns:test +ip:192.0.2.0/24 -ip:192.0.2.128 +ip:2001:db8::/32 -dns:secret.a.test +url:http://pki.test acme=server max-lifetime=9d max-crl-validity=1d max-ocsp-validity=1d"))));
    TestLimits.Tbs own = new TestLimits.Tbs(Instant.now()).authority(0);
    own.key = SubjectPublicKeyInfo.getInstance(terms().key().publicKey().getEncoded());
    own.until = own.from.plus(Duration.ofDays(100));
    issuer = CertificateParser.parse(signed(Octets.of(own.encoded())).toByteArray());
    SiteValidator.Site site =
        new SiteValidator.Site() {
          @Override
          public boolean isSetUp() {
            return true;
          }

          @Override
          public void requireReady(NameLimits names) {}

          @Override
          public void require(NameLimits names, ValidatorQuestion.Challenge asked) {
            if (!webRoot.containsValue(asked.order().keyAuthorization(asked.name()))) {
              throw AcmeException.of("incorrectResponse", "not there");
            }
          }
        };
    terms()
        .validators()
        .forEach(node ->
            validators.put(
                node, new SiteValidator(node, MADE.identity(node), site, () -> clock.instant())));
    archive = new TraceArchive(folder.resolve("archive"));
    storage = Storage.manyFiles(folder);
    restart(Duration.ZERO);
  }

  void restart(Duration ahead) {
    clock = Clock.fixed(Instant.now().plus(ahead), ZoneOffset.UTC);
    routes =
        new AcmeRoutes(
            BASE,
            storage,
            new Accounts(observed(), Optional.of(bindings), Accounts.Rates.DEFAULT, clock),
            this,
            new ServerMetrics("acme", "main", List.of(), output::add),
            clock);
  }

  private Storage observed() {
    return (Storage)
        Proxy.newProxyInstance(
            Storage.class.getClassLoader(),
            new Class<?>[] {Storage.class},
            (proxy, method, arguments) -> {
              if (method.getName().equals("put")) {
                beforeWrite.accept((String) arguments[0]);
              }
              return method.invoke(storage, arguments);
            });
  }

  Clock clock() {
    return clock;
  }

  Registry registry() {
    return new Registry(storage, archive, clock);
  }

  Bindings.Binding bind(Allowance allowance, int uses) {
    return registry().bind(bindings, allowance, uses, Bindings.VALIDITY);
  }

  AcmeClient stranger() throws Exception {
    return new AcmeClient(this::send, BASE + "/directory");
  }

  AcmeClient client() throws Exception {
    AcmeClient client = stranger();
    assertThat(client.register(bind(Allowance.NONE, 1)).outcome()).isEqualTo("201");
    return client;
  }

  AcmeClient.Response send(String url, byte[] body) throws Exception {
    String path = url.substring(BASE.length());
    WebRoute.Call call =
        new WebRoute.Call(
            path.substring(1),
            InetAddress.getLoopbackAddress(),
            name -> Optional.of("application/jose+json"),
            () -> body,
            Map.of(),
            List.of());
    Reply reply =
        body != null
            ? routes.post(call)
            : routes.all().stream()
                .filter(route -> route.path().equals(path))
                .findFirst()
                .orElseThrow()
                .handler()
                .answer(call);
    return new AcmeClient.Response(
        reply.status(),
        name ->
            reply.headers().stream()
                .filter(one -> one.getKey().equals(name))
                .map(Map.Entry::getValue)
                .findFirst()
                .orElse(null),
        reply.body().toByteArray());
  }

  @Override
  public AcmeTerms terms() {
    return AcmeTerms.of(ring, TestRing.MAIN).orElseThrow();
  }

  @Override
  public List<X509Certificate> chain() {
    return List.of(issuer);
  }

  @Override
  public ValidatorReports ask(ValidatorQuestion question) {
    lastQuestion = question;
    return new ValidatorReports(
        validators.keySet().stream()
            .filter(node -> !silent.contains(node))
            .map(node -> {
              var found = validators.get(node).answer(terms(), Octets.of(Json.write(question)));
              return new ValidatorReports.Report(
                  node, found.statement(), found.error(), found.detail());
            })
            .toList());
  }

  @Override
  public Octets sign(AcmeOrder order, Octets content) throws IOException, InterruptedException {
    assertThat(validators.values())
        .filteredOn(one -> one.hasCleared(terms().limits(), content))
        .hasSizeGreaterThan(1);
    asked.add(content);
    if (deaf) {
      throw AcmeException.unavailable("no answer");
    }
    return signing == null ? signed(content) : signing.sign(order, content);
  }

  private Octets signed(Octets content) throws IOException {
    return AcmeProfile.signed(content, signature(content));
  }

  Octets signature(Octets content) {
    return signer.sign(SignatureAlgorithm.RSASSA_PKCS1_V1_5_SHA256, content.toByteArray()).octets();
  }

  @Override
  public void awaitResponse(AcmeOrder order) {
    responses.add(order.serial());
  }

  @Override
  public List<BigInteger> compromised() {
    return compromised;
  }

  @Override
  public Optional<X509Certificate> certificate(BigInteger serial) {
    return Optional.empty();
  }

  @Override
  public boolean revoke(X509Certificate certificate, RevocationReason reason) {
    return revoked.add(certificate.getSerialNumber());
  }

  @Override
  public void close() {
    storage.close();
  }
}
