package io.countersign.assessment.internal.protections;

import static org.assertj.core.api.Assertions.assertThat;

import io.countersign.assessment.internal.ProtectingOperator;
import io.countersign.assessment.internal.SiteCommands;
import io.countersign.assessment.internal.SiteRecords;
import io.countersign.assessment.internal.Step;
import io.countersign.assessment.internal.TestReports;
import io.countersign.assessment.internal.facts.Facts;
import io.countersign.assessment.internal.facts.TokensAndBackups;
import io.countersign.assessment.internal.findings.StoreFindings;
import io.countersign.assessment.internal.protections.Protection.State;
import io.countersign.protocol.evidence.AccessPolicy;
import io.countersign.protocol.evidence.MachineRule;
import io.countersign.protocol.evidence.RingChange;
import io.countersign.protocol.evidence.internal.limits.FileLimits;
import io.countersign.protocol.internal.backup.RenewalReport;
import io.countersign.protocol.internal.node.DeviceToken;
import io.countersign.protocol.testing.TestPurposes;
import io.countersign.protocol.testing.TestRing;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/** The view of a ring's protections, and that its steps work in their order. */
class RingProtectionsIT {
  private static final String GITHUB = "https://token.actions.githubusercontent.com";
  private static final String GITLAB = "https://gitlab.com";
  private static final String LOCKED = "release-keys-locked";
  private static final List<Set<String>> USES =
      List.of(Set.of(), Set.of("cms"), Set.of("raw", "openpgp"));
  private static final List<Map.Entry<String, Map<String, String>>> JOBS =
      List.of(
          Map.entry(GITHUB, Map.of("repository_owner", "acme", "ref", "refs/heads/main")),
          Map.entry(GITHUB, Map.of("sub", "repo:acme/app:ref:refs/tags/*")),
          Map.entry(GITLAB, Map.of("project_id", "7", "ref_protected", "true")));

  private final ProtectingOperator operator = new ProtectingOperator();

  /** Each use of the key with each CI requester or none, and further traits by the case's bits. */
  static IntStream cases() {
    return IntStream.range(0, USES.size() * (JOBS.size() + 1));
  }

  @ParameterizedTest
  @MethodSource("cases")
  void followingEveryStepLeavesOnlyTheDealer(int number) throws Exception {
    operator.spread();
    Set<String> use = USES.get(number % USES.size());
    operator.used.put(TestRing.MAIN, use);
    if (number % 2 == 0) {
      operator.handOver();
    }
    if (number / USES.size() < JOBS.size()) {
      var jobs = JOBS.get(number / USES.size());
      operator.addJobs(jobs.getKey(), jobs.getValue());
    }
    if (number % 4 == 0) {
      operator.people.upgrade(operator.ring);
      operator.tokens.add(TokensAndBackups.token("device-2", DeviceToken.WORKS));
      operator.follow(Protections.schedule(List.of(TestRing.MAIN)));
    }
    assertThat(operator.view().protections())
        .filteredOn(one -> one.state() == State.LACKS)
        .hasSizeGreaterThanOrEqualTo(7)
        .allMatch(one -> !one.lacking().isEmpty() && !one.risk().isEmpty());

    operator.followAll();
    if (number % 2 != 0) {
      assertThat(inState(State.LACKS)).as("once people approve").containsExactly(LOCKED);
      operator.followAll();
    }

    assertThat(inState(State.LACKS)).isEmpty();
    assertThat(inState(State.UNKNOWN)).isEmpty();
    assertThat(inState(State.UNAVAILABLE)).containsExactly("admin-key-without-dealer");
    assertThat(inState(State.CHOICE)).isEmpty();
    assertThat(operator.view().protections()).allMatch(one -> one.steps().isEmpty());
    assertThat(operator.ring.policy().limits())
        .map(limits -> FileLimits.of(limits).orElseThrow().group().label())
        .containsAll(use);
  }

  @Test
  void aRingOnOneMachineGetsAllButAStore() throws Exception {
    operator.handOver();
    operator.followAll();

    assertThat(inState(State.LACKS)).isEmpty();
    assertThat(inState(State.UNAVAILABLE))
        .containsExactly("admin-key-without-dealer", "append-only-stores", "renewing-backups");
    assertThat(operator.row("device-tokens").state()).isEqualTo(State.HAS);
  }

  @Test
  void whatNobodyReportsIsUnknown() throws Exception {
    operator.spread().handOver();
    operator.followAll();

    operator.receiptText = RenewalReport::stored;
    assertThat(inState(State.UNKNOWN)).containsExactly("append-only-stores");
    operator.renewing.clear();
    operator.tokens.replaceAll(one -> one.device().equals("device-1") ? one.outdated() : one);
    operator.tokens.removeIf(one -> one.device().equals("device-2"));
    operator.reports.state("down", "device-1", "device-2");
    assertThat(inState(State.UNKNOWN))
        .containsExactly("append-only-stores", "renewing-backups", "device-tokens");
    assertThat(operator.row("device-tokens").unknown()).containsExactly("device-1", "device-2");
    assertThat(operator.view().lacking()).isEmpty();
  }

  @Test
  void aPlainStoreLacks() throws Exception {
    operator.spread().handOver();
    operator.followAll();
    operator.isStorePlain = true;

    assertThat(operator.view().lacking()).containsExactly("append-only-stores");
    assertThat(operator.row("append-only-stores").steps()).containsExactly(StoreFindings.RESTRICT);
  }

  @Test
  void furtherGroupsGetKeysAndRequestersBeforeTheLimit() throws Exception {
    operator.addJobs(GITLAB, Map.of("project_id", "7"));
    operator.used.put(TestRing.MAIN, Set.of("cms", "openpgp", "raw", "sshsig"));

    assertThat(operator.row("limited-keys").steps())
        .map(Step::phrase)
        .satisfiesExactly(
            one -> assertThat(one).contains("key add code --type rsa --as cms --compare always"),
            one -> assertThat(one).contains("key add raw --type rsa --as raw"),
            one -> assertThat(one).contains("key add sshsig --type ed25519 --as sshsig"),
            one -> assertThat(one).contains("rights pipeline --key main,code,raw,sshsig"),
            one ->
                assertThat(one)
                    .startsWith("if requesters and verifiers use the other keys")
                    .contains("key limits main --as openpgp --compare always"));
  }

  @Test
  void aKeyThatWasAddedIsNotAdvisedAgain() throws Exception {
    operator.handOver();
    operator.addJobs(GITLAB, Map.of("project_id", "7"));
    operator.people.upgrade(operator.ring, 6);
    operator.used.put(TestRing.MAIN, Set.of("raw", "sshsig"));
    List<String> first = operator.row("limited-keys").steps().stream().map(Step::line).toList();

    operator.follow(operator.row("limited-keys").steps().get(0));

    assertThat(operator.row("limited-keys").steps())
        .map(Step::line)
        .isEqualTo(first.subList(1, first.size()));
  }

  @Test
  void aKeyThatIssuesCertificatesGetsNoFormat() {
    TestPurposes.revise(operator.made, operator.ring, true, "document", "x509");
    operator.used.put(TestRing.MAIN, Set.of("sshsig"));

    assertThat(operator.row("limited-keys").steps())
        .map(step -> SiteCommands.Call.parse(step.command()))
        .map(call -> call.command() + " " + call.operands())
        .containsExactly("key add [sshsig]", "key purposes [main, x509]");
  }

  @Test
  void aMachineWithRulesStaysAndIsNamedBeforeItIsStopped() {
    String machine = operator.ring.agentsOf("device-1").get(0).name();
    var rule = new MachineRule(List.of(), List.of(TestRing.MAIN), List.of(), List.of(), 0);
    operator.policy(all -> all.with(new AccessPolicy.Machine(machine, List.of(rule), "")));

    Protection people = operator.row("people-approve");
    assertThat(people.lacking()).isNotEmpty().doesNotContain(machine);
    assertThat(SiteCommands.Call.parse(people.steps().get(0).command()).options())
        .containsEntry("--revoke", String.join(",", people.lacking()));
    assertThat(operator.row("limited-keys").steps().get(0).condition())
        .contains("only as GROUP", "can do without machine " + machine);
  }

  @Test
  void onlyAKeyOfPeopleWithASpareCardLacksALock() {
    staysUnlocked("machines approve");

    operator.handOver();
    assertThat(operator.row(LOCKED).state()).isEqualTo(State.LACKS);
    assertThat(operator.row(LOCKED).steps())
        .map(Step::line)
        .containsExactly("countersign key settings main --unlock request");

    operator.people.take(operator.ring, RingChange.of(operator.ring).revoke("cy"));
    staysUnlocked("no spare card");
  }

  @Test
  void aKeyUnderAGrantLacksNoLock() {
    operator.handOver();
    operator.reports.grant(TestRing.MAIN);

    staysUnlocked("under a grant");
  }

  @Test
  void aGrantThatTheComparisonHasStoppedExcusesNoLock() {
    operator.handOver();
    operator.people.upgrade(operator.ring, 6);
    operator.reports.grant(TestRing.MAIN);
    operator.limit(TestRing.MAIN, Map.of("--as", "raw", "--compare", "always"));

    assertThat(operator.row(LOCKED).state()).isEqualTo(State.LACKS);
  }

  @ParameterizedTest
  @CsvSource({"digests, CHOICE", "optional, CHOICE", "'', LACKS"})
  void onlyAComparisonThatWasChosenCountsAsUnattended(String compare, State state) {
    operator.handOver();
    operator.people.upgrade(operator.ring, 6);
    operator.limit(
        TestRing.MAIN,
        compare.isEmpty() ? Map.of("--as", "raw") : Map.of("--as", "raw", "--compare", compare));

    assertThat(inState(state)).contains("limited-keys", LOCKED);
  }

  private void staysUnlocked(String reason) {
    Protection row = operator.row(LOCKED);
    assertThat(row.state()).isEqualTo(State.CHOICE);
    assertThat(row.text()).contains(reason);
    assertThat(row.steps()).isEmpty();
  }

  @Test
  void aRestrictionKeepsTheOtherClaimsButNoBranch() throws Exception {
    operator.addJobs(
        GITHUB, Map.of("repository", "acme/*", "ref", "refs/heads/main", "environment", "release"));

    operator.follow(operator.row("restricted-ci").steps().get(0));

    assertThat(Objects.requireNonNull(operator.jobs().oidc()).claims())
        .containsOnlyKeys("aud", "environment", "ref_type", "repository", "repository_id");
  }

  @Test
  void theClaimsOfAnotherIssuerAreUnknown() throws Exception {
    assertThat(operator.row("restricted-ci").state()).isEqualTo(State.NOT_APPLICABLE);
    operator.addJobs("https://agent.buildkite.com", Map.of("organization_slug", "acme"));

    assertThat(operator.row("restricted-ci").state()).isEqualTo(State.UNKNOWN);
  }

  @Test
  void eachSiteIsToldOnceToRenewItsBackups() {
    Facts facts = new TestReports(new SiteRecords().founded()).signs(List.of()).facts();

    assertThat(new HostProtections(facts).backups().steps())
        .filteredOn(step -> SiteRecords.SITES.stream().anyMatch(step.node()::startsWith))
        .map(step -> step.node() + ": " + step.line())
        .containsExactlyInAnyOrderElementsOf(
            SiteRecords.SITES.stream()
                .map(site -> site + ": sudo countersign backup seal --follow --via COMMAND")
                .toList());
  }

  private List<String> inState(State state) {
    return operator.view().protections().stream()
        .filter(one -> one.state() == state)
        .map(Protection::name)
        .toList();
  }
}
