package io.countersign.agent;

import static io.countersign.agent.Asking.AGENT;
import static io.countersign.agent.Asking.NOW;
import static io.countersign.agent.Asking.RING;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.countersign.agent.internal.Builds;
import io.countersign.protocol.ceremony.internal.TrialRules;
import io.countersign.protocol.evidence.AccessPolicy;
import io.countersign.protocol.evidence.MachineRule;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingChange;
import io.countersign.protocol.evidence.Seen;
import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.evidence.internal.request.Batch;
import io.countersign.protocol.evidence.internal.request.Mandate;
import io.countersign.protocol.evidence.internal.request.OwnRequests;
import io.countersign.protocol.log.LogEntry;
import io.countersign.protocol.log.LogRecord;
import io.countersign.protocol.testing.TestKeySignatures;
import io.countersign.protocol.testing.TestLimits;
import io.countersign.protocol.testing.TestMandates;
import io.countersign.protocol.testing.TestPeople;
import io.countersign.protocol.testing.TestRing;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.SignatureAlgorithm;
import io.countersign.protocol.wire.AgentProtocol.AskApproval;
import io.countersign.protocol.wire.AgentProtocol.Declined;
import java.util.List;
import java.util.Map;
import java.util.function.IntFunction;
import org.junit.jupiter.api.Test;

class MachineMandatesTest {
  private static final TestMandates MAKE = new TestMandates(RING, NOW);

  private final Ring ring = RING.freshRing();
  private ApprovalPolicy policy = AgentPolicy.AUTO;
  private Builds builds = Builds.NONE;
  private AgentMemory memory = AgentMemory.of(Map.of());

  private static MachineRule rule(String names, int perHour, String... purposes) {
    return new MachineRule(List.of(), List.of(), List.of(purposes), List.of(names), perHour);
  }

  private void rules(MachineRule... rules) {
    AccessPolicy.Machine machine = new AccessPolicy.Machine(AGENT, List.of(rules), "");
    new TestPeople(RING).take(ring, RingChange.of(ring).policy(access -> access.with(machine)));
  }

  private List<Effect> ask(Mandate mandate) {
    return ask(mandate.parent(), mandate.content());
  }

  private List<Effect> ask(SignedRequest request, Octets content) {
    AgentCore core =
        new AgentCore(ring, ring.agent(AGENT).orElseThrow(), policy, AgentLimits.DEFAULT, builds);
    AskApproval ask = Asking.ask(request, content.toByteArray());
    Step step = core.step(memory, new Input.Asked(TestRing.COORDINATOR, ask, List.of(), NOW));
    memory = step.memory();
    return step.effects();
  }

  private Effect.SignWithCard approves(Mandate mandate) {
    List<Effect> effects = ask(mandate);
    assertThat(effects).singleElement().isInstanceOf(Effect.SignWithCard.class);
    return (Effect.SignWithCard) effects.get(0);
  }

  private void declines(Mandate mandate, boolean lasting, String why) {
    Declined declined = (Declined) ((Effect.Send) ask(mandate).get(1)).message();
    assertThat(declined.refusal().detail()).contains(why);
    assertThat(declined.lasting()).isEqualTo(lasting);
  }

  @Test
  void withoutRulesOrPeopleItApprovesBoth() {
    approves(MAKE.batch("a", "b"));
    approves(MAKE.grant(3));
  }

  @Test
  void itStatesThatItSawNothingOnceTheRingReadsSuchStatements() {
    assertThat(approves(MAKE.batch("a")).seen()).isEmpty();
    new TestPeople(RING).upgrade(ring, 6);

    assertThat(approves(MAKE.batch("b")).seen()).contains(Seen.NOTHING);
  }

  @Test
  void everyEntryNeedsARule() {
    rules(rule("*.jar", 0), rule("*.pom", 0));
    approves(MAKE.batch("a.jar", "a.pom"));
    declines(MAKE.batch("a.jar", "a.exe"), true, "the entry a.exe: rule 1 excludes");
  }

  private static Mandate enclosing(String name, int type) {
    return enclosing(name, TestKeySignatures.ofType(type));
  }

  private static Mandate enclosing(String name, Octets bytes) {
    return MAKE.of(
        Batch.PURPOSE,
        Batch.of(
            List.of(
                new Batch.Entry(
                    name,
                    "document",
                    TestMandates.entry(name).alg(),
                    bytes.length(),
                    bytes.sha256().hex(),
                    bytes,
                    null))));
  }

  @Test
  void aSignatureOverAnOpenPgpKeyIsDeclinedInEveryVersion() {
    rules(rule("*", 0));
    for (Octets bytes : TestKeySignatures.inOtherVersions(0x1f)) {
      declines(enclosing("a.jar", bytes), true, "a signature over an OpenPGP key");
    }
    TestKeySignatures.inOtherVersions(0).forEach(bytes -> approves(enclosing("keys.gpg", bytes)));
  }

  @Test
  void aSignatureOverAnOpenPgpKeyNeedsARuleThatNamesIt() {
    String first = "OpenPGP key certification of main";
    rules(rule("*", 0));
    for (Mandate one :
        List.of(
            MAKE.batch(TestKeySignatures.NAME), enclosing("a.jar", 0x13), enclosing(first, 0x28))) {
      declines(one, true, "a signature over an OpenPGP key");
    }
    Octets alone = TestKeySignatures.ofType(0x18);
    assertThat(ask(MAKE.parent(TestRing.MAIN, "document", alone), alone).toString())
        .contains("a signature over an OpenPGP key");
    declines(enclosing(first, 0x13), true, "a signature over an OpenPGP key");
    declines(MAKE.batch(first), true, "a signature over an OpenPGP key");
    approves(enclosing("keyring.gpg", 0x00));

    rules(
        new MachineRule(
            List.of(),
            List.of(),
            List.of(),
            List.of("*", "OpenPGP key signature: set the expiry"),
            0));
    declines(enclosing(TestKeySignatures.NAME, 0x18), true, "a signature over an OpenPGP key");
    rules(rule("*", 0), rule("OpenPGP key signature: *", 1));
    approves(enclosing(TestKeySignatures.NAME, 0x18));
    declines(enclosing(TestKeySignatures.NAME, 0x19), false, "rule 2 allows 1 per hour");
    rules(TrialRules.EVERYTHING.toArray(MachineRule[]::new));
    approves(enclosing(TestKeySignatures.NAME, 0x28));
  }

  @Test
  void everyEntryCountsPerHourAndIsLogged() {
    rules(rule("*.jar", 3), rule("*.pom", 1));
    declines(
        MAKE.batch("a.pom", "b.pom"), true, "rule 2 allows 1 per hour, and this request covers 2");
    Effect.SignWithCard sign = approves(MAKE.batch("a.jar", "b.jar", "a.pom"));
    declines(MAKE.batch("c.jar", "d.jar"), false, "rule 1 allows 3 per hour; the next");
    approves(MAKE.batch("c.jar"));

    HourlyCount.Use counted = memory.counted().uses().get(sign.request());
    LogEntry entry = ApprovalEntry.of(sign.approval(), "a.b.c", counted);
    assertThat(counted.documents().values()).containsExactlyInAnyOrder(2, 1);
    assertThat(ApprovalEntry.read(LogRecord.of(NOW, entry)).orElseThrow().use()).contains(counted);
  }

  @Test
  void aGrantNeedsARuleThatNamesItAndCountsInFull() {
    rules(rule("*", 0));
    declines(MAKE.grant(1), true, "rule 1 excludes purpose grant");
    rules(rule("*", 0, "grant", "jws"));
    declines(MAKE.grant(1), true, "no rule allows a grant for purpose document");
    rules(rule("*.jar", 0, "grant"), rule("*.exe", 5, "grant", "document"));
    approves(MAKE.grant(4));
    declines(MAKE.grant(2), false, "rule 2 allows 5 per hour");
  }

  @Test
  void aCustomPolicyApprovesNeitherUnlessItSaysThatItKnowsThem() {
    policy = request -> new ApprovalPolicy.Approve();
    declines(MAKE.batch("a"), true, "single documents only");
    declines(MAKE.grant(1), true, "single documents only");
  }

  @Test
  void aRebuilderWaitsForEveryFileUnderAllItsRulesAndApprovesNoGrant() {
    new TestPeople(RING).upgrade(ring, 6);
    rules(
        rule("*.txt", 2),
        rule("*", 0, "grant"),
        new MachineRule(List.of(), List.of(), List.of(), List.of("*.rpm"), 0, true));
    Mandate batch = MAKE.batch("a.txt", "b.txt");
    for (Builds.State waiting : List.of(Builds.State.MISSING, Builds.State.COMPARING)) {
      builds = question -> new Builds.Finding(waiting, "");
      assertThat(((Declined) ((Effect.Send) ask(batch).get(0)).message()).lasting()).isFalse();
    }
    builds =
        question -> new Builds.Finding(Builds.State.DIFFERS, question.files().size() + " files");
    declines(batch, false, "2 files");
    assertThat(memory.counted().uses()).isEmpty();

    builds = question -> new Builds.Finding(Builds.State.MATCHES, "");
    Effect.SignWithCard sign = approves(batch);
    assertThat(sign.comment()).isEqualTo("matches the build at agents-1");
    assertThat(sign.seen()).contains(Seen.MATCHED);
    declines(MAKE.grant(1), true, "and so no grant");
    declines(MAKE.batch(TestKeySignatures.NAME + ".rpm"), true, "OpenPGP key, which no build");
    declines(MAKE.batch(OwnRequests.CSR_NAME + "a.rpm"), true, "a CSR, which no build");
  }

  @Test
  void aRebuilderConfirmsNoRawFileThatMayBeAHashForEd25519() {
    MachineRule rebuilt = new MachineRule(List.of(), List.of(), List.of(), List.of("*"), 0, true);
    RuleCharges charges = new RuleCharges(ring, AGENT, List.of(rebuilt));
    String alg = SignatureAlgorithm.ED25519.label();
    IntFunction<Mandate> ofSize =
        size ->
            MAKE.batch(
                new Batch.Entry("a", "document", alg, size, "ab".repeat(64), Octets.EMPTY, null));

    assertThatThrownBy(() -> charges.of(ofSize.apply(32))).hasMessageContaining("length of a hash");
    assertThat(charges.of(ofSize.apply(33))).containsEntry(rebuilt, 1);
  }

  @Test
  void noRuleLetsASignatureOverAKeyOrACsrPassWithFiles() {
    rules(TrialRules.EVERYTHING.toArray(MachineRule[]::new));
    Batch.Entry file = TestMandates.entry("a.jar");
    for (Batch.Entry rider :
        List.of(
            TestMandates.entry(TestKeySignatures.NAME),
            TestMandates.entry("OpenPGP key certification of main"),
            TestMandates.enclosing("b.jar", TestKeySignatures.ofType(0x1f)),
            TestMandates.entry(OwnRequests.CSR_NAME + "CN=a"))) {
      declines(MAKE.batch(file, rider), true, "cannot share a batch with files");
      declines(MAKE.inRelease(rider), true, "cannot be part of a release");
      approves(MAKE.batch(rider));
    }
    approves(MAKE.inRelease(file));
  }

  @Test
  void aMachineThatComparesNothingDeclinesForAKeyThatDemandsIt() {
    TestLimits.limit(new TestPeople(RING), ring, "format=raw compare=always");
    declines(MAKE.batch("a", "b"), true, "compared 'a' with their own copy");
    declines(MAKE.grant(3), true, "takes no grant");
  }
}
