package io.countersign.admin.internal.changes.policy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.countersign.admin.AdminException;
import io.countersign.admin.AdminException.Reason;
import io.countersign.deploy.config.FurtherKeysReader;
import io.countersign.deploy.config.RulesFile;
import io.countersign.deploy.config.internal.EnrolmentFile;
import io.countersign.deploy.local.PrivateFiles;
import io.countersign.protocol.ceremony.Plan;
import io.countersign.protocol.evidence.AccessPolicy;
import io.countersign.protocol.evidence.Enrolment;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingChange;
import io.countersign.protocol.internal.record.RecordName;
import io.countersign.protocol.testing.TestPeople;
import io.countersign.protocol.testing.TestRing;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.assertj.core.api.ThrowableAssert;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The changes behind the admin commands for people, in a ring that three people took over. */
class MembershipChangesTest {
  private static final TestRing MADE = TestRing.shared(2, 3);

  private static final List<String> ALL = List.of("all");

  private final Instant until = Instant.now().plus(Duration.ofDays(800));
  private final TestPeople people = new TestPeople(MADE);
  private final Ring ring = MADE.freshRing();
  private final List<EnrolmentFile> team = Stream.of("ada", "bo", "cy").map(this::enrol).toList();

  private EnrolmentFile enrol(String name) {
    String jws = people.enrol(name);
    return new EnrolmentFile(jws, Enrolment.verified(jws));
  }

  private EnrolmentFile renamed(EnrolmentFile file, String name) {
    Enrolment old = file.enrolment();
    Enrolment copy =
        new Enrolment(1, name, old.userKey(), old.agreementKey(), List.of(), old.created());
    return new EnrolmentFile(copy.sign(people.signer(file.name())), copy);
  }

  private static ApproverChanges.Post post(List<String> devices, String... keys) {
    return new ApproverChanges.Post(
        devices, List.of(keys), Optional.empty(), Optional.empty(), Optional.empty());
  }

  private ApproverChanges changes() {
    return new ApproverChanges(ring);
  }

  private RingChange add(ApproverChanges.Post post, EnrolmentFile... files) {
    return changes().add(List.of(files), post, until).change();
  }

  /** Applies a change, and checks that repeating it is empty. */
  private void takeOnce(Supplier<RingChange> change) {
    people.take(ring, change.get());
    assertThat(change.get().changesNothing()).isTrue();
  }

  private static void fails(Reason exit, String reason, ThrowableAssert.ThrowingCallable call) {
    assertThatThrownBy(call)
        .hasMessageContaining(reason)
        .isInstanceOfSatisfying(AdminException.class, e -> assertThat(e.reason()).isEqualTo(exit));
  }

  @Test
  void aTenantsPeopleAreEnrolledBeforeTheirKeyExists(@TempDir Path folder) throws IOException {
    List<EnrolmentFile> tenants = List.of(enrol("tia"), enrol("tom"));
    ApproverChanges.Post hosts = post(List.of("device-1", "device-2"));
    takeOnce(() -> changes().withoutRights().add(tenants, hosts, until).change());
    assertThat(ring.registrations("tia")).hasSize(2).allMatch(one -> one.keys().isEmpty());

    String text =
        """
        version = 2, ring = %s, lead = device-1
        keys = [ { name = ferry, purpose = document, bits = 2048, threshold = 2, quorum = 2
                   devices = [ device-1, device-2 ], %s } ]
        """;
    Path file = folder.resolve("keys.conf");
    Supplier<Plan> plan = () -> FurtherKeysReader.read(file, ring, "0".repeat(32), Instant.now());
    PrivateFiles.replace(file, text.formatted(ring.name(), ""));
    assertThatThrownBy(plan::get).hasMessageContaining("agents is missing");
    PrivateFiles.replace(file, text.formatted(ring.name(), "agents = [ tia, tom ]"));
    assertThat(plan.get().agents())
        .extracting(Plan.Agent::name)
        .containsExactly("tia", "tia", "tom", "tom");
  }

  private void breaksRule(String reason, RingChange change) {
    assertThatThrownBy(() -> change.configuration(Instant.now()))
        .isInstanceOf(EvidenceException.class)
        .hasMessageContaining(reason);
  }

  @BeforeEach
  void convert() {
    takeOnce(() ->
        changes().revoke(ApproverChanges.machines(ring)).add(team, post(ALL), until).change());
  }

  @Test
  void aPersonLeavesOnlyWithASuccessorIfTheQuorumHasNoSlack() {
    takeOnce(() -> PolicyChanges.quorum(ring, TestRing.MAIN, 3, List.of()));
    EnrolmentFile dee = enrol("dee");
    breaksRule(
        "without its quorum",
        changes().revoke(List.of("cy")).add(List.of(dee), post(ALL, "swa"), until).change());

    takeOnce(() -> changes().revoke(List.of("cy")).add(List.of(dee), post(ALL), until).change());

    assertThat(ring.record().cards()).containsOnlyKeys("ada", "bo", "dee");
    fails(Reason.REFUSED, "cy is revoked", () -> add(post(ALL), team.get(2)));
  }

  @Test
  void aPersonGainsAndLosesDevicesAndKeepsTheirKeys() {
    EnrolmentFile dee = enrol("dee");
    takeOnce(() -> add(post(List.of("device-1"), TestRing.MAIN), dee));
    takeOnce(() -> add(post(List.of("device-2")), dee));
    takeOnce(() -> changes().rights("dee", post(List.of("device-2", "device-3"))).change());

    assertThat(OverviewText.lines(Overview.of(ring).only("dee")))
        .endsWith("  at device-2: main", "  at device-3: main")
        .hasSize(4);
  }

  @Test
  void aReplacedCardNeverReturns() {
    EnrolmentFile second = enrol("bo");
    fails(Reason.REFUSED, "replace-card", () -> add(post(ALL), second));
    takeOnce(() -> changes().replaceCard(second, until).change());

    assertThat(ring.registrations("bo"))
        .hasSize(3)
        .allMatch(at -> at.userKey().equals(second.enrolment().publicKey()));
    breaksRule("bo", changes().replaceCard(team.get(1), until).change());
  }

  @Test
  void oneCardHasOneNameAndNamesAreDistinct() {
    EnrolmentFile dee = enrol("dee");
    fails(
        Reason.REFUSED,
        "eve and ada have the same card",
        () -> add(post(ALL), renamed(team.get(0), "eve")));
    fails(
        Reason.REFUSED,
        "eve and dee have the same card",
        () -> add(post(ALL), dee, renamed(dee, "eve")));
    fails(Reason.LOCAL, "two enrolments", () -> add(post(ALL), dee, dee));
    breaksRule("b0", add(post(ALL), enrol("b0")));
  }

  @Test
  void unknownNamesAreAnsweredWithTheKnownOnes() {
    fails(
        Reason.LOCAL, "no device 'x'; it has device-1", () -> add(post(List.of("x")), team.get(0)));
    fails(Reason.LOCAL, "no key 'x'", () -> add(post(ALL, "x"), team.get(0)));
    fails(Reason.LOCAL, "--device", () -> add(post(List.of()), team.get(0)));
    fails(
        Reason.LOCAL,
        "no person 'x'",
        () -> PolicyChanges.requester(ring, TestRing.REQUESTER, List.of(), Optional.of("x")));
    fails(Reason.LOCAL, "is a person", () -> PolicyChanges.rules(ring, "ada", List.of()));
  }

  @Test
  void aQuorumIsAtLeastTwoAndMustBeReachable() {
    fails(
        Reason.REFUSED,
        "at least 2",
        () -> PolicyChanges.quorum(ring, TestRing.MAIN, 1, List.of()));
    breaksRule(
        "without its quorum", PolicyChanges.quorum(ring, TestRing.MAIN, 4, List.of("device-1")));
    assertThat(PolicyChanges.quorum(ring, TestRing.MAIN, 2, List.of()).changesNothing()).isTrue();
  }

  @Test
  void settingsThatAreNotNamedStay() {
    Optional<Boolean> keep = Optional.empty();
    takeOnce(() ->
        PolicyChanges.settings(
            ring, TestRing.MAIN, new PolicyChanges.Settings(keep, Optional.of(true), keep, keep)));
    takeOnce(() ->
        PolicyChanges.settings(
            ring, TestRing.MAIN, new PolicyChanges.Settings(keep, keep, Optional.of(true), keep)));
    takeOnce(
        () -> PolicyChanges.requester(ring, TestRing.REQUESTER, List.of(), Optional.of("ada")));

    assertThat(OverviewText.lines(Overview.of(ring)))
        .contains("  self-approval off, veto on, chained on, owner-consent off, unlock file")
        .anyMatch(line -> line.startsWith("requester operator, controlled by ada: keys "));
  }

  @Test
  void aMemberOfAClassJoinsByALocalChange() {
    takeOnce(() ->
        PolicyChanges.addClass(
            ring, new AccessPolicy.LocalClass("clerks", "device-1", 2, List.of(TestRing.MAIN))));
    RingChange joins =
        add(
            new ApproverChanges.Post(
                List.of(), List.of(), Optional.empty(), Optional.of("clerks"), Optional.empty()),
            enrol("dee"));

    assertThat(RecordName.of(ring, joins.configuration(Instant.now())))
        .isEqualTo("local-3-class-clerks");
    people.take(ring, joins);
    takeOnce(() -> PolicyChanges.removeClass(ring, "clerks"));
    assertThat(ring.policy().person("dee").orElseThrow().agentClass()).isEmpty();
  }

  @Test
  void aMachineGetsOnlyTheKeysOfItsRules(@TempDir Path folder) throws IOException {
    Path file =
        Files.writeString(
            folder.resolve("rules.conf"),
            "\ufeffversion = 1\r\nrules = [ { names = [\"*.tgz\"], per-hour = 5 } ]\r\n");
    var hosting = new ApproverChanges.Hosting("agents-1", RulesFile.read(file));
    EnrolmentFile robot = enrol("robot");
    takeOnce(() ->
        add(
            new ApproverChanges.Post(
                List.of("device-1"),
                List.of(),
                Optional.empty(),
                Optional.empty(),
                Optional.of(hosting)),
            robot));

    assertThat(OverviewText.lines(Overview.of(ring).only("robot")))
        .endsWith(
            "  at device-1: main",
            "  rule: requesters any; keys any but swa; purposes any but admin, grant, unwrap;"
                + " names *.tgz; 5 per hour",
            "  for key main, each machine counts per-hour for itself: machines alone can approve"
                + " no signatures an hour; with people, unlimited");
    Files.writeString(file, "version = 1, rules = [ { keys = [], name = [a], per-hour = 0 } ]");
    assertThatThrownBy(() -> RulesFile.read(file))
        .hasMessageContainingAll("keys of a rule", "name is not a setting", "per-hour");
  }
}
