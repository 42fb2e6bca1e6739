package io.countersign.assessment.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.countersign.admin.internal.backup.BackupPlan;
import io.countersign.assessment.internal.SiteCommands.Call;
import io.countersign.assessment.internal.facts.TokensAndBackups;
import io.countersign.assessment.internal.findings.StoreFindings;
import io.countersign.assessment.internal.protections.Protection;
import io.countersign.assessment.internal.protections.Protections;
import io.countersign.protocol.evidence.AccessPolicy;
import io.countersign.protocol.evidence.Custody;
import io.countersign.protocol.evidence.OidcIdentity;
import io.countersign.protocol.evidence.Purposes;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingChange;
import io.countersign.protocol.evidence.RingRecord.PartyEntry;
import io.countersign.protocol.evidence.internal.custody.RenewingBackups;
import io.countersign.protocol.evidence.internal.form.Versions;
import io.countersign.protocol.evidence.internal.limits.Bound;
import io.countersign.protocol.evidence.internal.oidc.JobCredential;
import io.countersign.protocol.internal.backup.CopyEntries;
import io.countersign.protocol.internal.backup.CopyReceipt;
import io.countersign.protocol.internal.backup.CopyReceipts;
import io.countersign.protocol.internal.backup.CopyState;
import io.countersign.protocol.internal.backup.RenewalReport;
import io.countersign.protocol.internal.node.DeviceToken;
import io.countersign.protocol.testing.FurtherKey;
import io.countersign.protocol.testing.MockIssuer;
import io.countersign.protocol.testing.TestPeople;
import io.countersign.protocol.testing.TestRing;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/**
 * Takes the steps of {@link Protections} on a ring of machines. The real command line parses each
 * command, and the real rules for records must accept its change.
 */
public final class ProtectingOperator {
  private static final List<String> PEOPLE = List.of("ada", "bo", "cy");

  public final TestRing made = TestRing.shared(2, 3);
  public final TestPeople people = new TestPeople(made);
  public final Ring ring = made.freshRing();
  public final TestReports reports = new TestReports(ring).signs(List.of());
  public final Map<String, Set<String>> used = new HashMap<>();

  /** The hosts that renew their backups. */
  public final Set<String> renewing = new HashSet<>();

  public final List<DeviceToken> tokens = new ArrayList<>();
  public boolean isStorePlain = true;

  /** Turns a host's report into the text of its receipt. */
  public Function<RenewalReport, String> receiptText = RenewalReport::text;

  /** Moves the coordinator to another host, so that the ring is no longer on one machine. */
  public ProtectingOperator spread() {
    PartyEntry was =
        ring.record().parties().stream()
            .filter(party -> party.name().equals(TestRing.COORDINATOR))
            .findFirst()
            .orElseThrow();
    take(
        RingChange.of(ring)
            .put(
                new PartyEntry(
                    was.name(),
                    was.role(),
                    "hub.example:7103",
                    was.identity(),
                    was.agreement(),
                    was.tls(),
                    "",
                    false)));
    return this;
  }

  public void handOver() {
    take(people.handOver(ring, PEOPLE.toArray(String[]::new)));
  }

  public void addJobs(String issuer, Map<String, String> claims) throws GeneralSecurityException {
    new MockIssuer().register(made, ring);
    setJobs(issuer, claims);
  }

  public AccessPolicy.Requester jobs() {
    return ring.policy().requester(MockIssuer.REQUESTER).orElseThrow();
  }

  private void setJobs(String issuer, Map<String, String> claims) {
    AccessPolicy.Requester old = jobs();
    var identity = new OidcIdentity(issuer, Objects.requireNonNull(old.oidc()).keys(), claims);
    policy(all -> all.with(new AccessPolicy.Requester(old.name(), "", old.keys(), identity)));
  }

  public Protections view() {
    return Protections.of(reports.tokens(List.copyOf(tokens)).facts().with(receipts()), used);
  }

  public Protection row(String name) {
    return view().protections().stream()
        .filter(one -> one.name().equals(name))
        .findFirst()
        .orElseThrow();
  }

  /** Takes all steps of one view, without looking again. */
  public void followAll() throws IOException {
    for (Protection protection : view().protections()) {
      for (Step step : protection.steps()) {
        follow(step);
      }
    }
  }

  public void follow(Step step) throws IOException {
    if (step.command().isEmpty()) {
      isStorePlain &= !step.equals(StoreFindings.RESTRICT);
      return;
    }
    List<String> words =
        step.command().stream().map(word -> word.equals("GROUP") ? "raw" : word).toList();
    Call call = Call.parse(words);
    Map<String, String> options = call.options();
    String first = call.operands().stream().findFirst().orElse("");
    switch (call.command()) {
      case "ring upgrade" -> people.upgrade(ring, Versions.RECORDS);
      case "member add" -> handOver();
      case "member revoke" -> take(RingChange.of(ring).revoke(first));
      case "member add-requester" -> restrictJobs(call);
      case "member rights" -> entitle(first, List.of(options.getOrDefault("--key", "").split(",")));
      case "key add" -> {
        take(
            FurtherKey.of(ring, first, Purposes.DOCUMENT)
                .addedTo(made, ring, PEOPLE, made.identity(TestRing.REQUESTER)));
        limit(first, options);
        custody(all -> all.withUnlock(first, Custody.Storage.REQUEST));
      }
      case "key limits" -> limit(first, options);
      case "key settings" ->
          custody(all -> all.withUnlock(first, options.getOrDefault("--unlock", "")));
      case "key refresh" -> schedule(call);
      case "backup" -> backUp(call);
      case "backup seal" -> renewing.add(host(step.node()));
      case "node protect" -> protect(first);
      case "node kill" -> reports.state("down", first);
      case "node start" -> reports.state("up", first);
      default -> throw new AssertionError("no such step is expected: " + step.line());
    }
  }

  private void restrictJobs(Call call) {
    Map<String, String> claims = new TreeMap<>();
    for (String claim : call.options().getOrDefault("--oidc-claim", "").split(",", -1)) {
      claims.put(claim.split("=", 2)[0], claim.split("=", 2)[1]);
    }
    if (call.has("--oidc-bind-key")) {
      claims.putAll(Map.ofEntries(JobCredential.keyBinding(ring.genesis())));
    }
    setJobs(call.options().getOrDefault("--oidc-issuer", ""), claims);
  }

  private void entitle(String requester, List<String> keys) {
    AccessPolicy.Requester old = ring.policy().requester(requester).orElseThrow();
    List<String> sorted = keys.stream().sorted().toList();
    policy(
        all -> all.with(new AccessPolicy.Requester(requester, old.person(), sorted, old.oidc())));
  }

  public void limit(String key, Map<String, String> options) {
    Map<String, Integer> bounds = new HashMap<>(ring.policy().limits(key).bounds());
    Map.of("--as", Bound.FORMAT, "--compare", Bound.COMPARE)
        .forEach((option, bound) ->
            Optional.ofNullable(options.get(option))
                .ifPresent(value -> bounds.put(bound.label(), bound.parse(value))));
    policy(all -> all.with(new AccessPolicy.Limits(key, List.of(), List.of(), bounds)));
  }

  private void schedule(Call call) {
    long every = Duration.parse("P" + call.options().get("--every")).toSeconds();
    (call.has("--all") ? ring.keys().stream().map(Ring.KeySet::name).toList() : call.operands())
        .forEach(key -> custody(all -> all.with(new Custody.Storage(key, all.unlock(key), every))));
  }

  private void backUp(Call call) throws IOException {
    List<Custody.Copy> copies =
        new BackupPlan(
                call.operands(),
                PEOPLE,
                Optional.of(Integer.parseInt(call.options().getOrDefault("--need", ""))),
                Optional.empty(),
                /* hot= */ false,
                call.has("--renew"))
            .copies(ring, BackupPlan.WordsCheck.NONE);
    RingChange change = RingChange.of(ring);
    copies.forEach(copy -> change.custody(all -> all.with(copy)));
    take(change);
  }

  /** As the real command, refuses a device without a current backup. */
  private void protect(String device) {
    CopyReceipts known = receipts();
    assertThat(ring.policy().custody().copiesOf(device))
        .as("a current backup of " + device)
        .map(copy -> CopyState.of(ring, copy))
        .anyMatch(copy -> (copy.renews() ? known.judge(ring, copy) : copy).restorable());
    tokens.add(TokensAndBackups.token(device, DeviceToken.WORKS));
  }

  private CopyReceipts receipts() {
    List<String> texts = new ArrayList<>();
    for (Custody.Copy copy : ring.policy().custody().copies()) {
      if (RenewingBackups.renews(copy) && renewing.contains(host(copy.party()))) {
        String tag = CopyEntries.contentTag(ring, copy);
        var report =
            new RenewalReport(
                tag,
                isStorePlain ? Set.of(RenewalReport.Condition.PLAIN_STORE) : Set.of(),
                "ab".repeat(32) + tag);
        texts.add(
            CopyReceipt.sign(
                ring,
                copy.id(),
                receiptText.apply(report),
                copy.party(),
                made.identity(copy.party()),
                Instant.EPOCH));
      }
    }
    return CopyReceipts.NONE.with(ring, texts);
  }

  private String host(String node) {
    String address = ring.party(node).orElseThrow().address();
    return address.isEmpty() ? node : address.substring(0, address.lastIndexOf(':'));
  }

  public void policy(UnaryOperator<AccessPolicy> change) {
    take(RingChange.of(ring).policy(change));
  }

  private void custody(UnaryOperator<Custody> change) {
    take(RingChange.of(ring).custody(change));
  }

  private void take(RingChange change) {
    people.take(ring, change);
  }
}
