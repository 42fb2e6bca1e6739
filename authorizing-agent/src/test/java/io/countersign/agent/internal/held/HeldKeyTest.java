package io.countersign.agent.internal.held;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.management.HotSpotDiagnosticMXBean;
import io.countersign.agent.ApproverCard;
import io.countersign.agent.Card;
import io.countersign.agent.CardException;
import io.countersign.agent.internal.PinHash;
import io.countersign.protocol.engine.AgreementKey;
import io.countersign.protocol.engine.DerivedKey;
import io.countersign.protocol.engine.KeyWrap;
import io.countersign.protocol.evidence.AccessPolicy;
import io.countersign.protocol.evidence.AgentCall;
import io.countersign.protocol.evidence.AgentKind;
import io.countersign.protocol.evidence.Approval;
import io.countersign.protocol.evidence.Delegations;
import io.countersign.protocol.evidence.Enrolment;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.evidence.Jws;
import io.countersign.protocol.evidence.RecordKeys;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingChange;
import io.countersign.protocol.evidence.RingRecord;
import io.countersign.protocol.evidence.Role;
import io.countersign.protocol.evidence.Seen;
import io.countersign.protocol.evidence.SignedApproval;
import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.evidence.internal.delegation.DelegationCertificate;
import io.countersign.protocol.evidence.internal.delegation.Via;
import io.countersign.protocol.evidence.internal.quorum.ApprovalV2;
import io.countersign.protocol.internal.rehearsal.CardProof;
import io.countersign.protocol.log.LogHead;
import io.countersign.protocol.log.Restoration;
import io.countersign.protocol.log.Rollback;
import io.countersign.protocol.testing.TestDelegation;
import io.countersign.protocol.testing.TestPeople;
import io.countersign.protocol.testing.TestRing;
import io.countersign.protocol.thresholdrsa.Enc;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.SignatureAlgorithm;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.management.ManagementFactory;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests P1 to P7 and the faults, with the real card against the real service. */
class HeldKeyTest {
  private static final TestRing MADE = TestRing.shared(2, 3, 3, 2);
  private static final PinHash CHEAP = new PinHash(64, 1, 1, Octets.of(new byte[16]));
  private static final String PIN = "135790";

  /** The first card and its file at the node, reused because generating keys is slow. */
  private static Map.@Nullable Entry<SmallCard, StoredKey> created;

  private final Ring ring = MADE.freshRing();
  private final TestPeople people = new TestPeople(MADE);
  private final List<byte[]> sent = new CopyOnWriteArrayList<>();
  private final AtomicReference<SmallCard> stored = new AtomicReference<>();
  private final Map<String, HoldingNode> nodes = new HashMap<>();
  private UnaryOperator<byte[]> onAnswer = UnaryOperator.identity();
  private HoldingNode node;
  private HoldingNode second;
  @TempDir Path folder;

  @BeforeEach
  void createCard() throws IOException {
    node = start(0);
    second = start(1);
    if (created == null) {
      stored.set(create("ada", node.folder.invite("ada", Instant.now().plusSeconds(600))));
      created = Map.entry(stored.get(), file());
    } else {
      stored.set(created.getKey());
      node.service().audit(new KeyState(KeyState.CREATED, "ada", serial(), 1, 0, "").entry());
      node.folder.write(created.getValue());
    }
  }

  @AfterEach
  void stop() throws IOException {
    node.close();
    second.close();
  }

  @Test
  void signsAndAgreesUnderAFreshRandomNumberEachTime() throws Exception {
    Set<Octets> wrappings = new HashSet<>(Set.of(file().wrapped(), file().random()));
    HeldCard card = open(PIN);
    byte[] message = call("ada", 1);
    assertThat(RecordKeys.verifyRs256(card.publicKey(), message, card.sign(message))).isTrue();
    wrappings.addAll(Set.of(file().wrapped(), file().random()));

    ApproverCard.Agreement agreement = card.agreement().orElseThrow();
    try (ClearKey peer = ClearKey.generate("peer", 2048)) {
      ApproverCard.Agreement other = peer.agreement().orElseThrow();
      assertThat(agreement.sharedSecret(other.publicKey()))
          .isEqualTo(other.sharedSecret(agreement.publicKey()));
    }
    wrappings.addAll(Set.of(file().wrapped(), file().random()));
    assertThat(wrappings).hasSize(6);
  }

  @Test
  void anInvitationServesOnceForOneNameAndExpires() {
    String code = node.folder.invite("bo", Instant.now().plusSeconds(600));
    String old = node.folder.invite("bo", Instant.now().minusSeconds(5));
    assertThatThrownBy(() -> create("cy", code)).hasMessageContaining("invitation");
    assertThatThrownBy(() -> create("bo", old)).hasMessageContaining("invitation");
    assertThat(create("bo", code).name()).isEqualTo("bo");
    assertThatThrownBy(() -> create("bo", code)).hasMessageContaining("invitation");
  }

  @Test
  void signsOnlyItsOwnersStatements() {
    enrol();
    HeldCard card = open(PIN);
    TestDelegation delegation = new TestDelegation(people, ring);
    Instant until = Instant.now().plusSeconds(600);
    String substitution = delegation.substitution("ada", 1, until, "bo");
    card.sign(again(delegation.plain("ada", "bo", until)));
    card.sign(approval("ada", Via.NONE));
    card.sign(approval("ada", Via.NONE, "fine"));
    card.sign(approval("bo", new Via(delegation.plain("bo", "ada", until), List.of())));
    long before = status().counter();
    for (byte[] refused :
        List.of(
            new byte[] {1, 2, 3},
            call("bo", 1),
            input(AgentCall.TYPE, Json.write(Map.of("agent", "ada"))),
            input(SigningRequest.TYPE, Json.write(Map.of())),
            again(substitution),
            approval("bo", Via.NONE),
            approval("bo", Via.NONE, "fine"),
            approval("ada", new Via(substitution, List.of())),
            approval("ada", new Via("", List.of("statement"))))) {
      assertThatThrownBy(() -> card.sign(refused)).isInstanceOf(CardException.class);
    }
    assertThat(status().counter()).isEqualTo(before);
  }

  @Test
  void statesWhatItsOwnerSawInPersonAndAsAPlainDelegate() {
    enrol();
    people.upgrade(ring, 6);
    HeldCard card = open(PIN);
    Instant now = Instant.now();
    SignedRequest request =
        MADE.request(new byte[1], SignatureAlgorithm.RSASSA_PKCS1_V1_5_SHA256, "any", now);
    Ring.Party device = ring.party("device-1").orElseThrow();
    Via delegated =
        new Via(
            new TestDelegation(people, ring).plain("bo", "ada", now.plusSeconds(600)), List.of());

    Map.of("ada", Via.NONE, "bo", delegated)
        .forEach((agent, via) -> {
          Approval approval =
              new Approval(
                  1,
                  request.id().hex(),
                  device.name(),
                  device.serial(),
                  request.request().digest(),
                  "main",
                  "document",
                  agent,
                  now.getEpochSecond(),
                  now.getEpochSecond() + 60);
          String signed =
              ApprovalV2.of(approval, AgentKind.PERSON, "", via)
                  .withSeen(Seen.MATCHED)
                  .sign(serial(), card::sign)
                  .jws()
                  .text();
          assertThat(SignedApproval.verified(signed, request, ring, device, now).seen())
              .contains(Seen.MATCHED);
        });
  }

  @Test
  void provesBothKeysInARehearsal() {
    enrol();
    HeldCard card = open(PIN);
    CardProof proof = new CardProof(ring, "ada", Octets.of(new byte[32]));
    ApproverCard.Agreement ecdh = card.agreement().orElseThrow();
    AgreementKey key =
        AgreementKey.onCard(
            ecdh.publicKey().getEncoded(),
            peer -> ecdh.sharedSecret(ClearKey.ecKey(Octets.of(peer))));
    assertThat(
            proof.isProvedBy(
                CardProof.answer(ring, proof.question(), card::sign, Optional.of(key))))
        .isTrue();
  }

  @Test
  void aReplayGetsOnlyTheSameAnswerAndNoOtherMessage() {
    HeldCard card = open(PIN);
    List<byte[]> answers = new ArrayList<>();
    onAnswer =
        answer -> {
          answers.add(answer);
          return answer;
        };
    card.sign(call("ada", 1));
    byte[] used = last(sent);
    long counter = status().counter();
    assertThat(node.service().call(used)).isEqualTo(answers.get(1));

    HeldCall old = Json.read("call", used, HeldCall.class);
    HeldCall other =
        HeldCall.plain(HeldCall.SIGN, old.serial(), call("ada", 2))
            .at(old.challenge(), old.seen(), old.change())
            .with(old.key(), old.former());
    assertThat(code(Json.write(other))).isEqualTo(HeldAnswer.REFUSED);
    assertThat(code(Json.write(old.at(status().challenge(), old.seen(), old.change()))))
        .isEqualTo(HeldAnswer.REFUSED);
    assertThat(status().counter()).isEqualTo(counter);

    IntStream.range(0, 8).forEach(i -> card.verifyPin());
    assertThat(code(used)).isEqualTo(HeldAnswer.STALE);
  }

  @Test
  void aCrashBeforeTheAnswerLosesNothing() throws IOException {
    HeldCard card = open(PIN);
    card.verifyPin();
    long counter = status().counter();
    loseNextAnswer(Map.of());
    card.sign(call("ada", 1));
    assertThat(status().counter()).as("the stored answer was repeated").isEqualTo(counter + 1);

    card.verifyPin();
    loseNextAnswer(node.files(HeldFolder.NAME));
    card.sign(call("ada", 2));
    assertThat(status().counter()).as("logged, not stored, signed again").isEqualTo(counter + 4);
  }

  @Test
  void sessionsOfOneCardRunAtOnce() {
    List<CompletableFuture<Void>> sessions =
        Stream.generate(() -> open(PIN))
            .limit(4)
            .map(card ->
                CompletableFuture.runAsync(
                    () -> IntStream.range(0, 3).forEach(i -> card.verifyPin()),
                    task -> new Thread(task).start()))
            .toList();
    sessions.forEach(CompletableFuture::join);
    assertThat(status().counter()).isEqualTo(13);
    assertThat(status().triesLeft()).isEqualTo(5);
  }

  @Test
  void thePinChangesOfflineAndAMistypedOldPinRuinsNothing() {
    int calls = sent.size();
    SmallCard before = stored.get();
    changePin(PIN, "second");
    assertThat(sent).hasSize(calls);
    assertThat(stored.get().former()).isNotEqualTo(before.masked());
    assertThat(stored.get().chain()).isNotEqualTo(before.chain());
    open("second").verifyPin();
    assertThat(stored.get().awaitsConfirmation()).isFalse();
    assertWrong(PIN);

    changePin("mistyped", "third");
    changePin("third", "fourth");
    assertThatThrownBy(open("fourth")::verifyPin).hasMessageContaining("old PIN still applies");
    open("second").sign(call("ada", 1));
    assertThat(stored.get().awaitsConfirmation()).isFalse();
    open("second").verifyPin();
  }

  @Test
  void fiveWrongPinsLockAcrossRestartsUntilAQuorumUnlocks() throws IOException {
    enrol();
    Map<Path, byte[]> untried = node.files(HeldFolder.NAME);
    for (int left = 4; left >= 0; left--) {
      assertWrong("000000");
      node.restart(untried);
      assertThat(status().triesLeft()).isEqualTo(left);
    }
    assertThatThrownBy(open(PIN)::verifyPin).hasMessageContaining("locked: 5 wrong PINs");
    assertThat(node.service().isUsable(serial())).isFalse();

    List<String> consents = List.of(consent("bo"), consent("cy"));
    assertThatThrownBy(() -> unlock(List.of(consent("bo"), consent("bo"))))
        .hasMessageContaining("has 1 of 2");
    unlock(consents);
    open(PIN).verifyPin();

    IntStream.range(0, 5).forEach(i -> assertWrong("000000"));
    assertThatThrownBy(() -> unlock(consents)).hasMessageContaining("another lock");
  }

  @Test
  void oneTypingErrorCostsOneTryAndAStrangerNone() throws IOException {
    HeldCard mistyped = open("000000");
    assertThatThrownBy(mistyped::verifyPin).hasMessageContaining("4 tries left");
    assertThat(code(last(sent))).isEqualTo(HeldAnswer.WRONG_PIN);
    assertThatThrownBy(mistyped::verifyPin).hasMessageContaining("4 tries left");

    SmallCard forged = stored.get().with(new SmallCard.Copy(node.name, Derivations.random(), 99));
    HeldCard stranger = HeldCard.open(forged, PIN.toCharArray(), this::post, change -> {});
    assertThatThrownBy(stranger::verifyPin).hasMessageContaining("did not make this call");
    for (String junk :
        List.of("", "{}", "null", "[", "x".repeat(HeldKeyService.MAX_CALL_BYTES + 1))) {
      assertThat(code(junk.getBytes(StandardCharsets.UTF_8))).isEqualTo(HeldAnswer.REFUSED);
    }
    assertThat(status().triesLeft()).isEqualTo(4);
    open(PIN).verifyPin();
    assertThat(status().triesLeft()).isEqualTo(5);
  }

  @Test
  void aRolledBackDiskRevivesNoCallAndTheCardsCounterLocksIt() throws IOException {
    Map<Path, byte[]> disk = node.files("");
    open(PIN).sign(call("ada", 1));
    byte[] used = last(sent);
    assertWrong("000000");
    node.restart(disk);
    assertThat(code(used)).isEqualTo(HeldAnswer.STALE);
    assertThatThrownBy(open(PIN)::verifyPin)
        .hasMessageContaining("locked: the node's disk was rolled back");
  }

  @Test
  void aFalseCounterOnlyLocksTheKey() {
    enrol();
    claim(1L << 50);
    long locked = status().counter();
    List<String> consents = List.of(consent("bo"), consent("cy"));
    claim(locked + 1);
    claim(1L << 50);
    assertThat(status().counter()).isEqualTo(locked);
    unlock(consents);
    open(PIN).verifyPin();
    open(PIN).verifyPin();
  }

  @Test
  void oneUnlockEndsARollback() throws IOException {
    enrol();
    for (boolean restored : List.of(false, true)) {
      Map<Path, byte[]> disk = node.files("");
      IntStream.range(0, 4).forEach(i -> open(PIN).verifyPin());
      node.restart(disk);
      if (restored) {
        node.log().commit(List.of(new Restoration("id", "copy", "operator").entry()));
      }
      assertThatThrownBy(open(PIN)::verifyPin).hasMessageContaining("rolled back");
      unlock(List.of(consent("bo"), consent("cy")));
      open(PIN).verifyPin();
    }
  }

  /** Calls with the card file, a wrong PIN and a false counter. */
  private void claim(long seen) {
    Octets authKey = stored.get().copies().get(0).authKey();
    SmallCard stolen = stored.get().with(new SmallCard.Copy(node.name, authKey, seen));
    HeldCard thief = HeldCard.open(stolen, "000000".toCharArray(), this::post, change -> {});
    assertThatThrownBy(thief::verifyPin).hasMessageContaining("locked");
  }

  @Test
  void aFalseCopyIsRefusedWithoutTheServicesLock() throws Exception {
    enrol();
    Octets key = file().agreementKey();
    byte[] zeros = new byte[32];
    Setup setup = Setup.seal(key, zeros, Octets.of(zeros), Octets.of(zeros), 0);
    Setup.Import copy =
        new Setup.Import("ada", new Setup.Parcel(key, Octets.of(new byte[64])), setup);
    byte[] call = Json.write(HeldCall.plain(HeldCall.IMPORT, serial(), Json.write(copy)));
    assertThat(detailWhileBusy(call)).contains("a copy that is in use");
    node.folder.erase(serial());
    assertThat(detailWhileBusy(call)).contains("for another node or card");
  }

  private String detailWhileBusy(byte[] call) throws Exception {
    HeldKeyService service = node.service();
    synchronized (service) {
      byte[] answer =
          CompletableFuture.supplyAsync(() -> service.call(call)).get(20, TimeUnit.SECONDS);
      return Json.read("answer", answer, HeldAnswer.class).detail();
    }
  }

  @Test
  void aRollbackThatTheLogFindsStopsTheServiceAndARestoreLocks() throws IOException {
    node.log().commit(List.of(new Restoration("id", "copy", "operator").entry()));
    assertThat(status().code()).isEqualTo(HeldAnswer.LOCKED);
    node.log().halt(new Rollback(new LogHead(99, "00".repeat(32)), "00", "coordinator-1", 3));
    assertThat(status().code()).isEqualTo(HeldAnswer.HALTED);
  }

  @Test
  void theOperatorDestroysWithoutTheCardAndAnOldFileDoesNotUndoIt() throws IOException {
    Map<Path, byte[]> before = node.files(HeldFolder.NAME);
    Path link = Files.createLink(folder.resolve("blocks"), List.copyOf(before.keySet()).get(0));
    assertThat(node.folder.destroy("ada")).containsExactly(serial());
    assertThat(Files.readAllBytes(link)).isNotEmpty().containsOnly(0);
    assertThatThrownBy(open(PIN)::verifyPin).hasMessageContaining("destroyed");
    node.restart(before);
    assertThatThrownBy(open(PIN)::verifyPin).hasMessageContaining("destroyed");
    assertThat(node.files(HeldFolder.NAME)).isEmpty();
  }

  @Test
  void aSecondNodeHoldsItsOwnCopyAndARecordEndsBoth() throws IOException {
    enrol();
    assertThatThrownBy(() -> open(PIN).copyTo(second.name)).hasMessageContaining("does not let");
    Delegations.Held both = new Delegations.Held("ada", List.of(node.name, second.name));
    Delegations.Service service = new Delegations.Service(second.name, "127.0.0.1:7444");
    people.take(
        ring, RingChange.of(ring).policy(p -> p.delegations(d -> d.with(both).with(service))));
    changePin(PIN, "second");
    open("second").copyTo(second.name);
    assertThat(second.folder.key(serial()).orElseThrow().random()).isNotEqualTo(file().random());
    assertThat(stored.get().copies())
        .extracting(SmallCard.Copy::authKey)
        .hasSize(2)
        .doesNotHaveDuplicates();

    nodes.remove(node.name);
    assertThat(open("second").firstServing(List.of(node.name, second.name))).isEqualTo(second.name);
    changePin("mistyped", "third");
    open("second").sign(call("ada", 1));

    people.take(ring, people.add(RingChange.of(ring), "dee", devices()).revoke("ada"));
    for (HoldingNode one : List.of(node, second)) {
      one.service().sweep();
      assertThat(one.files(HeldFolder.NAME)).isEmpty();
    }
  }

  @Test
  void aReplacedCardIsDestroyedButOneAwaitingEnrolmentIsNot() {
    enrol();
    SmallCard next = create("ada", node.folder.invite("ada", Instant.now().plusSeconds(600)));
    node.service().sweep();
    assertThat(node.folder.list()).hasSize(2);
    stored.set(next);
    people.take(ring, enrolled(RingChange.of(ring)));
    node.service().sweep();
    assertThat(node.folder.list()).containsExactly(new HeldFolder.Entry("ada", next.serial()));
  }

  @Test
  @Tag("slow")
  void neitherTheCardNorTheFolderNorTheHeapHoldsTheKey() throws IOException {
    open(PIN).sign(call("ada", 1));
    Path dump = folder.resolve("heap.hprof");
    ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class)
        .dumpHeap(dump.toString(), false);
    Files.write(node.directory.resolve("card"), Json.write(stored.get()));

    byte[] kek = Derivations.xor(CHEAP.derive(PIN.toCharArray()), stored.get().masked());
    byte[] secrets = privateKeys(kek);
    byte[] scalar = Arrays.copyOf(secrets, 32);
    byte[] exponent = Arrays.copyOfRange(secrets, 64, 96);
    assertThat(count(dump, stored.get().masked().toByteArray())).as("control").isPositive();
    assertThat(count(dump, scalar) + count(dump, exponent)).isZero();
    for (Path file : node.files("").keySet()) {
      for (byte[] secret : List.of(kek, scalar, exponent)) {
        String base64 = Base64.getEncoder().encodeToString(secret).substring(0, 40);
        assertThat(count(file, secret)).isZero();
        assertThat(Files.readString(file)).doesNotContain(Octets.of(secret).hex(), base64);
      }
    }
  }

  /** Decrypts the node's file as docs/cryptography.md describes it. */
  private byte[] privateKeys(byte[] kek) {
    StoredKey key = file();
    Octets context = Derivations.label("stored").text("ada").octets(key.agreementKey()).toOctets();
    try (DerivedKey master = DerivedKey.of(kek);
        DerivedKey with =
            master.derive(
                key.random().toByteArray(), Derivations.context("wrapping").toByteArray())) {
      return KeyWrap.open(
              with, new Enc().octets(context).octets(key.userKey()).sha256(), key.wrapped())
          .orElseThrow();
    }
  }

  private static int count(Path file, byte[] wanted) throws IOException {
    try (FileChannel channel = FileChannel.open(file)) {
      ByteBuffer all = channel.map(FileChannel.MapMode.READ_ONLY, 0, channel.size());
      long first = ByteBuffer.wrap(wanted).getLong();
      int found = 0;
      for (int i = 0; i + wanted.length <= all.limit(); i++) {
        if (all.getLong(i) == first
            && all.slice(i, wanted.length).equals(ByteBuffer.wrap(wanted))) {
          found++;
        }
      }
      return found;
    }
  }

  private HoldingNode start(int index) throws IOException {
    String name = ring.parties(Role.AGENTS).get(index).name();
    HoldingNode started =
        new HoldingNode(MADE, ring, name, Files.createDirectory(folder.resolve(name)));
    nodes.put(name, started);
    return started;
  }

  private byte[] post(String to, byte[] json) throws IOException {
    HoldingNode up = nodes.get(to);
    if (up == null) {
      throw new IOException("down");
    }
    sent.add(json);
    try {
      return onAnswer.apply(up.service().call(json));
    } catch (UncheckedIOException lost) {
      throw new IOException(lost);
    }
  }

  /** Restarts the node instead of delivering its next answer. */
  private void loseNextAnswer(Map<Path, byte[]> unwritten) {
    onAnswer =
        answer -> {
          onAnswer = UnaryOperator.identity();
          try {
            node.restart(unwritten);
          } catch (IOException e) {
            throw new AssertionError(e);
          }
          throw new UncheckedIOException(new IOException("connection reset"));
        };
  }

  private SmallCard create(String name, String invitation) {
    return HeldCard.create(name, node.name, invitation, PIN.toCharArray(), CHEAP, this::post);
  }

  private HeldCard open(String pin) {
    return HeldCard.open(stored.get(), pin.toCharArray(), this::post, stored::updateAndGet);
  }

  private void changePin(String from, String to) {
    stored.set(stored.get().withPin(from.toCharArray(), to.toCharArray()));
  }

  private void assertWrong(String pin) {
    assertThatThrownBy(open(pin)::verifyPin).hasMessageContaining("wrong PIN");
  }

  private void enrol() {
    people.take(ring, enrolled(people.handOver(ring, "ada", "bo", "cy")));
  }

  private RingChange enrolled(RingChange change) {
    SmallCard card = stored.get();
    String key = card.userKey().hex();
    Instant now = Instant.now();
    Enrolment enrolment =
        new Enrolment(1, "ada", key, card.agreementKey().hex(), List.of(), now.getEpochSecond())
            .held(node.name, "127.0.0.1:7443");
    AccessPolicy.Person person =
        new AccessPolicy.Person("ada", "", "", enrolment.sign(open(PIN)::sign));
    long end = now.plus(Duration.ofDays(800)).getEpochSecond();
    List<String> keys = List.of(RingRecord.SWA, TestRing.MAIN);
    devices()
        .forEach(d -> change.put(new RingRecord.AgentEntry("ada", d, "", key, end, false, keys)));
    return change.policy(policy -> policy.with(person).delegations(all -> all.enrolled(enrolment)));
  }

  private List<String> devices() {
    return ring.parties(Role.DEVICE).stream().map(Ring.Party::name).toList();
  }

  private String consent(String name) {
    return new UnlockStatement(
            1, ring.genesis().hex(), node.name, serial(), status().counter(), name)
        .sign(Card.of(name, people.card(name)));
  }

  private void unlock(List<String> statements) {
    HeldCard.unlock(this::post, node.name, serial(), statements);
  }

  private byte[] call(String agent, int nonce) {
    String hex = "%032x".formatted(nonce);
    return input(
        AgentCall.TYPE,
        Json.write(
            new AgentCall(
                1,
                ring.genesis().hex(),
                "coordinator-1",
                agent,
                hex,
                hex,
                "GET",
                "/v1/inbox",
                "")));
  }

  private byte[] approval(String agent, Via via) {
    return approval(agent, via, "");
  }

  private byte[] approval(String agent, Via via, String comment) {
    String hex = "00".repeat(32);
    Approval approval =
        new Approval(1, hex, "device-1", serial(), hex, "main", "document", agent, 1, 2);
    return again(
        ApprovalV2.of(approval, AgentKind.PERSON, "", via)
            .withComment(comment)
            .sign(serial(), bytes -> new byte[256])
            .jws()
            .text());
  }

  /** Returns the signing input of a statement, for this card. */
  private byte[] again(String text) {
    Jws jws = Jws.parse(text, Set.of(Approval.TYPE, DelegationCertificate.TYPE), Jws.MAX_CHARS);
    return input(jws.type(), jws.payload().toByteArray());
  }

  private byte[] input(String type, byte[] payload) {
    return Jws.unsigned("RS256", type, serial(), payload).octets();
  }

  private String serial() {
    return stored.get().serial();
  }

  private StoredKey file() {
    return node.folder.key(serial()).orElseThrow();
  }

  private HeldAnswer status() {
    return HeldCard.status(this::post, node.name, serial());
  }

  private String code(byte[] call) {
    return Json.read("answer", node.service().call(call), HeldAnswer.class).code();
  }

  private static byte[] last(List<byte[]> all) {
    return all.get(all.size() - 1);
  }
}
