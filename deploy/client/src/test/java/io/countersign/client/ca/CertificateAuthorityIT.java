package io.countersign.client.ca;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.countersign.client.ClientException;
import io.countersign.client.FormatException;
import io.countersign.client.ca.internal.CertificateListing;
import io.countersign.client.ca.internal.CertificateListing.State;
import io.countersign.client.ca.internal.ChainMemory;
import io.countersign.client.ca.internal.Constraints;
import io.countersign.client.ca.internal.Drafts;
import io.countersign.client.ca.internal.OcspStatus;
import io.countersign.client.ca.internal.Searches;
import io.countersign.client.internal.LocalSigner;
import io.countersign.protocol.evidence.AccessPolicy;
import io.countersign.protocol.internal.inventory.CertificateQuery;
import io.countersign.protocol.internal.inventory.CertificateType;
import io.countersign.protocol.thresholdrsa.Octets;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Path;
import java.security.cert.CertificateFactory;
import java.security.cert.X509CRL;
import java.security.cert.X509Certificate;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Random;
import java.util.function.Function;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x509.ExtendedKeyUsage;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.cert.ocsp.BasicOCSPResp;
import org.bouncycastle.cert.ocsp.OCSPResp;
import org.bouncycastle.cert.ocsp.RevokedStatus;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;
import org.bouncycastle.operator.jcajce.JcaContentVerifierProviderBuilder;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CertificateAuthorityIT {
  private static final Instant START = Instant.parse("2030-01-01T00:00:00Z");
  private static final Duration WEEK = Duration.ofDays(7);
  private static final CertificateRequest KEY =
      CertificateRequest.of(new LocalSigner(3).key().publicKey());
  private static final CertificateOptions SERVER = CertificateOptions.of(Profile.SERVER);
  private static final CertificateOptions INTERMEDIATE =
      CertificateOptions.of(Profile.INTERMEDIATE);

  @TempDir Path directory;

  private final FakeRing ring = new FakeRing();
  private final Random random = new Random(1);
  private final CertificateAuthority ca = on("ca", 0);
  private X509Certificate root;

  @BeforeEach
  void init() {
    root = done(ca.init("CN=Root", Duration.ofDays(100), OptionalInt.of(1)));
  }

  @Test
  void aSecondInitIsRefusedAndARenewalKeepsNameAndPathLength() throws Exception {
    refused("already the CA 'CN=Root'", () -> done(ca.init("CN=Other", WEEK, OptionalInt.empty())));
    refused("not a CA yet", () -> done(on("sub", 0).crl(CrlOptions.DEFAULT)));
    X509Certificate renewed = done(ca.renew(Duration.ofDays(200), OptionalInt.empty()));
    assertThat(ca.chain()).containsExactly(renewed);
    assertThat(renewed.getSubjectX500Principal()).isEqualTo(root.getSubjectX500Principal());
    assertThat(renewed.getBasicConstraints()).isEqualTo(1);
  }

  @Test
  void aServerGetsItsCommonNameAsAnAlternativeName() throws Exception {
    X509Certificate www = issue("www");
    www.verify(root.getPublicKey());
    assertThat(www.getSubjectAlternativeNames()).containsExactly(List.of(2, "www.example.com"));
    assertThat(www.getExtendedKeyUsage()).containsExactly("1.3.6.1.5.5.7.3.1");
    assertThat(www.getBasicConstraints()).isEqualTo(-1);
    refused("needs a DNS name", () -> done(ca.issue(KEY.withSubject("CN=Not a host"), SERVER)));
    refused("CA's own name", () -> done(ca.issue(KEY.withSubject("CN=Root"), SERVER)));
    refused("CA's own", () -> done(ca.issue(ca.requestFor("ca").withSubject("CN=a"), SERVER)));
    refused(
        "subject is empty", () -> done(ca.issue(KEY, CertificateOptions.of(Profile.CODE_SIGNING))));
  }

  @Test
  void aCoordinatorWithoutADatabaseIsNotTakenForAnEmptyOne() throws Exception {
    assertThat(on("ca", 0).newestCrl()).isEmpty();
    ring.hasDatabase = false;
    assertThatThrownBy(() -> on("ca", 0).newestCrl()).hasMessageContaining("keeps no CA database");
  }

  @Test
  void aDraftIsWhatARunSignsAndAsksNobody() throws Exception {
    CaOperation<List<X509Certificate>> issue = ca.issue(KEY.withSubject("CN=a.example"), SERVER);
    int requests = ring.requestKeys.size();
    byte[] certificate = drafted(issue).orElseThrow();
    assertThat(ring.requestKeys).hasSize(requests);
    X509Certificate signed = done(issue).get(0);
    assertThat(signed.getTBSCertificate()).isEqualTo(certificate);

    CaOperation<RevocationList> revoke = revoke(ca, signed, RevocationReason.SUPERSEDED);
    byte[] crl = drafted(revoke).orElseThrow();
    assertThat(done(revoke).encoded()).containsSequence(crl);
    assertThat(drafted(revoke)).isEmpty();
  }

  private static Optional<byte[]> drafted(CaOperation<?> operation) throws InterruptedException {
    return Drafts.get()
        .draft(operation, note -> {})
        .map(item -> item.content().orElseThrow().toByteArray());
  }

  @Test
  void aListingFiltersByStateAndGoesOnWhereItStopped() throws Exception {
    for (int days = 1; days <= 12; days++) {
      CertificateRequest request = KEY.withSubject("CN=d" + 5 * days + ".example.com");
      done(ca.issue(request, SERVER.withLifetime(Duration.ofDays(5L * days))));
    }
    done(revoke(ca, issue("lost"), RevocationReason.KEY_COMPROMISE));
    CertificateQuery all = CertificateQuery.all(CertificateType.X509);

    assertThat(listed(all, State.EXPIRED)).containsExactlyInAnyOrder("d5", "d10");
    assertThat(listed(all, State.EXPIRING))
        .containsExactlyInAnyOrder("d15", "d20", "d25", "d30", "d35", "d40");
    assertThat(listed(all, State.VALID)).hasSize(11).contains("Root", "d15").doesNotContain("lost");
    assertThat(listed(all, State.REVOKED)).containsExactly("lost");
    assertThat(listed(all.expiredAt(START.plus(Duration.ofDays(22))), State.EXPIRING))
        .containsExactlyInAnyOrder("d15", "d20");
    CertificateQuery named = all.withSubjects(List.of("D60.example.com"), List.of(), List.of());
    assertThat(listed(named, State.VALID)).containsExactly("d60");
    assertThat(listed(named, State.REVOKED)).isEmpty();
    var part = new CertificateListing.Filter(Optional.of(State.EXPIRING), "5.EXAM");
    assertThat(listed(all, part)).containsExactlyInAnyOrder("d15", "d25", "d35");
    refused(
        "no such page",
        () -> new CertificateListing(ca, START).page(all, part, "0&type=ssh", false));
  }

  private List<String> listed(CertificateQuery query, State state) throws InterruptedException {
    return listed(query, new CertificateListing.Filter(Optional.of(state), ""));
  }

  /** Returns the first label of each name, from all pages, on day 12. */
  private List<String> listed(CertificateQuery query, CertificateListing.Filter filter)
      throws InterruptedException {
    CertificateListing listing = new CertificateListing(ca, START.plus(Duration.ofDays(12)));
    CertificateListing.Page first = listing.page(query, filter, "", false);
    List<CertificateListing.Row> rows = new ArrayList<>(first.rows());
    if (!first.next().isEmpty()) {
      CertificateListing.Page last = listing.page(query, filter, first.next(), false);
      assertThat(last.next()).isEmpty();
      rows.addAll(last.rows());
    }
    return rows.stream()
        .map(row -> row.found().facts().names().get(0).replaceAll("^DNS:|\\..*", ""))
        .toList();
  }

  @Test
  void nothingOutlivesTheIssuer() {
    CertificateRequest request = KEY.withSubject("CN=a.example.com");
    assertThat(done(on("ca", 50).issue(request, SERVER)).get(0).getNotAfter())
        .isEqualTo(root.getNotAfter());
    refused("outlive", () -> done(ca.issue(request, SERVER.withLifetime(Duration.ofDays(101)))));
    refused("valid only from", () -> done(on("ca", 101).issue(request, SERVER)));
  }

  @Test
  void aSubordinateOfTheSameRingGetsItsChainAndKeepsToIt() throws Exception {
    CertificateRequest request = ca.requestFor("sub").withSubject("CN=Sub");
    refused("at most 0", () -> done(ca.issue(request, INTERMEDIATE.withPathLength(1))));
    List<X509Certificate> chain =
        done(ca.issue(request, INTERMEDIATE.withPermittedDomains(List.of("example.com"))));
    CertificateAuthority sub = on("sub", 0);
    assertThat(sub.chain()).isEqualTo(chain).endsWith(root);
    assertThat(done(sub.issue(KEY.withSubject("CN=a.example.com"), SERVER))).hasSize(3);
    refused(
        "forbid DNS:a.example.org",
        () -> done(sub.issue(KEY.withSubject("CN=a.example.org"), SERVER)));
    refused("allows no CA below", () -> done(sub.issue(KEY.withSubject("CN=Third"), INTERMEDIATE)));
  }

  @Test
  void anExpiredSubordinateIsRenewedByItsParentWithItsConstraints() throws Exception {
    CertificateOptions narrow =
        INTERMEDIATE.withPermittedDomains(List.of("example.com")).withLifetime(WEEK);
    X509Certificate first =
        done(ca.issue(ca.requestFor("sub").withSubject("CN=Sub"), narrow)).get(0);
    CertificateAuthority sub = on("sub", 10);
    refused("keeps its path length", () -> done(sub.renew(WEEK, OptionalInt.of(0))));

    X509Certificate renewed = done(sub.renew(Duration.ofDays(1000), OptionalInt.empty()));

    assertThat(sub.chain()).containsExactly(renewed, root);
    assertThat(renewed.getNotAfter()).isEqualTo(root.getNotAfter());
    assertThat(Der.structure(renewed).getTBSCertificate().getExtensions())
        .isEqualTo(Der.structure(first).getTBSCertificate().getExtensions());
    assertThat(done(sub.issue(KEY.withSubject("CN=a.example.com"), SERVER))).hasSize(3);
  }

  @Test
  void anIntermediateInheritsTheKeysLimitsOnNames() {
    ring.limits = new AccessPolicy.Limits("ca", List.of("dns:example.com"), List.of(), Map.of());
    X509Certificate sub = done(ca.issue(KEY.withSubject("CN=Sub"), INTERMEDIATE)).get(0);
    assertThat(sub.getCriticalExtensionOIDs()).contains("2.5.29.30");
  }

  @Test
  void importTakesOnlyTheKeysOwnChain() throws Exception {
    CertificateAuthority sub = on("sub", 0);
    List<X509Certificate> first =
        done(ca.issue(ca.requestFor("sub").withSubject("CN=Sub"), INTERMEDIATE));
    List<X509Certificate> second =
        done(ca.issue(ca.requestFor("sub").withSubject("CN=New"), INTERMEDIATE));
    assertThat(sub.chain()).isEqualTo(first);
    refused("no certificate is for key sub", () -> sub.importChain(List.of(root), false));
    refused("did not issue", () -> sub.importChain(List.of(first.get(0), issue("www")), false));
    refused(
        "not a CA certificate",
        () ->
            sub.importChain(
                done(ca.issue(ca.requestFor("sub").withSubject("CN=a"), SERVER)), true));
    refused("expired", () -> on("sub", 101).importChain(first, false));
    refused("--rename", () -> sub.importChain(second, false));
    assertThat(sub.importChain(List.of(root, second.get(0)), true)).isEqualTo(second);
  }

  @Test
  void oneResumedRequestMakesARootAndItsSubordinate() throws Exception {
    ring.stored.clear();
    ring.memory = new ChainMemory(Optional.empty());
    int before = ring.requestKeys.size();
    ring.approving = false;
    assertThat(hierarchy(0).run(Duration.ZERO).value()).isEmpty();
    ring.approving = true;

    List<X509Certificate> chain = done(hierarchy(3));

    assertThat(chain).map(Issuer::subject).containsExactly("CN=Servers", "CN=New Root");
    assertThat(on("sub", 3).chain()).isEqualTo(chain);
    assertThat(ca.chain()).containsExactly(chain.get(1));
    assertThat(done(hierarchy(4))).isEqualTo(chain);
    assertThat(ring.requestKeys).hasSize(before + 1);
  }

  @Test
  void aHierarchyTakesTheRootThatWasMadeWhileItWaited() throws Exception {
    ring.stored.clear();
    ring.memory = new ChainMemory(Optional.empty());
    ring.approving = false;
    assertThat(hierarchy(0).run(Duration.ZERO).value()).isEmpty();
    ring.approving = true;
    X509Certificate other = done(ca.init("CN=Other", WEEK, OptionalInt.empty()));

    assertThat(done(hierarchy(1))).hasSize(2).endsWith(other);
    assertThat(ring.cancelled).hasSize(1);
  }

  private CaOperation<List<X509Certificate>> hierarchy(int day) {
    return on("ca", day)
        .hierarchy("CN=New Root", "sub", "CN=Servers")
        .pendingFile(directory.resolve("pending"));
  }

  @Test
  void aPendingRequestIsResumedWithItsBytes() throws Exception {
    Path pending = directory.resolve("www.pending");
    CertificateRequest request = KEY.withSubject("CN=www.example.com");
    ring.approving = false;
    assertThat(ca.issue(request, SERVER).pendingFile(pending).run(Duration.ZERO).value()).isEmpty();
    ring.approving = true;
    assertThatThrownBy(
            () -> done(ca.issue(request.withSubject("CN=other"), SERVER).pendingFile(pending)))
        .isInstanceOf(FormatException.class)
        .hasMessageContaining("the subject changed");
    CaOperation<List<X509Certificate>> later =
        on("ca", 3).issue(request, SERVER).pendingFile(pending);
    assertThatThrownBy(() ->
            later.run(
                Duration.ZERO,
                chain -> {
                  throw new IOException("disk full");
                }))
        .hasMessage("disk full");
    assertThat(done(later).get(0).getNotBefore().toInstant()).isBefore(START);
    assertThat(ring.requestKeys).hasSize(2);
    assertThat(pending).doesNotExist();
  }

  @Test
  void aCertificateThatJavaCannotReadIsRefusedBeforeAnybodyIsAsked() {
    CertificateRequest request = KEY.withNames(List.of("URI:https://a.example.com./"));

    refused(
        "Java could not read",
        () -> done(ca.issue(request, CertificateOptions.of(Profile.CLIENT))));
    assertThat(ring.requestKeys).hasSize(1);
  }

  @Test
  void aCertificateBeginsWithinMaxBackdatingAndIsMadeAgainAfterIt() throws Exception {
    ring.limits =
        new AccessPolicy.Limits("ca", List.of(), List.of(), Map.of("max-backdating", 120));
    assertThat(issue("one").getNotBefore().toInstant()).isEqualTo(START.minusSeconds(60));

    assertThat(resumedOn(1)).contains("until 2030-01-01T00:01:00Z", "not signed within");
  }

  @Test
  void aCertificateThatExpiredWhilePeopleDecidedIsMadeAgain() throws Exception {
    assertThat(resumedOn(91)).contains("its certificate has expired", "ends with the CA's chain");
  }

  /** Leaves a request waiting, checks that another replaces it later, and returns the notes. */
  private String resumedOn(int day) throws Exception {
    Path pending = directory.resolve("p");
    CertificateRequest request = KEY.withSubject("CN=a.example.com");
    List<String> notes = new ArrayList<>();
    ring.approving = false;
    ca.issue(request, SERVER).pendingFile(pending).onProgress(notes::add).run(Duration.ZERO);
    ring.approving = true;
    done(on("ca", day).issue(request, SERVER).pendingFile(pending).onProgress(notes::add));
    assertThat(ring.cancelled).hasSize(1);
    return String.join("\n", notes);
  }

  @Test
  void eachCrlHasTheEarlierEntries() throws Exception {
    X509Certificate one = issue("one");
    X509Certificate two = issue("two");
    done(revoke(ca, one, RevocationReason.SUPERSEDED));
    RevocationList second =
        done(
            ca.revoke(
                List.of(),
                List.of(two.getSerialNumber()),
                RevocationReason.UNSPECIFIED,
                CrlOptions.DEFAULT));
    X509CRL parsed =
        (X509CRL)
            CertificateFactory.getInstance("X.509")
                .generateCRL(new ByteArrayInputStream(second.encoded()));
    parsed.verify(root.getPublicKey());
    assertThat(List.of(one, two)).allMatch(parsed::isRevoked);
    assertThat(second.number()).isEqualTo(2);

    assertThat(revoke(ca, one, RevocationReason.UNSPECIFIED).run(Duration.ZERO).status()).isEmpty();
    Revocation graver =
        done(revoke(on("ca", 1), one, RevocationReason.KEY_COMPROMISE))
            .find(one.getSerialNumber())
            .orElseThrow();
    assertThat(graver.reason()).isEqualTo(RevocationReason.KEY_COMPROMISE);
    assertThat(graver.time()).isBefore(START);

    List<IssuedCertificate> listed = new ArrayList<>();
    ca.list(listed::add);
    assertThat(listed)
        .containsExactlyInAnyOrder(
            new IssuedCertificate(root, Optional.empty()),
            new IssuedCertificate(one, Optional.of(graver)),
            new IssuedCertificate(two, second.find(two.getSerialNumber())));
  }

  @Test
  void anEntryLeavesTheCrlAMonthAfterItsCertificateExpiredButASignersStays() throws Exception {
    X509Certificate signer =
        done(ca.issue(KEY.withSubject("CN=Builds"), CertificateOptions.of(Profile.CODE_SIGNING)))
            .get(0);
    done(revoke(ca, issue("one"), RevocationReason.SUPERSEDED));
    done(revoke(ca, signer, RevocationReason.KEY_COMPROMISE));

    for (int day : List.of(119, 121)) {
      assertThat(done(on("ca", day).crl(CrlOptions.DEFAULT)).entries()).hasSize(2);
    }
    for (int day : List.of(400, 401)) {
      assertThat(done(on("ca", day).crl(CrlOptions.DEFAULT)).entries())
          .extracting(Revocation::serial)
          .containsExactly(signer.getSerialNumber());
    }
  }

  @Test
  void aDamagedCertificateKeepsItsEntryAndDelaysNoOther() throws Exception {
    X509Certificate damaged = issue("one");
    done(revoke(ca, damaged, RevocationReason.SUPERSEDED));
    done(revoke(ca, issue("two"), RevocationReason.SUPERSEDED));
    done(on("ca", 121).crl(CrlOptions.DEFAULT));
    ring.damaged.add(damaged.getSerialNumber().toString(16));

    for (boolean all : List.of(false, true)) {
      assertThat(done(on("ca", 122).crl(CrlOptions.DEFAULT.withDropExpired(all))).entries())
          .extracting(Revocation::serial)
          .containsExactly(damaged.getSerialNumber());
    }
  }

  @Test
  void aPostDatedCrlDropsNoEntryOfAValidCertificate() throws Exception {
    done(revoke(ca, issue("one"), RevocationReason.SUPERSEDED));

    for (boolean all : List.of(false, true)) {
      done(on("ca", 400).crl(CrlOptions.DEFAULT));
      assertThat(done(on("ca", 1).crl(CrlOptions.DEFAULT.withDropExpired(all))).entries())
          .hasSize(1);
    }
  }

  @Test
  void aCertificateForAnyUseKeepsItsEntryAsASignersDoes() throws Exception {
    for (int serial = 1; serial <= 2; serial++) {
      var builder =
          new JcaX509v3CertificateBuilder(
              root,
              BigInteger.valueOf(serial),
              root.getNotBefore(),
              root.getNotAfter(),
              new X500Name("CN=Any"),
              root.getPublicKey());
      if (serial == 2) {
        builder.addExtension(
            Extension.extendedKeyUsage,
            false,
            new ExtendedKeyUsage(KeyPurposeId.anyExtendedKeyUsage));
      }
      byte[] der =
          builder
              .build(
                  new JcaContentSignerBuilder("SHA256withRSA").build(LocalSigner.MAIN.privateKey()))
              .getEncoded();
      ring.stored.put("/v1/keys/ca/certificates/" + serial, Map.of("certificate", der));
      done(revoke(ca, Der.certificate(der), RevocationReason.SUPERSEDED));
    }

    for (int day : List.of(400, 401)) {
      assertThat(done(on("ca", day).crl(CrlOptions.DEFAULT)).entries()).hasSize(2);
    }
  }

  @Test
  void whatRunsPeriodicallyNeverAsksForAllCertificates() throws Exception {
    X509Certificate one = issue("one");
    done(revoke(ca, one, RevocationReason.SUPERSEDED));
    done(on("ca", 91).crl(CrlOptions.DEFAULT));
    ring.asked.clear();

    assertThat(done(on("ca", 92).crl(CrlOptions.DEFAULT.withDropExpired(true))).entries())
        .isEmpty();
    assertThat(on("ca", 92).ocspDue(serial -> Optional.empty(), WEEK)).isEmpty();

    String unexpired = "&expiresAfter=" + START.plus(Duration.ofDays(92)).getEpochSecond();
    String revoked = "&serial=" + one.getSerialNumber().toString(16);
    assertThat(ring.asked)
        .filteredOn(path -> path.contains("limit=500"))
        .isNotEmpty()
        .allMatch(path -> path.contains(unexpired) || path.contains(revoked));
  }

  @Test
  void aSearchDropsWhatDoesNotMatch() throws Exception {
    X509Certificate one = issue("one");
    issue("two");
    CertificateQuery query =
        CertificateQuery.all(CertificateType.X509)
            .withSubjects(List.of("one.example.com", "ONE.example.com"), List.of(), List.of());

    assertThat(Searches.of(ca).inventory().find(query))
        .map(Searches.of(ca).inventory()::x509)
        .containsExactly(one);
  }

  @Test
  void aWaitingSearchIsResumedUnlessItFindsMore() throws Exception {
    Path pending = directory.resolve("p");
    Function<List<BigInteger>, CaOperation<RevocationList>> finding =
        serials ->
            Searches.of(ca)
                .revokeFound("ada", serials, RevocationReason.SUPERSEDED, CrlOptions.DEFAULT)
                .pendingFile(pending);
    ring.approving = false;
    finding.apply(List.of(BigInteger.TWO)).run(Duration.ZERO);
    finding.apply(List.of(BigInteger.TWO, BigInteger.TEN)).run(Duration.ZERO);
    assertThat(ring.cancelled).hasSize(1);
    assertThatThrownBy(() ->
            Searches.of(ca)
                .revokeFound(
                    "bo", List.of(BigInteger.TWO), RevocationReason.SUPERSEDED, CrlOptions.DEFAULT)
                .pendingFile(pending)
                .run(Duration.ZERO))
        .hasMessageStartingWith("the search changed");
    ring.approving = true;

    assertThat(done(finding.apply(List.of(BigInteger.TEN))).entries()).hasSize(2);
    assertThat(ring.cancelled).hasSize(1);
  }

  @Test
  void onlyOwnCertificatesAreRevoked() {
    X509Certificate foreign = done(on("sub", 0).init("CN=Root", WEEK, OptionalInt.empty()));
    refused("not issued by key ca", () -> revoke(ca, foreign, RevocationReason.UNSPECIFIED));
    refused("not issued by key ca", () -> ca.ocsp(List.of(foreign), WEEK));
    refused("cannot revoke its own", () -> done(revoke(ca, root, RevocationReason.UNSPECIFIED)));
    List<BigInteger> typo = List.of(BigInteger.TEN);
    refused(
        "serial number a:",
        () -> done(ca.revoke(List.of(), typo, RevocationReason.UNSPECIFIED, CrlOptions.DEFAULT)));
    assertThat(
            done(ca.revoke(
                    List.of(),
                    typo,
                    RevocationReason.UNSPECIFIED,
                    CrlOptions.DEFAULT.withAllowUnknown(true)))
                .entries())
        .hasSize(1);
  }

  @Test
  void aCrlThatIsOvertakenIsMadeAgain() {
    X509Certificate one = issue("one");
    X509Certificate two = issue("two");
    ring.overtaker = () -> done(revoke(ca, two, RevocationReason.SUPERSEDED));
    RevocationList crl =
        done(revoke(ca, one, RevocationReason.SUPERSEDED).pendingFile(directory.resolve("p")));
    assertThat(crl.entries())
        .extracting(Revocation::serial)
        .containsExactly(two.getSerialNumber(), one.getSerialNumber());
  }

  @Test
  void aWaitingCrlThatIsOvertakenIsCancelled() throws Exception {
    X509Certificate one = issue("one");
    CaOperation<RevocationList> waiting =
        revoke(ca, one, RevocationReason.SUPERSEDED).pendingFile(directory.resolve("p"));
    ring.approving = false;
    String id = waiting.run(Duration.ZERO).status().orElseThrow().id();
    ring.approving = true;
    done(revoke(ca, issue("two"), RevocationReason.SUPERSEDED));
    assertThat(done(waiting).entries()).hasSize(2);
    assertThat(ring.cancelled).containsExactly(id);
  }

  @Test
  void aPublishedCrlIsFollowedIfTheRingLostIt() {
    RevocationList published = done(revoke(ca, issue("one"), RevocationReason.SUPERSEDED));
    ring.stored.remove("/v1/keys/ca/crl");
    RevocationList next = done(ca.crl(CrlOptions.DEFAULT.withPublished(published)));
    assertThat(next.number()).isEqualTo(2);
    assertThat(next.entries()).hasSize(1);
  }

  @Test
  void aPublishedRevocationSurvivesAnotherCrlOfItsNumber() {
    X509Certificate stolen = issue("one");
    RevocationList published = done(revoke(ca, stolen, RevocationReason.KEY_COMPROMISE));
    ring.stored.remove("/v1/keys/ca/crl");
    RevocationList forgetful = done(revoke(ca, issue("two"), RevocationReason.SUPERSEDED));
    assertThat(forgetful.number()).isEqualTo(published.number());

    RevocationList next = done(ca.crl(CrlOptions.DEFAULT.withPublished(published)));

    assertThat(next.number()).isEqualTo(2);
    assertThat(next.entries()).hasSize(2).containsAll(published.entries());
  }

  @Test
  void aRevocationThatOnlyThePublishedCrlHasIsSignedAgain() throws InterruptedException {
    X509Certificate stolen = issue("one");
    RevocationList published = done(revoke(ca, stolen, RevocationReason.SUPERSEDED));
    ring.stored.remove("/v1/keys/ca/crl");

    CrlOptions options = CrlOptions.DEFAULT.withPublished(published);
    done(ca.revoke(List.of(stolen), List.of(), RevocationReason.SUPERSEDED, options));

    assertThat(ca.newestCrl().orElseThrow().find(stolen.getSerialNumber())).isPresent();
  }

  @Test
  void aDroppedEntryDoesNotReturnFromAnOlderPublishedCrl() {
    RevocationList published = done(revoke(ca, issue("one"), RevocationReason.SUPERSEDED));
    done(on("ca", 91).crl(CrlOptions.DEFAULT));
    done(on("ca", 92).crl(CrlOptions.DEFAULT.withDropExpired(true)));

    assertThat(done(on("ca", 93).crl(CrlOptions.DEFAULT.withPublished(published))).entries())
        .isEmpty();
  }

  private void devicesKnow(String number, String... missing) {
    ring.stored.put(
        "/v1/keys/ca/revocations",
        Map.of(
            "devices",
            List.of(
                Map.of(
                    "name", "amber", "number", number, "ahead", true, "missing", missing.length)),
            "silent",
            List.of("basalt"),
            "missing",
            List.of(missing)));
  }

  @Test
  void aRecoveredCrlHasTheDevicesRevocationsAndWaitsUnderItsHigherNumber() throws Exception {
    X509Certificate one = issue("one");
    done(revoke(ca, one, RevocationReason.SUPERSEDED));
    devicesKnow("7", "a:1000:4", one.getSerialNumber().toString(16) + ":2000:1");
    List<String> notes = new ArrayList<>();
    CaOperation<RevocationList> waiting =
        ca.recoverCrl(CrlOptions.DEFAULT)
            .pendingFile(directory.resolve("p"))
            .onProgress(notes::add);
    ring.approving = false;
    waiting.run(Duration.ZERO);
    ring.approving = true;

    RevocationList next = done(waiting);

    assertThat(ring.cancelled).isEmpty();
    assertThat(next.number()).isEqualTo(8);
    assertThat(next.entries())
        .containsExactly(
            new Revocation(
                BigInteger.TEN, Instant.ofEpochSecond(1000), RevocationReason.SUPERSEDED),
            new Revocation(
                one.getSerialNumber(),
                Instant.ofEpochSecond(2000),
                RevocationReason.KEY_COMPROMISE));
    assertThat(String.join("\n", notes))
        .contains("no answer from basalt", "behind amber", "entered again: serial a, superseded");
  }

  @Test
  void aLostDatabaseLeadsToTheFormerRootAndNotToASecond() throws InterruptedException {
    ring.stored.remove("/v1/keys/ca/chain");
    devicesKnow("7", "a:1000:4");

    refused("ca import --key ca", () -> done(ca.recoverCrl(CrlOptions.DEFAULT)));
    refused("has been a CA", () -> done(ca.init("CN=Second", WEEK, OptionalInt.empty())));
    assertThat(ca.importChain(List.of(root), /* rename= */ false)).containsExactly(root);
    assertThat(done(ca.recoverCrl(CrlOptions.DEFAULT)).entries()).hasSize(1);
  }

  @Test
  void recoveryTakesNoHugeNumberAndNoMalformedEntryAndNeedsADevice() {
    devicesKnow(BigInteger.ONE.shiftLeft(158).toString());
    refused("amber claims CRL number", () -> done(ca.recoverCrl(CrlOptions.DEFAULT)));
    devicesKnow("7", "a:1000:6");
    distrusted(() -> done(ca.recoverCrl(CrlOptions.DEFAULT)));
    ring.stored.put("/v1/keys/ca/revocations", Map.of("silent", List.of("amber")));
    assertThatThrownBy(() -> done(ca.recoverCrl(CrlOptions.DEFAULT)))
        .hasMessageContaining("no device has said");
  }

  @Test
  void nobodyIsAskedForWhatMostDevicesWouldRefuse() {
    X509Certificate stolen = issue("one");
    X509Certificate other = issue("two");
    RevocationList published = done(revoke(ca, stolen, RevocationReason.KEY_COMPROMISE));
    ring.stored.remove("/v1/keys/ca/crl");
    Map<String, Object> ahead = Map.of("name", "amber", "number", "1", "ahead", true, "missing", 1);
    List<String> missing = List.of(stolen.getSerialNumber().toString(16) + ":2000:1");
    ring.stored.put(
        "/v1/keys/ca/revocations",
        Map.of("devices", List.of(ahead, ahead), "silent", List.of("cobalt"), "missing", missing));
    int asked = ring.requestKeys.size();

    for (CaOperation<?> doomed :
        List.of(ca.crl(CrlOptions.DEFAULT), ca.ocsp(List.of(stolen), WEEK))) {
      assertThatThrownBy(() -> done(doomed))
          .hasMessageContainingAll("ca:behind", "ca crl --recover");
    }
    assertThat(ring.requestKeys).hasSize(asked);
    assertThat(done(ca.ocsp(List.of(other), WEEK))).hasSize(1);
    assertThat(done(ca.crl(CrlOptions.DEFAULT.withPublished(published))).number()).isEqualTo(2);
  }

  @Test
  void oneDeviceStopsNoRevocation() {
    devicesKnow("7", "a:1000:4");

    assertThat(done(revoke(ca, issue("one"), RevocationReason.SUPERSEDED)).entries()).hasSize(1);
  }

  @Test
  void anExpiredCaIsWarned() {
    List<String> notes = new ArrayList<>();
    done(on("ca", 101).crl(CrlOptions.DEFAULT).onProgress(notes::add));

    assertThat(notes).singleElement().asString().contains("chain expired");
  }

  @Test
  void theStatusOfAResponseIsRead() {
    X509Certificate stolen = issue("one");
    done(revoke(ca, stolen, RevocationReason.KEY_COMPROMISE));

    assertThat(done(ca.ocsp(List.of(stolen, issue("two")), WEEK)))
        .extracting(response -> OcspStatus.isRevokedForGood(response.encoded().toByteArray()))
        .containsExactly(true, false);
    assertThat(OcspStatus.isRevokedForGood(new byte[] {1})).isFalse();
  }

  @Test
  void aResponseVerifiesWithTheCasKeyAndEnclosesNoCertificate() throws Exception {
    byte[] encoded = done(ca.ocsp(List.of(issue("one")), WEEK)).get(0).encoded().toByteArray();
    BasicOCSPResp response = (BasicOCSPResp) new OCSPResp(encoded).getResponseObject();

    assertThat(response.getCerts()).isEmpty();
    assertThat(
            response.isSignatureValid(
                new JcaContentVerifierProviderBuilder().build(root.getPublicKey())))
        .isTrue();
  }

  @Test
  void anExpiredEntryStaysForOneMoreCrl() {
    done(revoke(ca, issue("one"), RevocationReason.SUPERSEDED));
    CrlOptions dropping = CrlOptions.DEFAULT.withDropExpired(true);
    assertThat(done(on("ca", 91).crl(dropping)).entries()).hasSize(1);
    assertThat(done(on("ca", 92).crl(CrlOptions.DEFAULT)).entries()).hasSize(1);
    assertThat(done(on("ca", 93).crl(dropping)).entries()).isEmpty();
  }

  @Test
  void whatAnotherKeySignedIsNotBelieved() {
    CertificateAuthority sub = on("sub", 0);
    X509Certificate foreign = done(sub.init("CN=Root", WEEK, OptionalInt.empty()));
    done(sub.crl(CrlOptions.DEFAULT));
    ring.stored.put("/v1/keys/ca/certificates/a", Map.of("certificate", Der.of(root)));
    distrusted(() -> ca.certificate(BigInteger.TEN));
    distrusted(() -> ca.list(issued -> {}));
    ring.stored.put("/v1/keys/ca/certificates/a", Map.of("certificate", Der.of(foreign)));
    distrusted(() -> ca.list(issued -> {}));
    for (String resource : List.of("crl", "chain")) {
      ring.stored.put("/v1/keys/ca/" + resource, ring.stored.get("/v1/keys/sub/" + resource));
    }
    distrusted(ca::newestCrl);
    distrusted(ca::chain);
  }

  @Test
  void aResponseIsDueWhenItIsMissingOldOrWrong() throws Exception {
    X509Certificate one = issue("one");
    X509Certificate two = issue("two");
    Map<BigInteger, Optional<Octets>> files = new HashMap<>();
    Duration margin = Duration.ofDays(3);
    List<X509Certificate> due = ca.ocspDue(serial -> Optional.empty(), margin);
    assertThat(due).containsExactlyInAnyOrder(one, two);
    done(ca.ocsp(due, WEEK))
        .forEach(response -> files.put(response.serial(), Optional.of(response.encoded())));
    assertThat(ca.ocspDue(files::get, margin)).isEmpty();
    assertThat(on("ca", 5).ocspDue(files::get, margin)).hasSize(2);
    done(revoke(ca, two, RevocationReason.SUPERSEDED));
    assertThat(ca.ocspDue(files::get, margin)).containsExactly(two);
    assertThat(on("ca", 91).ocspDue(files::get, margin)).isEmpty();
    refused("has expired", () -> done(on("ca", 91).ocsp(due, WEEK)));
  }

  @Test
  void permittedDomainsExcludeIpAddresses() {
    CertificateOptions options = INTERMEDIATE.withPermittedDomains(List.of("example.com"));
    Constraints constraints =
        Constraints.of(done(ca.issue(KEY.withSubject("CN=Sub"), options)).get(0));
    assertThat(constraints.allow(Names.alternative("IP:192.0.2.1"))).isFalse();
    assertThat(constraints.allow(Names.alternative("DNS:example.org"))).isFalse();
  }

  @Test
  void aSubordinateIsHeldToItsIpAddresses() {
    CertificateRequest request = KEY.withSubject("CN=Sub");
    Map<String, List<String>> allowed =
        Map.of(
            "IP:none",
            List.of(),
            "IP:10.0.0.0/8",
            List.of("10.1.2.3"),
            "IP:2001:db8::1",
            List.of("2001:db8::1"));
    allowed.forEach((range, addresses) -> {
      CertificateOptions options = INTERMEDIATE.withPermittedDomains(List.of("example.com", range));
      Constraints constraints = Constraints.of(done(ca.issue(request, options)).get(0));
      assertThat(List.of("10.1.2.3", "192.0.2.1", "2001:db8::1", "::1"))
          .filteredOn(address -> constraints.allow(Names.alternative("IP:" + address)))
          .isEqualTo(addresses);
    });
    assertThat(PermittedNames.replacing(List.of("a.org", "IP:none"), List.of("b.org")))
        .containsExactly("b.org", "IP:none");
    refused("--permit-dns too", () -> PermittedNames.of(List.of("IP:10.0.0.0/8")));
    refused("either none or", () -> PermittedNames.of(List.of("a.org", "IP:none", "IP:10.0.0.1")));
  }

  @Test
  void aWaitingGoodResponseIsDroppedAfterARevocation() throws Exception {
    X509Certificate one = issue("one");
    CaOperation<List<OcspResponse>> waiting =
        ca.ocsp(List.of(one), WEEK).pendingFile(directory.resolve("p"));
    ring.approving = false;
    waiting.run(Duration.ZERO);
    ring.approving = true;
    done(revoke(ca, one, RevocationReason.SUPERSEDED));
    BasicOCSPResp response =
        (BasicOCSPResp)
            new OCSPResp(done(waiting).get(0).encoded().toByteArray()).getResponseObject();
    assertThat(response.getResponses()[0].getCertStatus()).isInstanceOf(RevokedStatus.class);
    assertThat(ring.cancelled).hasSize(1);
  }

  private CertificateAuthority on(String key, int day) {
    return new CertificateAuthority(
        ring, key, Clock.fixed(START.plus(Duration.ofDays(day)), ZoneOffset.UTC), random, () -> {});
  }

  private X509Certificate issue(String host) {
    return done(ca.issue(KEY.withSubject("CN=" + host + ".example.com"), SERVER)).get(0);
  }

  private static CaOperation<RevocationList> revoke(
      CertificateAuthority by, X509Certificate certificate, RevocationReason reason) {
    return by.revoke(List.of(certificate), List.of(), reason, CrlOptions.DEFAULT);
  }

  private static <T> T done(CaOperation<T> operation) {
    try {
      return operation.run(Duration.ZERO).value().orElseThrow();
    } catch (IOException | InterruptedException e) {
      throw new AssertionError(e);
    }
  }

  private static void refused(String reason, ThrowingCallable call) {
    assertThatThrownBy(call)
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining(reason);
  }

  private static void distrusted(ThrowingCallable call) {
    assertThatThrownBy(call)
        .isInstanceOfSatisfying(
            ClientException.class, e -> assertThat(e.code()).isEqualTo("bad-signature"));
  }
}
