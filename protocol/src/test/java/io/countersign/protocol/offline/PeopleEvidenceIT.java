package io.countersign.protocol.offline;

import static io.countersign.protocol.thresholdrsa.SignatureAlgorithm.RSASSA_PKCS1_V1_5_SHA256;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.countersign.protocol.evidence.AccessPolicy;
import io.countersign.protocol.evidence.AgentKind;
import io.countersign.protocol.evidence.Approval;
import io.countersign.protocol.evidence.Configuration;
import io.countersign.protocol.evidence.Jws;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingChange;
import io.countersign.protocol.evidence.RingRecord;
import io.countersign.protocol.evidence.Role;
import io.countersign.protocol.evidence.Seen;
import io.countersign.protocol.evidence.SignedApproval;
import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.evidence.internal.change.LocalChange;
import io.countersign.protocol.evidence.internal.custody.ReshareOrder;
import io.countersign.protocol.evidence.internal.delegation.Via;
import io.countersign.protocol.evidence.internal.quorum.ApprovalV2;
import io.countersign.protocol.offline.EvidenceReport.Approver;
import io.countersign.protocol.testing.RecordRequests;
import io.countersign.protocol.testing.TestDelegation;
import io.countersign.protocol.testing.TestEvidence;
import io.countersign.protocol.testing.TestLimits;
import io.countersign.protocol.testing.TestPeople;
import io.countersign.protocol.testing.TestResharing;
import io.countersign.protocol.testing.TestRing;
import io.countersign.protocol.thresholdrsa.Octets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Evidence from a ring of people is judged by the configuration that was current at signing. */
@SuppressWarnings("TimeInStaticInitializer") // The test ring is dated by the real clock.
class PeopleEvidenceIT {
  private static final TestRing MADE = TestRing.shared(2, 3);
  private static final List<String> SIGNERS = List.of("device-1", "device-2");
  private static final List<String> DEVICES = List.of("device-1", "device-2", "device-3");
  private static final Instant AT = Instant.now();
  private static final SignedRequest REQUEST =
      MADE.request(new byte[] {1}, RSASSA_PKCS1_V1_5_SHA256, "parallel", AT);
  private static final EvidenceFile BY_MACHINES = TestEvidence.of(MADE, REQUEST, AT);
  private static final Octets SIGNATURE = TestEvidence.signature(MADE, REQUEST);

  private final TestPeople people = new TestPeople(MADE);
  private final Ring ring = MADE.freshRing();
  private final List<String> records = new ArrayList<>(List.of(MADE.text()));

  @BeforeEach
  void handOver() {
    take(people.handOver(ring, "ada", "bo", "cy"));
  }

  private void take(RingChange change) {
    records.add(people.take(ring, change));
  }

  private void set(Map<String, Integer> quorums, boolean chained) {
    var settings = new AccessPolicy.Key(TestRing.MAIN, quorums, false, false, chained, false);
    take(RingChange.of(ring).policy(policy -> policy.with(settings)));
  }

  private SignedApproval approve(String name, String device, String after) {
    return people.approve(ring, name, device, REQUEST, after);
  }

  private List<SignedApproval> unchained(String device) {
    return List.of(approve("ada", device, ""), approve("bo", device, ""));
  }

  private static List<String> texts(List<SignedApproval> approvals) {
    return approvals.stream().map(one -> one.jws().text()).toList();
  }

  /** Returns evidence of a release under the last of {@link #records}. */
  private EvidenceFile evidence(Function<String, List<SignedApproval>> approvals) {
    return evidence(REQUEST, BY_MACHINES, SIGNATURE, approvals);
  }

  private EvidenceFile evidence(
      SignedRequest request,
      EvidenceFile made,
      Octets signature,
      Function<String, List<SignedApproval>> approvals) {
    List<EvidenceFile.Signer> signers = new ArrayList<>();
    for (EvidenceFile.Signer s : made.signers()) {
      List<String> given = texts(approvals.apply("device-" + s.device()));
      signers.add(
          new EvidenceFile.Signer(s.device(), given, s.vote(), s.y(), s.proof(), s.signature()));
    }
    Map<String, Object> release = Handout.body(1, SIGNERS, signature, records.size() - 1);
    return new EvidenceFile(
        EvidenceFile.TYPE,
        EvidenceFile.VERSION,
        records,
        request.jws().text(),
        1,
        "parallel",
        made.row(),
        signers,
        TestEvidence.logged(MADE, AT, request, Handout.KIND, release));
  }

  private static List<Approver> approvers(EvidenceFile file) {
    EvidenceReport report = EvidenceCheck.report(file, EvidenceCheck.claimedRing(file));
    return report.approversOf(report.findings().devices().get(0));
  }

  private static Approver person(String name, String device) {
    return new Approver(
        name, AgentKind.PERSON, device, Optional.empty(), Map.of(), Optional.empty());
  }

  @Test
  void holdsApprovalsToTheKeysDemandForComparison() {
    records.addAll(TestLimits.limit(people, ring, "format=raw compare=always"));
    Function<Seen, EvidenceFile> stating =
        seen ->
            evidence(device ->
                unchained(device).stream()
                    .map(one ->
                        TestLimits.stating(
                            seen,
                            one.jws().text(),
                            AgentKind.PERSON,
                            people.signer(one.approval().agent())))
                    .toList());

    assertThat(approvers(stating.apply(Seen.MATCHED))).hasSize(2);
    assertThatThrownBy(() -> approvers(stating.apply(Seen.SHOWN)))
        .hasMessageContaining("approval:seen");
  }

  @Test
  void holdsTheRequestToTheKeysFormat() {
    records.addAll(TestLimits.limit(people, ring, "format=dsse"));
    assertThatThrownBy(() -> approvers(evidence(this::unchained)))
        .hasMessageContaining("signs only as dsse");
  }

  @Test
  void tellsPeopleFromMachines() {
    assertThat(approvers(evidence(this::unchained)))
        .containsExactly(person("ada", "device-1"), person("bo", "device-1"));
    assertThat(approvers(BY_MACHINES)).extracting(Approver::kind).containsOnly(AgentKind.MACHINE);
  }

  @Test
  void reportsWhatEachApproverSawFromRecordVersion6() {
    Function<String, List<SignedApproval>> mixed =
        device ->
            List.of(
                ApprovalV2.of(approve("ada", device, "").approval(), AgentKind.PERSON, "", Via.NONE)
                    .withSeen(Seen.MATCHED)
                    .sign(ring.agent("ada").orElseThrow().serial(), people.signer("ada")),
                approve("bo", device, ""));
    assertThatThrownBy(() -> approvers(evidence(mixed))).hasMessageContaining("version 6");
    records.add(people.upgrade(ring, 6));

    assertThat(approvers(evidence(mixed)))
        .extracting(Approver::seen)
        .containsExactly(Optional.of(Seen.MATCHED), Optional.empty());
  }

  @Test
  void namesDelegatesAndHoldersAndCountsThemOnce() {
    TestDelegation acts = new TestDelegation(people, ring);
    take(acts.addRole(RingChange.of(ring), "release-desk", DEVICES, "bo", "cy"));
    String plain = acts.plain("ada", "bo", AT.plusSeconds(86_400));
    Function<String, EvidenceFile> withHolder =
        holder ->
            evidence(device ->
                List.of(
                    acts.approve(
                        "ada", device, REQUEST, "", acts.via("approve", "ada", plain, REQUEST)),
                    acts.approve(
                        "release-desk",
                        device,
                        REQUEST,
                        "",
                        acts.via("approve", "release-desk", "", REQUEST, holder))));
    EvidenceFile file = withHolder.apply("cy");
    take(RingChange.of(ring).revoke("bo"));

    assertThat(approvers(file))
        .extracting(one -> one.via().orElseThrow().text().replaceAll("\\d+ \\w+ \\d{4}", "DAY"))
        .containsExactly("bo for ada, until DAY", "cy as release-desk");
    assertThatThrownBy(() -> approvers(withHolder.apply("cy")))
        .hasMessageContaining("bo is revoked");
    records.remove(records.size() - 1);
    assertThatThrownBy(() -> approvers(withHolder.apply("bo")))
        .hasMessageContaining("bo counts once");
  }

  @Test
  void onlyACoordinatorsAutomaticRecordNeedsNoApprovals() {
    take(RingChange.of(ring).refresh(TestRing.MAIN));
    TestResharing resharing = new TestResharing(MADE);
    var commit = resharing.run(ReshareOrder.pending(ring, AT).get(0));
    byte[] record = resharing.draft(ring, List.of(commit), List.of(), AT).octets();
    SignedRequest automatic = resharing.request(ring, record, AT);
    SignedRequest imitated = RecordRequests.named(MADE, automatic.request().name(), record, AT);

    assertThat(approvers(unapproved(automatic))).isEmpty();
    assertThatThrownBy(() -> approvers(unapproved(imitated))).hasMessageContaining("people 0 of 2");
  }

  private EvidenceFile unapproved(SignedRequest request) {
    return evidence(
        request,
        TestEvidence.of(MADE, request, AT),
        TestEvidence.signature(MADE, request),
        device -> List.of());
  }

  @Test
  void evidenceOfAnEpochVerifiesOnlyUnderItsRecords() {
    take(RingChange.of(ring).refresh(TestRing.MAIN));
    EvidenceFile before = evidence(this::unchained);
    records.add(new TestResharing(MADE).commit(ring, TestRing.MAIN));

    assertThat(approvers(before)).hasSize(2);
    assertThatThrownBy(() -> approvers(evidence(this::unchained))).hasMessageContaining("vote");
  }

  @Test
  void recordZeroMayHoldThePeople() {
    RingRecord last = ring.record();
    RingRecord first =
        new RingRecord(
            last.v(),
            last.ring(),
            0,
            MADE.ring().record().previous(),
            last.issued(),
            last.parties(),
            last.agents().stream().filter(agent -> !agent.revoked()).toList(),
            last.keys(),
            last.guards());
    AccessPolicy policy = ring.policy();
    for (Ring.Party requester : ring.parties(Role.REQUESTER)) {
      policy =
          policy.with(
              new AccessPolicy.Requester(requester.name(), "", List.of("swa", TestRing.MAIN)));
    }
    byte[] payload = new Configuration(first, policy).firstPayload();
    String serial = Ring.serial(ring.swa().publicKey());
    records.clear();
    records.add(people.signed(Jws.unsigned("RS256", RingRecord.TYPE, serial, payload)));

    assertThat(approvers(evidence(this::unchained))).contains(person("ada", "device-1"));
  }

  @Test
  void aReplacedCardCountsOnlyInEvidenceFromBefore() {
    Map<String, List<SignedApproval>> old =
        Map.of("device-1", unchained("device-1"), "device-2", unchained("device-2"));
    EvidenceFile before = evidence(old::get);
    take(people.add(RingChange.of(ring), "ada", DEVICES));

    assertThat(approvers(before)).hasSize(2);
    assertThatThrownBy(() -> approvers(evidence(old::get)))
        .hasMessageContaining("approval:signature");
    assertThat(approvers(evidence(this::unchained))).hasSize(2);
  }

  @Test
  void theQuorumIsThatOfTheRecord() {
    set(Map.of("device-2", 3), false);

    assertThatThrownBy(() -> approvers(evidence(this::unchained)))
        .hasMessageContaining("people 2 of 3 at device-2");
  }

  @Test
  void aChainedKeyNeedsItsChain() {
    set(Map.of(), true);
    EvidenceFile chained =
        evidence(device -> {
          SignedApproval first = approve("cy", device, "");
          return List.of(approve("ada", device, first.link()), first);
        });

    assertThat(approvers(chained)).extracting(Approver::name).containsExactly("cy", "ada");
    assertThatThrownBy(() -> approvers(evidence(this::unchained)))
        .hasMessageContaining("approval:chain");
  }

  @Test
  void aShortApprovalCountsWithinTheClockSkewOnly() {
    Approval whole = approve("ada", "device-1", "").approval();
    Approval brief =
        new Approval(
            whole.v(),
            whole.request(),
            whole.device(),
            whole.deviceSerial(),
            whole.digest(),
            whole.key(),
            whole.purpose(),
            whole.agent(),
            whole.issued(),
            whole.issued() + 60);
    String serial = ring.agent("ada").orElseThrow().serial();
    List<String> given =
        texts(
            List.of(
                SignedApproval.sign(brief, AgentKind.PERSON, "", serial, people.signer("ada")),
                approve("bo", "device-1", "")));
    Ring.Party device = ring.party("device-1").orElseThrow();
    Instant last = Instant.ofEpochSecond(brief.expires() + SignedRequest.CLOCK_SKEW_SECONDS);

    assertThat(
            new ApprovalCheck(ring, REQUEST, List.of(REQUEST.request()), Optional.empty(), last)
                .approved(device, given))
        .hasSize(2);
    assertThatThrownBy(() ->
            new ApprovalCheck(
                    ring,
                    REQUEST,
                    List.of(REQUEST.request()),
                    Optional.empty(),
                    last.plusSeconds(1))
                .approved(device, given))
        .hasMessageContaining("approval:expired");
  }

  @Test
  void aLocalChangeRestsOnThePeopleOfItsClass() {
    var staff = new AccessPolicy.LocalClass("staff", "device-3", 2, List.of(TestRing.MAIN));
    take(RingChange.of(ring).policy(policy -> policy.withClasses(List.of(staff))));
    SigningRequest r = REQUEST.request();
    var requester = MADE.identity(TestRing.REQUESTER);
    SignedRequest local =
        SignedRequest.sign(
            new SigningRequest(
                r.v(),
                RingRecord.SWA,
                "admin",
                r.alg(),
                r.mode(),
                r.digest(),
                r.size(),
                LocalChange.requestName(3, "staff"),
                r.form(),
                r.requester(),
                r.notBefore(),
                r.notAfter(),
                r.nonce()),
            requester.publicKey().serial(),
            requester::sign);
    Function<String, List<String>> at =
        device ->
            texts(
                List.of(
                    people.approve(ring, "ada", device, local, ""),
                    people.approve(ring, "bo", device, local, "")));
    ApprovalCheck check =
        new ApprovalCheck(ring, local, List.of(local.request()), Optional.empty(), AT);
    Ring.Party signer = ring.party("device-1").orElseThrow();

    assertThat(check.approved(signer, at.apply("device-3")))
        .containsExactly(person("ada", "device-3"), person("bo", "device-3"));
    assertThatThrownBy(() -> check.approved(signer, at.apply("device-1")))
        .hasMessageContaining("approval:device");
  }
}
