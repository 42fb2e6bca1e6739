package io.countersign.protocol.evidence;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.countersign.protocol.engine.AgreementKey;
import io.countersign.protocol.engine.P256KeyPair;
import io.countersign.protocol.engine.P256Keys;
import io.countersign.protocol.evidence.Services.Export;
import io.countersign.protocol.testing.FurtherKey;
import io.countersign.protocol.testing.TestPeople;
import io.countersign.protocol.testing.TestRing;
import io.countersign.protocol.thresholdrsa.InsecureTestPrimes;
import io.countersign.protocol.thresholdrsa.SafePrimes;
import java.security.cert.CertificateEncodingException;
import java.time.Duration;
import java.time.Instant;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

class ServiceRulesTest {
  private static final TestRing MADE = TestRing.shared(2, 3);

  private static final Ring START = MADE.freshRing();
  private static final String HASH = "ab".repeat(32);
  private static final Services.Domain LIVE = new Services.Domain("live", false, "u1", HASH, 2);
  private static final Services.Domain TEST = new Services.Domain("test", true, "u2", "", 0);
  private static final Services.Engine HSM =
      new Services.Engine("hsm", "live", Services.Engine.PKCS11, HASH, false);

  private final Ring ring = START.snapshot();

  @BeforeAll
  static void enrol() throws CertificateEncodingException {
    addUnwrapKey("u1", InsecureTestPrimes.fourth());
    addUnwrapKey("u2", InsecureTestPrimes.third());
    take(
        START,
        service(START, "one", LIVE, "main", "u1")
            .policy(p -> p.services(s -> s.with(HSM).with(TEST))));
  }

  private static void addUnwrapKey(String name, SafePrimes primes) {
    List<String> all = List.copyOf(START.record().cards().keySet());
    take(
        START,
        FurtherKey.of(START, name, Purposes.UNWRAP, primes)
            .addedTo(MADE, START, all, MADE.identity(TestRing.REQUESTER)));
  }

  private static void take(Ring ring, RingChange change) {
    new TestPeople(MADE).take(ring, change);
  }

  private static RingRecord.PartyEntry party(String name, Role role)
      throws CertificateEncodingException {
    HexFormat hex = HexFormat.of();
    try (P256KeyPair pair = P256Keys.generate();
        AgreementKey agreement = AgreementKey.fresh()) {
      return new RingRecord.PartyEntry(
          name,
          role.label(),
          name + ".example:1",
          hex.formatHex(pair.spki()),
          hex.formatHex(agreement.spki()),
          hex.formatHex(TestRing.freshCertificate(name).getEncoded()),
          "",
          false);
    }
  }

  private static RingChange service(Ring ring, String name, Services.Domain domain, String... keys)
      throws CertificateEncodingException {
    return RingChange.of(ring)
        .put(party(name, Role.SERVICE))
        .policy(p ->
            p.with(new AccessPolicy.Requester(name, "", List.of(keys)))
                .services(s -> s.with(domain).with(new Services.Node(name, domain.name()))));
  }

  private RingChange change(UnaryOperator<Services> change) {
    return RingChange.of(ring).policy(policy -> policy.services(change));
  }

  private static void refused(RingChange change, String why) {
    assertThatThrownBy(() -> change.configuration(Instant.now()))
        .isInstanceOf(EvidenceException.class)
        .hasMessageContaining(why);
  }

  @Test
  void aServiceSubmitsRequestsButIsNoClusterMember() {
    Ring.Party one = ring.party("one").orElseThrow();

    assertThat(ring.servicesOf("live")).containsExactly(one);
    assertThat(ring.servicesOf("test")).isEmpty();
    assertThat(ring.submitters()).contains(one);
    assertThat(ring.isInCluster(one)).isFalse();
  }

  @Test
  void aServiceNeedsADomainAndGetsNeitherTheAdminKeyNorAnotherUnwrapKey() throws Exception {
    refused(RingChange.of(ring).put(party("two", Role.SERVICE)), "needs a domain");
    refused(
        change(s -> s.with(new Services.Node("two", "live"))).put(party("two", Role.SERVICE)),
        "needs a list of the keys");
    refused(change(s -> s.with(new Services.Node(TestRing.REQUESTER, "live"))), "has no service");
    refused(service(ring, "two", LIVE, "swa"), "never use the admin key");
    refused(service(ring, "two", LIVE, "u2"), "no unwrap key but");
  }

  @Test
  void liveAndTestDomainsNeverMeet() throws Exception {
    refused(service(ring, "two", TEST, "main", "u2"), "would share the key main");
    refused(change(s -> s.with(new Services.Domain("more", true, "u1", "", 0))), "two domains");
    refused(
        change(s -> s.with(new Services.Domain("more", true, "main", "", 0))), "purpose unwrap");
    refused(change(s -> s.with(new Services.Domain("live", true, "u1", HASH, 3))), "live and test");
    refused(
        change(s -> s.with(new Services.Node("one", "test")))
            .policy(p -> p.with(new AccessPolicy.Requester("one", "", List.of("u2")))),
        "moves the service");
    refused(
        change(s -> s.with(new Services.Engine("hsm", "test", "pkcs11", HASH, false))),
        "changes the engine");

    take(ring, change(s -> s.with(HSM.removedNow())));

    assertThat(ring.services().enginesOf("live")).isEmpty();
    refused(change(s -> s.with(HSM)), "changes the engine");
    refused(
        change(s -> s.with(new Services.Engine("other", "test", "pkcs11", HASH, false))),
        "enrolled twice");
  }

  @Test
  void anOlderPolicyNeverReturns() {
    String other = "cd".repeat(32);
    refused(change(s -> s.with(LIVE.withPolicy(other, 2))), "higher serial");
    refused(change(s -> s.with(LIVE.withPolicy("", 0))), "higher serial");
    refused(
        change(s -> new Services(List.of(LIVE), s.nodes(), s.engines(), s.exports())),
        "drops the domain");

    take(ring, change(s -> s.with(LIVE.withPolicy(other, 3))));

    refused(change(s -> s.with(LIVE)), "higher serial");
  }

  @Test
  void anExportNeedsADomainALabelAndAVersion() {
    refused(export(new Export("other", "key", 1, HASH, 1)), "no domain 'other'");
    refused(export(new Export("live", "k".repeat(65), 1, HASH, 1)), "needs a label");
    refused(export(new Export("live", "key", 0, HASH, 1)), "a version from 1");

    Export export = new Export("live", "k".repeat(64), 1, HASH, 1);
    take(ring, export(export));

    assertThat(ring.services().exportsOf("live")).containsExactly(export);
  }

  @Test
  void anExportNeedsARecipientAndAnEnd() {
    long last = SigningRequest.LAST_SECOND;
    String why = "needs a recipient's public key and an end";
    refused(export(new Export("live", "key", 1, HASH.substring(2), 1)), why);
    refused(export(new Export("live", "key", 1, HASH + "a", 1)), why);
    refused(export(new Export("live", "key", 1, HASH, 0)), why);
    refused(export(new Export("live", "key", 1, HASH, last + 1)), why);

    Export export = new Export("live", "key", 1, HASH, last);
    take(ring, export(export));

    assertThat(ring.services().exportsOf("live")).containsExactly(export);
  }

  private RingChange export(Export export) {
    return change(services -> services.with(export, 0));
  }

  @Test
  void anUnwrapKeyStaysWhileAServiceNeedsIt() {
    refused(RingChange.of(ring).deleteKey("u1"), "revoke the service first");

    take(ring, RingChange.of(ring).revoke("one").deleteKey("u1"));

    assertThat(ring.servicesOf("live")).isEmpty();
  }

  @Test
  void theGuardOfAServiceNeverErases() throws Exception {
    RingChange change = service(ring, "two", LIVE, "u1").put(party("beat", Role.HEARTBEAT));
    refused(change.guard(guard(Duration.ofDays(1))), "never erases");

    take(ring, change.guard(guard(HeartbeatPolicy.NEVER)));

    assertThat(ring.guard("two")).isPresent();
  }

  private static GuardPolicy guard(Duration erase) {
    return GuardPolicy.of(
        "two", new HeartbeatPolicy(1, List.of("beat"), Duration.ofSeconds(30), erase));
  }

  @Test
  void theOwnersOfARingKeyConsentToItsDomainsPolicyAndServices() throws Exception {
    take(
        ring,
        RingChange.of(ring)
            .policy(
                p -> p.with(new AccessPolicy.Key("main", Map.of(), false, false, false, true))));

    assertThat(reasons(change(s -> s.with(LIVE.withPolicy(HASH, 3)))))
        .containsExactly("the services of live get another policy");
    assertThat(reasons(service(ring, "two", LIVE, "u1")))
        .containsExactly("two gets the root key of live");
    assertThat(reasons(service(ring, "two", TEST.withPolicy(HASH, 1), "u2"))).isEmpty();
  }

  @Test
  void theOwnersOfARingKeyConsentToABackupOfAnyServiceOfItsDomain() throws Exception {
    take(ring, service(ring, "two", LIVE, "u1"));
    take(
        ring,
        service(ring, "apart", TEST, "u2")
            .policy(
                p -> p.with(new AccessPolicy.Key("main", Map.of(), false, false, false, true))));

    assertThat(reasons(backup("two"))).containsExactly("custodians get a backup of two");
    assertThat(reasons(backup("apart"))).isEmpty();
  }

  private RingChange backup(String party) {
    List<Custody.Custodian> custodians =
        List.of(
            new Custody.Custodian("kim", PeopleRingFixture.freshKey()),
            new Custody.Custodian("lee", PeopleRingFixture.freshKey()));
    Custody.Copy copy =
        new Custody.Copy("b1", party, Custody.Copy.BACKUP, 2, custodians, List.of());
    return RingChange.of(ring).custody(custody -> custody.with(copy));
  }

  private List<String> reasons(RingChange change) {
    return OwnerConsent.needed(ring, change.configuration(Instant.now())).stream()
        .flatMap(consent -> consent.reasons().stream())
        .toList();
  }
}
