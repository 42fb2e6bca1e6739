package io.countersign.protocol.evidence;

import static io.countersign.protocol.evidence.RingRecord.SWA;
import static io.countersign.protocol.evidence.internal.delegation.DelegationCertificate.PLAIN;
import static io.countersign.protocol.evidence.internal.delegation.Statement.APPROVE;
import static io.countersign.protocol.testing.TestRing.MAIN;
import static io.countersign.protocol.testing.TestRing.REQUESTER;
import static io.countersign.protocol.thresholdrsa.SignatureAlgorithm.RSASSA_PKCS1_V1_5_SHA256;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.countersign.protocol.evidence.internal.access.Roster;
import io.countersign.protocol.evidence.internal.access.SmallestSets;
import io.countersign.protocol.evidence.internal.change.LocalChange;
import io.countersign.protocol.evidence.internal.delegation.Acting;
import io.countersign.protocol.evidence.internal.delegation.DelegationCertificate;
import io.countersign.protocol.evidence.internal.delegation.Via;
import io.countersign.protocol.evidence.internal.quorum.Quorum;
import io.countersign.protocol.testing.TestDelegation;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** One human never counts twice, and never for their own request, whoever they act for. */
class DelegationTest extends PeopleRingFixture {
  private static final String DEVICE = "device-1";

  private final TestDelegation acts = new TestDelegation(people, ring);
  private final SignedRequest request =
      MADE.request(new byte[] {1}, RSASSA_PKCS1_V1_5_SHA256, "parallel", now);
  private final Instant until = now.plus(Duration.ofDays(7));
  private final List<String> reasons = new ArrayList<>();

  @BeforeEach
  void addPeopleAndRoles() {
    RingChange change = people.handOver(ring, "ada", "bo", "cy");
    acts.addRole(change, "desk", DEVICES, "bo", "cy");
    take(acts.addHeld(change, "night", "agents-2", DEVICES).policy(holders("night", "bo")));
  }

  private static UnaryOperator<AccessPolicy> holders(String role, String... names) {
    return p -> p.delegations(all -> all.with(new Delegations.Role(role, List.of(names))));
  }

  private RingChange delegations(UnaryOperator<Delegations> edit) {
    return policy(p -> p.delegations(edit));
  }

  private void set(boolean selfApproval, boolean chained, boolean ownerConsent) {
    take(
        policy(p ->
            p.with(
                new AccessPolicy.Key(MAIN, Map.of(), selfApproval, true, chained, ownerConsent))));
  }

  private SignedApproval own(String name) {
    return people.approve(ring, name, DEVICE, request, "");
  }

  private SignedApproval as(String principal, String certificate, String... signers) {
    return with(principal, acts.via(APPROVE, principal, certificate, request, signers));
  }

  private SignedApproval with(String principal, Via via) {
    return acts.approve(principal, DEVICE, request, "", via);
  }

  private SignedApproval plain(String principal, String delegate) {
    return as(principal, acts.plain(principal, delegate, until));
  }

  private SignedApproval substitute(String principal, String delegate) {
    return as(principal, acts.substitution(principal, 1, until, delegate), delegate);
  }

  private List<SignedApproval> count(SignedApproval... approvals) {
    reasons.clear();
    List<String> texts = Stream.of(approvals).map(one -> one.jws().text()).toList();
    return Quorum.of(ring, request.request(), DEVICE).counting(texts, request, now, reasons::add);
  }

  private void rejected(String reason, SignedApproval approval) {
    assertThat(count(approval)).isEmpty();
    assertThat(reasons).singleElement().asString().contains(reason);
  }

  private List<SignedApproval> everyWayOfBo() {
    return List.of(
        own("bo"),
        plain("ada", "bo"),
        substitute("cy", "bo"),
        as("desk", "", "bo"),
        as("night", "", "bo"));
  }

  @Test
  void noTwoWaysOfOneHumanCountTogether() {
    List<SignedApproval> ways = everyWayOfBo();
    for (SignedApproval first : ways) {
      for (SignedApproval second : ways.stream().filter(way -> !way.equals(first)).toList()) {
        assertThat(count(first, second)).hasSize(1);
        assertThat(reasons).containsExactly("approval:twice: bo counts once");
      }
    }
    assertThat(count(plain("ada", "bo"), own("ada"))).hasSize(1);
    assertThat(count(as("desk", "", "bo"), as("desk", "", "cy"))).hasSize(1);
    assertThat(count(plain("ada", "bo"), own("cy"))).hasSize(2);
  }

  @Test
  void theLargestSetIsFoundWhateverCameFirst() {
    SignedApproval desk = as("desk", "", "cy");
    SignedApproval night = as("night", "", "bo");

    assertThat(count(as("desk", "", "bo"), plain("cy", "bo"), desk, night))
        .containsExactly(desk, night);
  }

  @Test
  void aChainEndsWhereAHumanReturns() {
    set(false, true, false);
    SignedApproval first = plain("ada", "bo");
    for (String holder : List.of("bo", "cy")) {
      SignedApproval next =
          acts.approve(
              "desk",
              DEVICE,
              request,
              first.link(),
              acts.via(APPROVE, "desk", "", request, holder));
      assertThat(count(first, next)).hasSize(holder.equals("bo") ? 1 : 2);
    }
  }

  @Test
  void nobodyCountsOrVetoesForTheirOwnRequest() {
    set(false, false, false);
    SignedDissent veto =
        acts.refuse("desk", DEVICE, request, acts.via(Dissent.REFUSE, "desk", "", request, "bo"));
    assertThat(
            SignedDissent.verified(veto.jws().text(), request, ring, now)
                .vetoes(request.request(), ring))
        .isTrue();
    take(policy(p -> p.with(new AccessPolicy.Requester(REQUESTER, "bo", BOTH))));

    everyWayOfBo().forEach(way -> rejected("approval:own: bo controls", way));
    rejected("approval:own: bo controls", plain("bo", "ada"));
    assertThat(veto.vetoes(request.request(), ring)).isFalse();
    assertThat(count(as("desk", "", "cy"))).hasSize(1);
    set(true, false, false);
    assertThat(count(plain("ada", "bo"))).hasSize(1);
  }

  @Test
  void aSecondCardEndsAllThatTheFirstSigned() {
    List<SignedApproval> old = new ArrayList<>(everyWayOfBo());
    old.add(plain("bo", "ada"));
    String toOldCard = acts.substitution("ada", 1, until, "bo");
    refused(
        "same card",
        card(change(), "bob", enrolAgain("bo", "bob", freshKey(), List.of()), "", DEVICES, BOTH));
    take(people.add(change(), "bo", DEVICES));

    old.forEach(way -> assertThat(count(way)).isEmpty());
    rejected("delegation:delegate", as("ada", toOldCard, "bo"));
  }

  @Test
  void twoOfThreeDelegatesCountAndOneDoesNot() {
    take(people.add(change(), "di", DEVICES));
    String terms = acts.substitution("ada", 2, until, "bo", "cy", "di");
    SignedApproval both = as("ada", terms, "bo", "cy");

    assertThat(count(both, own("di"))).hasSize(2);
    assertThat(count(both, own("cy"))).hasSize(1);
    rejected("takes 2 people, and 1 signed", as("ada", terms, "bo"));
    rejected("signed twice", as("ada", terms, "bo", "bo"));
    rejected("delegation:delegate", as("ada", terms, "bo", "ada"));
  }

  @Test
  void aStatementBindsItsActRequestAndPrincipal() {
    SignedRequest other = MADE.request(new byte[] {2}, RSASSA_PKCS1_V1_5_SHA256, "parallel", now);
    List<String> parts =
        List.of(acts.via(APPROVE, "desk", "", request, "bo").statements().get(0).split("\\.", -1));
    String forged = parts.get(0) + "." + parts.get(1) + ".AAAA";

    rejected("another request", with("desk", acts.via(APPROVE, "desk", "", other, "bo")));
    rejected("another act", with("desk", acts.via(Dissent.REFUSE, "desk", "", request, "bo")));
    rejected("another act", with("desk", acts.via(APPROVE, "night", "", request, "bo")));
    rejected("delegation:signature", with("desk", new Via("", List.of(forged))));
    rejected("desk is a role", own("desk"));
    rejected("ada does not hold", as("desk", "", "ada"));
    rejected("bo does not hold the role ada", as("ada", "", "bo"));
  }

  @Test
  void anApprovalLapsesWithItsCertificateOrDelegate() {
    rejected("delegation:expired", as("ada", acts.plain("ada", "bo", now.minusSeconds(1))));
    rejected("delegation:early", as("ada", acts.plain("ada", "bo", now.plus(Duration.ofDays(31)))));
    rejected(
        "does not cover key main",
        as("ada", acts.certificate(PLAIN, "ada", 1, until, List.of(SWA), "bo")));
    DelegationCertificate terms = DelegationCertificate.read(acts.plain("ada", "cy", until));
    assertThat(terms.covers(SWA)).isFalse();
    take(delegations(all -> all.revoke(terms.id())));
    rejected("delegation of ada is revoked", plain("ada", "cy"));
    refused(
        "restores",
        delegations(all ->
            new Delegations(all.held(), all.roles(), all.services(), List.of(), all.served())));
    take(change().revoke("bo"));
    everyWayOfBo().forEach(way -> rejected("revoked", way));
  }

  @Test
  void loopsAndChainsAreRefused() {
    DelegationCertificate there = DelegationCertificate.read(acts.plain("ada", "bo", until));

    assertThatThrownBy(() -> acts.plain("ada", "ada", until))
        .hasMessageContaining("delegation:loop");
    assertThatThrownBy(
            () -> DelegationCertificate.read(acts.plain("bo", "ada", until)).requireNoLoop(there))
        .hasMessageContaining("delegation:loop: ada delegates to bo");
    DelegationCertificate.read(acts.plain("bo", "ada", until.plus(Duration.ofDays(31))))
        .requireNoLoop(there);
    rejected("delegation:chain", as("ada", acts.plain("bo", "cy", until)));
    rejected("desk is a role", plain("desk", "ada"));
    rejected("desk is a role", plain("ada", "desk"));
  }

  @Test
  void ownersDecideOnHoldersAndCopiesAndAcceptNoCertificate() {
    set(false, false, true);

    rejected("only the owners", plain("ada", "bo"));
    assertThat(count(as("desk", "", "bo"))).hasSize(1);
    assertThat(consents(policy(holders("night", "ada"))))
        .containsExactly("a new card or right lets ada act as night");
    assertThat(consents(policy(holders("desk", "bo")))).isEmpty();
    assertThat(consents(copy("desk", "agents-1", "agents-3")))
        .containsExactly("agents-3 holds the key of desk");
  }

  private List<String> consents(RingChange change) {
    return OwnerConsent.needed(ring, change.configuration(now)).stream()
        .flatMap(one -> one.reasons().stream())
        .toList();
  }

  private RingChange copy(String name, String from, String to) {
    return delegations(all ->
        all.with(new Delegations.Held(name, List.of(from, to)))
            .with(new Delegations.Service(to, "127.0.0.1:7444")));
  }

  @Test
  void aClassReachesNeitherRolesNorOtherKeys() {
    var staff = new AccessPolicy.LocalClass("staff", DEVICE, 2, List.of(MAIN));
    take(
        person(
            policy(p -> p.withClasses(List.of(staff))),
            "di",
            "staff",
            List.of(DEVICE),
            List.of(MAIN)));
    SigningRequest r = request.request();
    var local =
        new SigningRequest(
            r.v(),
            SWA,
            r.purpose(),
            r.alg(),
            r.mode(),
            r.digest(),
            r.size(),
            LocalChange.requestName(3, "staff"),
            r.form(),
            r.requester(),
            r.notBefore(),
            r.notAfter(),
            r.nonce());
    Acting acting =
        new Via(acts.certificate(PLAIN, "ada", 1, until, BOTH, "di"), List.of())
            .acting("ada")
            .orElseThrow();

    assertThat(count(plain("ada", "di"))).hasSize(1);
    assertThatThrownBy(() -> acting.requireAllowed(ring, local))
        .hasMessageContaining("di is in a class");
    assertThatThrownBy(() -> Quorum.of(ring, local, DEVICE).requireEntitled(acting))
        .hasMessageContaining("local change");
    refused("di is in a class", policy(holders("desk", "di")));
  }

  @Test
  void onlyASubstitutionApprovesForALockedKey() {
    take(change().custody(c -> c.with(new Custody.Storage(MAIN, Custody.Storage.REQUEST, 0))));

    rejected("delegation:locked", plain("ada", "bo"));
    assertThat(count(substitute("ada", "bo"))).hasSize(1);
  }

  @Test
  void aQuorumNeedsDistinctHumans() {
    assertThat(
            Roster.of(ring.configuration()).distinct(List.of("desk", "night", "ada"), one -> true))
        .isEqualTo(3);
    refused("3 may approve and 4 must", policy(p -> p.with(quorum(MAIN, DEVICE, 4))));
    refused("could approve another record", change().revoke("ada").revoke("cy"));
  }

  @Test
  void noNodeHoldsTheQuorum() {
    assertThat(SmallestSets.of(ring, MAIN).nodes())
        .containsExactlyInAnyOrder("agents-1", "agents-2");
    refused("agents-1 alone could sign", acts.addHeld(change(), "di", "agents-1", DEVICES));
    refused("agents-2 alone could sign", copy("desk", "agents-1", "agents-2"));
    take(copy("desk", "agents-1", "agents-3"));
    refused(
        "stays listed",
        delegations(all -> all.with(new Delegations.Held("desk", List.of("agents-1")))));
  }

  @Test
  void aNodeGetsNewKeysOnlyOnceItHoldsNoCardInForce() {
    take(copy("night", "agents-2", "agents-3"));
    for (String node : List.of("agents-2", "agents-3")) {
      refused("new keys of " + node + " would end the card of night", withNewKeys(node));
    }

    take(change().revoke("night"));
    take(withNewKeys("agents-2"));
  }

  private RingChange withNewKeys(String node) {
    return change().put(newParty(node, Role.AGENTS, party(node).address()));
  }

  @Test
  void noConsoleServesTheQuorum() {
    refused(
        "agents-1 alone could sign with key", acts.addServed(change(), "di", "agents-1", DEVICES));
    take(acts.addServed(change(), "di", "agents-3", DEVICES));
    refused("could steal the keys of di, ed", acts.addServed(change(), "ed", "agents-3", DEVICES));
    take(acts.addServed(change(), "ed", "agents-3", List.of(DEVICE)));
    assertThat(ring.servedAt("agents-3")).containsExactly("di", "ed");
  }

  @Test
  void aConsoleCountsWithTheRolesOfThePeopleThatItServes() {
    take(acts.addServed(change(), "di", "agents-3", DEVICES));
    take(policy(holders("desk", "di")));
    take(acts.addServed(change(), "ed", "agents-3", List.of(DEVICE)));
    refused("agents-3 alone could sign with key", policy(holders("desk", "ed")));
  }

  @Test
  void aServedKeyIsListedUntilItsCardIsReplaced() {
    refused("not an approvers' node", acts.addServed(change(), "di", DEVICE, DEVICES));
    take(acts.addServed(change(), "di", "agents-3", DEVICES));
    refused(
        "disagree",
        delegations(all ->
            new Delegations(all.held(), all.roles(), all.services(), all.revoked(), List.of())));
    refused("(agents-3) cannot hold the key of di", change().revoke("agents-3"));
    take(acts.addHeld(change(), "di", "agents-3", DEVICES));
    assertThat(ring.policy().delegations().served()).isEmpty();
    take(acts.addServed(change(), "ed", "agents-3", List.of("device-2")));
    take(change().revoke("ed"));
    assertThat(ring.servedAt("agents-3")).isEmpty();
    set(false, false, true);
    assertThat(consents(acts.addServed(change(), "fay", "agents-3", List.of(DEVICE))))
        .contains("agents-3 serves the key of fay");
  }

  @Test
  void noHeldKeyOutlastsItsNode() {
    take(copy("desk", "agents-1", "agents-3"));

    refused("(agents-3) cannot hold the key of desk", change().revoke("agents-3"));
    take(change().retire("device-1"));
    assertThat(ring.revokes("agents-1")).isFalse();
    take(change().revoke("agents-3").revoke("desk"));
  }

  @Test
  void theRecordSaysWhoHoldsWhat() {
    refused("only people", policy(holders("desk", "night")));
    refused("only people", policy(holders("desk", "agent-1-1")));
    refused("needs 1 to 32 holders", policy(holders("desk")));
    refused("needs a held key", policy(holders("ada", "bo")));
    refused(
        "stop being one",
        delegations(all ->
            new Delegations(all.held(), List.of(), all.services(), List.of(), all.served())));
    refused(
        "disagree", delegations(all -> all.with(new Delegations.Held("ada", List.of("agents-1")))));
    refused("not an approvers' node", copy("desk", "agents-1", DEVICE));
    refused(
        "cannot control", policy(p -> p.with(new AccessPolicy.Requester(REQUESTER, "desk", BOTH))));
    take(change().revoke("ada"));
    refused("ada is revoked", policy(holders("desk", "ada")));
  }
}
