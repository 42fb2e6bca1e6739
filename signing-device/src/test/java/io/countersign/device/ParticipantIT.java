package io.countersign.device;

import static io.countersign.protocol.testing.TestRing.MAIN;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.countersign.device.internal.reshare.OrderJournal;
import io.countersign.device.internal.reshare.Participant;
import io.countersign.protocol.engine.AgreementKey;
import io.countersign.protocol.engine.IdentitySigner;
import io.countersign.protocol.engine.P256KeyPair;
import io.countersign.protocol.engine.P256Keys;
import io.countersign.protocol.evidence.Custody;
import io.countersign.protocol.evidence.KeyEpochs;
import io.countersign.protocol.evidence.KeyRecord;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingChange;
import io.countersign.protocol.evidence.Software;
import io.countersign.protocol.evidence.internal.custody.AutomaticDrafts.Commit;
import io.countersign.protocol.evidence.internal.custody.ContinuityKeys;
import io.countersign.protocol.evidence.internal.custody.ReshareOrder;
import io.countersign.protocol.reshare.internal.AppliedStatement;
import io.countersign.protocol.reshare.internal.ReshareMessage;
import io.countersign.protocol.reshare.internal.ReshareMessage.Acknowledged;
import io.countersign.protocol.reshare.internal.ReshareMessage.AskReceipt;
import io.countersign.protocol.reshare.internal.ReshareMessage.Complained;
import io.countersign.protocol.reshare.internal.ReshareMessage.Confirm;
import io.countersign.protocol.reshare.internal.ReshareMessage.Deal;
import io.countersign.protocol.reshare.internal.ReshareMessage.Dealt;
import io.countersign.protocol.reshare.internal.ReshareMessage.Declined;
import io.countersign.protocol.reshare.internal.ReshareMessage.Deliver;
import io.countersign.protocol.reshare.internal.ReshareMessage.Destroyed;
import io.countersign.protocol.reshare.internal.ReshareMessage.Invite;
import io.countersign.protocol.reshare.internal.ReshareMessage.Trial;
import io.countersign.protocol.reshare.internal.Run;
import io.countersign.protocol.reshare.internal.RunHeader;
import io.countersign.protocol.reshare.internal.SignedDealing;
import io.countersign.protocol.reshare.internal.SignedKey;
import io.countersign.protocol.testing.FurtherKey;
import io.countersign.protocol.testing.TestPeople;
import io.countersign.protocol.testing.TestResharing;
import io.countersign.protocol.testing.TestRing;
import io.countersign.protocol.thresholdrsa.Dealing;
import io.countersign.protocol.thresholdrsa.Family;
import io.countersign.protocol.thresholdrsa.KeyShare;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.PublicRecord;
import io.countersign.protocol.thresholdrsa.ReshareDealing;
import io.countersign.protocol.thresholdrsa.SecretList;
import io.countersign.protocol.wire.Refusal;
import java.security.SecureRandom;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs real participants against honest and hostile coordinators, and crashes them. */
class ParticipantIT {
  private static final TestRing MADE = TestRing.shared(2, 3);
  private static final String ONE = "device-1";
  private static final String TWO = "device-2";
  private static final String THREE = "device-3";
  private static final List<String> ALL = List.of(ONE, TWO, THREE);

  private final TestResharing records = new TestResharing(MADE);
  private final TestPeople people = new TestPeople(MADE);
  private final Map<String, MemoryStorage> disks = new HashMap<>();
  private final Map<String, Participant> devices = new HashMap<>();
  private Ring ring = MADE.freshRing();
  private Optional<Refusal> shut = Optional.empty();

  ParticipantIT() {
    people.take(ring, RingChange.of(ring).refresh(MAIN));
    install(MAIN, MADE.dealing(MAIN));
  }

  private void install(String key, Dealing dealing) {
    for (String name : ALL) {
      disks.put(name, new MemoryStorage(name));
      restart(name);
    }
    addShares(key, dealing);
  }

  private void addShares(String key, Dealing dealing) {
    for (String name : ALL) {
      MemoryStorage disk = disk(name);
      int index = ALL.indexOf(name) + 1;
      ring.key(key)
          .orElseThrow()
          .families()
          .forEach((family, sharing) ->
              disk.shares.put(sharing.keyId(), dealing.share(family, index).load(Bench.ENGINE)));
    }
  }

  private MemoryStorage disk(String name) {
    return Objects.requireNonNull(disks.get(name));
  }

  private static UnaryOperator<Octets> identity(String name) {
    return statement -> Octets.of(MADE.identity(name).sign(statement.toByteArray()));
  }

  private void restart(String name) {
    devices.put(
        name,
        new Participant(
            name, identity(name), Bench.ENGINE, new SecureRandom(), disk(name), () -> shut));
  }

  private ReshareMessage ask(String name, ReshareMessage message) {
    ReshareMessage reply =
        Objects.requireNonNull(devices.get(name))
            .answer(ReshareMessage.of(message.wire()), ring.snapshot(), Instant.now());
    disk(name).step(); // The process may also end after its last write, before it answers.
    return ReshareMessage.of(reply.wire());
  }

  private void clean(String name) throws Exception {
    Objects.requireNonNull(devices.get(name)).clean(ring.snapshot(), Instant.now());
  }

  private ReshareOrder order(String key) {
    return ReshareOrder.pending(ring, key, Instant.now()).orElseThrow();
  }

  private TestRun begin(int epoch) {
    return begin(MAIN, epoch);
  }

  private TestRun begin(String key, int epoch) {
    return new TestRun(ring, order(key), epoch, ALL, this::ask);
  }

  private void commit(Commit commit) {
    records.take(ring, records.draft(ring, List.of(commit), List.of(), Instant.now()));
  }

  private void assertDeclines(String name, ReshareMessage message, String check) {
    assertThat(TestRun.as(Declined.class, ask(name, message)).refusal().check()).isEqualTo(check);
  }

  private AppliedStatement statement(String name) {
    var reply =
        Objects.requireNonNull(devices.get(name))
            .answer(new ReshareMessage.AskApplied(), ring.snapshot(), Instant.now());
    return TestRun.as(ReshareMessage.Applied.class, reply).statement();
  }

  private ReshareMessage settle(String key, List<String> applied) {
    return new ReshareMessage.Settle(key, 1, applied.stream().map(this::statement).toList());
  }

  /** Asks for a receipt, and requires that the device then has the committed share and no other. */
  private void assertHoldsOnly(String name, String key, PublicRecord sharing) {
    Destroyed reply = TestRun.as(Destroyed.class, ask(name, settle(key, ALL)));
    assertThat(reply.receipt().isValid(ring)).isTrue();
    assertThat(disk(name).shares).containsOnlyKeys(sharing.keyId());
    disk(name).shares.values().forEach(share -> share.checkAgainst(sharing));
    assertThat(disk(name).journals()).isEmpty();
  }

  @Test
  void aRestoredDeviceWaitsForTheRecordThatListsIt() {
    TestRun run = begin(1);
    disk(ONE).restore = Optional.of("r1");

    assertDeclines(ONE, new Deal(run.run.header()), "share:restored");
    assertDeclines(ONE, new Invite(order(MAIN).id(), 2), "share:restored");
  }

  @Test
  void aCopyThatNoRecordListsConfirmsNothingInItsDevicesName() {
    commit(begin(1).finish());
    ReshareMessage settle = settle(MAIN, ALL);

    for (String restore : List.of("hot-r1", "r1")) {
      disk(ONE).restore = Optional.of(restore);
      assertThat(statement(ONE).isValid(ring)).isFalse();
      assertDeclines(ONE, settle, "share:restored");
      assertDeclines(ONE, new ReshareMessage.AskReceipt(MAIN, 1), "share:restored");
    }
  }

  @Test
  void storesNoShareUnderTheFileNamesOfAnother() {
    TestRun run = begin(1);
    List<Dealt> dealings = run.deal();
    PublicRecord next = run.run.sharing(dealings.stream().map(Dealt::dealing).toList());
    byte[] alike = next.keyId().octets().toByteArray();
    alike[alike.length - 1] ^= 1;
    Octets other = Octets.of(alike);
    List<Acknowledged> held = List.of(new Acknowledged(other, 1, other, other, other));
    disk(ONE).write(new OrderJournal(1, other, MAIN, other, false, 1, List.of(), held));

    Map<String, ReshareMessage> replies = run.deliver(dealings);

    assertThat(replies.get(ONE)).isInstanceOf(Declined.class);
    assertThat(disk(ONE).shares).doesNotContainKey(next.keyId());
    assertThat(replies.get(TWO)).isInstanceOf(Acknowledged.class);
  }

  @Test
  void aRefreshReplacesAllSharesAndLogsEveryAct() {
    begin(1).finish();
    Commit commit = begin(2).finish();
    assertDeclines(ONE, new AskReceipt(MAIN, 2), "reshare:behind");
    assertThat(disk(ONE).shares).as("add, mult and two candidates").hasSize(4);

    commit(commit);

    ALL.forEach(name -> assertHoldsOnly(name, MAIN, commit.shared()));
    assertThat(disk(ONE).log.subList(3, disk(ONE).log.size()))
        .containsExactly(
            "node-reshare-joined",
            "node-reshare-dealt",
            "node-reshare-stored",
            "node-share-destroyed",
            "node-share-destroyed",
            "node-share-destroyed",
            "node-destruction-receipt");
  }

  @Test
  void oldSharesStayUntilEnoughHoldersHaveAppliedThisVeryCommit() throws Exception {
    PublicRecord old = order(MAIN).source();
    Commit x = begin(1).finish();
    Commit y = begin(2).finish();
    Ring before = ring.snapshot();
    commit(y);
    AppliedStatement ofOtherCommit = statement(TWO);
    ring = before;
    commit(x);
    disk(THREE).shares.remove(x.shared().keyId()); // It was put back to a snapshot.
    AppliedStatement own = statement(ONE);
    AppliedStatement forged =
        new AppliedStatement(TWO, own.record(), own.shares(), own.signature());

    clean(ONE);
    assertDeclines(ONE, new AskReceipt(MAIN, 1), "reshare:unsettled");
    for (AppliedStatement second : List.of(own, ofOtherCommit, forged, statement(THREE))) {
      assertDeclines(
          ONE, new ReshareMessage.Settle(MAIN, 1, List.of(own, second)), "reshare:unsettled");
    }
    assertThat(disk(ONE).shares).containsKey(old.keyId());

    assertThat(ask(ONE, settle(MAIN, List.of(ONE, TWO)))).isInstanceOf(Destroyed.class);
    assertThat(disk(ONE).shares).containsOnlyKeys(x.shared().keyId());
    assertDeclines(THREE, settle(MAIN, List.of(ONE, TWO)), "reshare:unsettled");
  }

  @Test
  void theFirstRefreshOutdatesACopyFromTheFirstDay() throws Exception {
    people.upgrade(ring);
    assertThat(disk(THREE).continuityKeys)
        .as("all that the thief has is the identity key")
        .isEmpty();
    Commit first = begin(1).finish();
    commit(first);
    ALL.forEach(name -> assertHoldsOnly(name, MAIN, first.shared()));

    people.take(ring, RingChange.of(ring).refresh(MAIN));
    assertDeclines(ONE, dealToThief(begin(2), THREE), "reshare:header");
    assertDeclines(ONE, dealToThief(begin(addPlainKey(), 1), THREE), "reshare:continuity");
  }

  @Test
  void aRefreshOutdatesACopyOfADevicesFolder() throws Exception {
    people.takeInVersion4(ring, RingChange.of(ring).refresh(MAIN));
    commit(begin(1).finish());
    Map<String, byte[]> stolen = Map.copyOf(disk(THREE).continuityKeys);
    people.take(ring, RingChange.of(ring).refresh(MAIN));
    Commit second = begin(2).finish();
    ReshareOrder order = order(MAIN);
    KeyRecord metadata = order.keyRecord(second.shared());
    Octets thiefsKey = begin(3).run.header().keys().get(0).key();
    IdentitySigner old = IdentitySigner.fromPem(stolen.values().iterator().next());
    UnaryOperator<Octets> both =
        ContinuityKeys.both(identity(THREE), bytes -> Octets.of(old.sign(bytes.toByteArray())));
    // The thief acknowledges in the device's name, to keep a key of their own in force.
    Octets real = Objects.requireNonNull(second.acknowledgements().get(THREE));
    Octets thiefsList =
        ContinuityKeys.list(
            ALL.stream()
                .map(name ->
                    name.equals(THREE)
                        ? Optional.of(thiefsKey)
                        : ContinuityKeys.namedIn(
                            Objects.requireNonNull(second.acknowledgements().get(name))))
                .toList());
    for (Octets list : List.of(ContinuityKeys.listIn(ring, order, real), thiefsList)) {
      Map<String, Octets> forged = new HashMap<>(second.acknowledgements());
      forged.put(
          THREE,
          ContinuityKeys.naming(order.acknowledgement(metadata, THREE), thiefsKey, list, both));
      assertThatThrownBy(() -> commit(new Commit(order, second.shared(), forged)))
          .hasMessageContaining("key-record:held");
    }
    commit(second);
    clean(THREE);
    assertThat(disk(THREE).continuityKeys)
        .hasSize(1)
        .doesNotContainKeys(stolen.keySet().toArray(String[]::new));

    people.take(ring, RingChange.of(ring).refresh(MAIN));
    RunHeader good = begin(3).run.header();
    for (UnaryOperator<Octets> thief : List.of(identity(THREE), both)) {
      SignedKey forged =
          SignedKey.sign(
              order(MAIN),
              3,
              THREE,
              thiefsKey,
              statement -> ContinuityKeys.naming(statement, thiefsKey, Octets.EMPTY, thief));
      List<SignedKey> keys = List.of(good.keys().get(0), good.keys().get(1), forged);
      assertDeclines(
          ONE,
          new Deal(new RunHeader(good.order(), 3, good.sources(), good.row(), keys)),
          "reshare:header");
    }
    disk(THREE).continuityKeys.clear();
    assertDeclines(THREE, new Invite(good.order(), 4), "reshare:continuity");
  }

  @Test
  void onlyARestoreFromAnEarlierEpochDropsTheContinuityKey() {
    people.takeInVersion4(ring, RingChange.of(ring).custody(c -> c.with(backup("old"))));
    commit(begin(1).finish());
    people.take(ring, RingChange.of(ring).custody(c -> c.with(backup("new"))));

    people.take(
        ring, RingChange.of(ring).custody(c -> c.with(new Custody.Restore("r1", THREE, "new"))));
    assertThat(KeyEpochs.continuityKey(ring, MAIN, THREE)).isPresent();
    people.take(
        ring, RingChange.of(ring).custody(c -> c.with(new Custody.Restore("r2", THREE, "old"))));
    assertThat(KeyEpochs.continuityKey(ring, MAIN, THREE)).isEmpty();
    assertThat(KeyEpochs.continuityKey(ring, MAIN, TWO)).isPresent();
  }

  @Test
  void aRefreshOutdatesACopyForAKeyThatIsAddedLater() throws Exception {
    refreshInVersion4();
    Map<String, byte[]> stolen = Map.copyOf(disk(THREE).continuityKeys);
    refreshInVersion4();
    String key = addPlainKey();
    TestRun run = begin(key, 1);

    assertDeclines(ONE, dealToThief(run, THREE), "reshare:continuity");
    // Neither an outdated key nor the real device's signature of another encryption key will do.
    IdentitySigner outdated = IdentitySigner.fromPem(stolen.values().iterator().next());
    SignedKey thiefs = thiefsKey(run, THREE);
    Octets real = run.run.header().keys().get(2).signature();
    for (String proof :
        List.of(
            Octets.of(outdated.sign(thiefs.vouched(order(key), 1).toByteArray())).hex(),
            real.hex().substring(thiefs.signature().hex().length()))) {
      assertDeclines(ONE, dealTo(run, thiefs.with(Octets.ofHex(proof))), "reshare:continuity");
    }

    commit(run.finish());
    assertThat(KeyEpochs.continuityKey(ring, key, THREE)).isPresent();
  }

  @Test
  void aRefreshOutdatesACopyForAKeyThatTheDeviceJoins() throws Exception {
    refreshInVersion4();
    String key = addPlainKey();
    var holders = order(key).target().devices();
    people.take(ring, RingChange.of(ring).reshare(key, 2, holders.subList(0, 2)));
    commit(begin(key, 1).finish());
    people.take(ring, RingChange.of(ring).reshare(key, 2, holders));
    TestRun run = begin(key, 2);

    assertDeclines(ONE, dealToThief(run, THREE), "reshare:continuity");

    commit(run.finish());
  }

  @Test
  void aSourceDealsToNoKeyInItsOwnNameThatItDidNotOffer() {
    people.takeInVersion4(ring, RingChange.of(ring).refresh(MAIN));

    assertDeclines(ONE, dealToThief(begin(1), ONE), "reshare:epoch");
  }

  @Test
  void continuityKeysOfAForgedCommitGetNoShare() throws Exception {
    refreshInVersion4();
    String key = addPlainKey();
    TestRun run = begin(key, 1);
    Commit real = run.finish();
    Map<String, Octets> named = new HashMap<>();
    real.acknowledgements()
        .forEach((name, one) -> named.put(name, ContinuityKeys.namedIn(one).orElseThrow()));
    P256KeyPair thiefs = P256Keys.generate();
    named.put(THREE, Octets.of(thiefs.spki()));
    Octets list =
        ContinuityKeys.list(ALL.stream().map(n -> Optional.ofNullable(named.get(n))).toList());
    KeyRecord metadata = real.order().keyRecord(real.shared());
    named.replaceAll((name, next) ->
        ContinuityKeys.naming(
            real.order().acknowledgement(metadata, name), next, list, identity(name)));
    commit(new Commit(real.order(), real.shared(), named));
    clean(ONE);
    restart(ONE);
    clean(ONE);
    String file = Octets.of(thiefs.spki()).sha256().hex().substring(0, 32);
    disk(THREE).continuityKeys.put(file, thiefs.pkcs8Pem()); // From here on, it is the thief.
    people.take(ring, RingChange.of(ring).refresh(key));

    assertDeclines(ONE, new Deal(begin(key, 2).run.header()), "reshare:forged");
  }

  @Test
  void aDeviceOfRelease030TakesPartWhileTheRecordNamesThatBuild() throws Exception {
    refreshInVersion4();
    String key = addPlainKey();
    Software.Build next = new Software.Build("4".repeat(64), "0.4.0", "4".repeat(64), 1);
    for (Software.Build former :
        List.of(
            new Software.Build("3".repeat(64), "0.3.0-SNAPSHOT", "3".repeat(64), 1),
            Software.Build.running("3".repeat(64)))) {
      Software both = Software.of(next, List.of(former));
      people.take(ring, RingChange.of(ring).policy(policy -> policy.with(both)));
      assertThat(begin(key, 1).run.header().keys())
          .allMatch(one -> one.signature().length() == 91 + 64);
    }
    TestRun during = begin(key, 1);
    assertThat(ask(ONE, new Deal(during.run.header()))).isInstanceOf(Dealt.class);

    people.take(
        ring, RingChange.of(ring).policy(policy -> policy.with(Software.of(next, List.of()))));

    assertDeclines(TWO, new Deal(during.run.header()), "reshare:continuity");
    commit(begin(key, 1).finish());
  }

  @Test
  void aDeviceFromAnOldBackupGetsAShareOfALaterKey() throws Exception {
    people.takeInVersion4(ring, RingChange.of(ring).custody(c -> c.with(backup("old"))));
    refreshInVersion4();
    String key = addPlainKey();
    disk(THREE).continuityKeys.clear();
    assertDeclines(THREE, new Invite(order(key).id(), 1), "reshare:continuity");

    people.take(
        ring, RingChange.of(ring).custody(c -> c.with(new Custody.Restore("r1", THREE, "old"))));
    disk(THREE).restore = Optional.of("r1");

    commit(begin(key, 2).finish());
  }

  private void refreshInVersion4() throws Exception {
    people.takeInVersion4(ring, RingChange.of(ring).refresh(MAIN));
    commit(begin(KeyEpochs.epoch(order(MAIN).key()) + 1).finish());
    for (String name : ALL) {
      clean(name);
    }
  }

  /** Returns an encryption key that is signed with a device's identity key alone. */
  private static SignedKey thiefsKey(TestRun run, String device) {
    Octets key = Octets.of(AgreementKey.fresh().spki());
    return SignedKey.sign(
        run.run.order(),
        run.run.header().epoch(),
        device,
        key,
        statement -> ContinuityKeys.naming(statement, key, Octets.EMPTY, identity(device)));
  }

  private static Deal dealToThief(TestRun run, String device) {
    return dealTo(run, thiefsKey(run, device));
  }

  private static Deal dealTo(TestRun run, SignedKey forged) {
    RunHeader good = run.run.header();
    List<SignedKey> keys =
        good.keys().stream().map(k -> k.device().equals(forged.device()) ? forged : k).toList();
    return new Deal(new RunHeader(good.order(), good.epoch(), good.sources(), good.row(), keys));
  }

  private Custody.Copy backup(String id) {
    List<Custody.Custodian> custodians =
        Stream.of("kim", "lee")
            .map(name -> new Custody.Custodian(name, Octets.of(AgreementKey.fresh().spki()).hex()))
            .toList();
    return new Custody.Copy(
        id, THREE, Custody.Copy.BACKUP, 2, custodians, KeyEpochs.keyIds(ring, THREE));
  }

  @Test
  void aDeviceLeavesAKeyAndLaterJoinsItWithoutAShare() {
    var holders = order(MAIN).target().devices();
    people.take(ring, RingChange.of(ring).reshare(MAIN, 2, holders.subList(1, 3)));
    commit(begin(1).finish());
    assertThat(ask(ONE, settle(MAIN, List.of(TWO, THREE)))).isInstanceOf(Destroyed.class);
    assertThat(disk(ONE).shares).isEmpty();

    people.take(ring, RingChange.of(ring).reshare(MAIN, 3, holders));
    Commit commit = begin(2).finish();
    commit(commit);

    ALL.forEach(name -> assertHoldsOnly(name, MAIN, commit.shared()));
  }

  @Test
  @Tag("slow")
  void aCrashAtAnyWriteLeavesExactlyOneWorkingEpoch() throws Exception {
    // Two targets need only one row, which keeps the many runs short.
    people.take(
        ring, RingChange.of(ring).reshare(MAIN, 2, order(MAIN).target().devices().subList(0, 2)));
    Ring ordered = ring.snapshot();
    int crashes = 0;
    for (int at = 1; at <= 40 && crashes == at - 1; at++) {
      ring = ordered.snapshot();
      install(MAIN, MADE.dealing(MAIN));
      disk(ONE).crashAt = at;
      Commit commit;
      try {
        commit = begin(1).finish();
      } catch (MemoryStorage.Crash crash) {
        crashes++;
        restart(ONE);
        clean(ONE);
        assertThat(disk(ONE).shares).containsKey(order(MAIN).source().keyId());
        commit = begin(2).finish();
      }
      commit(commit);
      try {
        ask(ONE, settle(MAIN, ALL));
      } catch (MemoryStorage.Crash crash) {
        crashes++;
        restart(ONE);
      }
      disk(ONE).crashAt = 0;
      assertHoldsOnly(ONE, MAIN, commit.shared());
    }
    assertThat(crashes).isBetween(15, 39);
  }

  @Test
  void dealingsAndAcknowledgementsSurviveARestartButEncryptionKeysDoNot() throws Exception {
    TestRun run = begin(1);
    assertThat(begin(1).run.hash()).isEqualTo(run.run.hash());
    List<Dealt> dealings = run.deal();
    restart(TWO);
    Map<String, ReshareMessage> replies = run.deliver(dealings);
    restart(ONE);
    clean(ONE);

    assertThat(run.deal()).isEqualTo(dealings);
    assertThat(run.deliver(dealings)).isEqualTo(replies);
    assertThat(replies.get(ONE)).isInstanceOf(Acknowledged.class);
    assertThat(replies.get(TWO))
        .isInstanceOfSatisfying(Declined.class, lost -> assertThat(lost.highest()).isEqualTo(1));
    assertDeclines(ONE, new Invite(run.run.order().id(), 1), "reshare:epoch");
  }

  @Test
  void aWrongSubShareNamesItsSenderAndAFalseComplaintItsAuthor() {
    TestRun honest = begin(1);
    Run run = honest.run;
    Dealt good = honest.deal().get(0);
    ReshareDealing dealing = run.checked(good.dealing());
    List<Octets> ciphertexts = new ArrayList<>(good.ciphertexts());
    int bits = run.plan().subShareBits();
    try (SecretList wrong =
        SecretList.generate(
            run.plan().phf().size(), row -> Bench.ENGINE.load(new byte[] {7}, bits))) {
      ciphertexts.set(2, run.channel(dealing, THREE, Bench.ENGINE).seal(wrong));
    }
    SignedDealing signed =
        SignedDealing.sign(run.hash(), ONE, good.dealing().body(), ciphertexts, identity(ONE));
    Dealt bad = new Dealt(good.order(), 1, run.hash(), signed, ciphertexts);
    run.verify(ONE, bad);

    Complained complaint = TestRun.as(Complained.class, ask(THREE, run.deliver(bad, THREE)));

    assertThat(run.judge(THREE, complaint, bad)).isEqualTo(ONE);
    assertThat(run.judge(THREE, complaint, good)).isEqualTo(THREE);
    assertThatThrownBy(() -> run.judge(TWO, complaint, bad)).hasMessageContaining("did not sign");
    assertThat(disk(THREE).log).contains("node-reshare-complained");
    ask(TWO, run.deliver(good, TWO));
    assertDeclines(TWO, run.deliver(bad, TWO), "reshare:twice");
  }

  @Test
  void dealsOnlyOnceAndOnlyToSignedKeysOfTheOrderedDevices() {
    TestRun earlier = begin(1);
    TestRun run = begin(2);
    RunHeader good = run.run.header();
    ReshareOrder order = run.run.order();
    SignedKey third = good.keys().get(2);
    for (SignedKey forged :
        List.of(
            earlier.run.header().keys().get(2),
            good.keys().get(1),
            new SignedKey(THREE, good.keys().get(1).key(), third.signature()),
            SignedKey.sign(order, 2, THREE, Octets.of(new byte[91]), identity(THREE)),
            SignedKey.sign(
                order, 2, TestRing.COORDINATOR, third.key(), identity(TestRing.COORDINATOR)))) {
      List<SignedKey> keys = List.of(good.keys().get(0), good.keys().get(1), forged);
      assertDeclines(
          ONE,
          new Deal(new RunHeader(order.id(), 2, good.sources(), good.row(), keys)),
          "reshare:header");
    }
    for (RunHeader wrong :
        List.of(
            new RunHeader(order.id(), 2, List.of(ONE, ONE), good.row(), good.keys()),
            new RunHeader(order.id(), 2, good.sources(), -1, good.keys()),
            new RunHeader(order.id(), 2, good.sources(), good.row(), good.keys().subList(0, 2)))) {
      assertDeclines(ONE, new Deal(wrong), "reshare:header");
    }
    assertDeclines(THREE, new Deal(good), "reshare:header");
    assertDeclines(ONE, new Deal(earlier.run.header()), "reshare:epoch");
    assertDeclines(ONE, new Invite(order.id().sha256(), 3), "reshare:order");
    assertDeclines(ONE, new Invite(order.id(), Integer.MAX_VALUE), "reshare:header");
    assertThat(disk(ONE).log).doesNotContain("node-reshare-dealt");

    Dealt dealt = run.deal().get(0);

    RunHeader other = Run.header(order, 2, List.of(ONE, THREE), good.keys());
    assertDeclines(ONE, new Deal(other), "reshare:epoch");
    assertDeclines(TWO, dealt, "message:type");
    assertDeclines(TWO, run.run.deliver(dealt, THREE), "reshare:signature");
    assertDeclines(
        TWO, new Deliver(other, dealt.dealing(), dealt.ciphertexts().get(1)), "reshare:signature");
    assertDeclines(TWO, new Confirm(good, List.of()), "reshare:trial");
  }

  @Test
  void aDisarmedDeviceDoesNotDealAndErasesItsEncryptionKey() {
    TestRun run = begin(1);
    shut = Optional.of(Gate.ALWAYS.shut(ONE));
    assertDeclines(ONE, new Deal(run.run.header()), "guard:disarmed");
    shut = Optional.empty();

    Dealt other = TestRun.as(Dealt.class, ask(TWO, new Deal(run.run.header())));
    assertDeclines(ONE, run.run.deliver(other, ONE), "reshare:epoch");
  }

  @Test
  void keepsEveryCandidateUpToALimitUntilTheOrderEnds() throws Exception {
    PublicRecord candidate = begin(1).finish().shared();
    OrderJournal one = disk(ONE).journals().get(0);
    int most = OrderJournal.MAX_CANDIDATES;
    List<Acknowledged> full = Collections.nCopies(most, one.candidates().get(0));
    disk(ONE)
        .write(new OrderJournal(1, one.order(), MAIN, one.base(), true, most, List.of(), full));
    clean(ONE);
    assertDeclines(ONE, new Invite(one.order(), most + 1), "reshare:full");
    assertThat(disk(ONE).shares).containsKey(candidate.keyId());

    people.take(ring, RingChange.of(ring).cancelReshare(MAIN));
    clean(ONE);

    assertThat(disk(ONE).shares).hasSize(2).doesNotContainKey(candidate.keyId());
    assertThat(disk(ONE).journals()).isEmpty();
  }

  @Test
  void aPlainKeyIsAcknowledgedOnlyAfterItsTrialSignatures() {
    ALL.forEach(name -> disk(name).shares.clear());
    String key = addPlainKey();
    TestRun run = new TestRun(ring, order(key), 1, ALL, this::ask);
    List<Trial> trials = TestRun.trials(run.deliver(run.deal()));
    Trial first = trials.get(0);
    Octets copied = trials.get(1).answer();
    Trial wrong =
        new Trial(
            first.device(),
            copied,
            identity(first.device()).apply(run.run.trial(first.device(), copied)));
    RunHeader header = run.run.header();
    assertDeclines(ONE, new Confirm(header, trials.subList(0, 2)), "reshare:trial");
    assertDeclines(
        ONE, new Confirm(header, List.of(wrong, trials.get(1), trials.get(2))), "reshare:trial");
    assertThat(disk(ONE).shares).hasSize(1);

    Commit commit = run.finish();
    commit(commit);

    assertThat(KeyEpochs.epoch(ring.key(key).orElseThrow())).isEqualTo(1);
    assertHoldsOnly(ONE, key, commit.shared());
    assertThat(disk(ONE).shares.values()).extracting(KeyShare::family).containsOnly(Family.PLAIN);
  }

  /** Imports a test card's RSA key, and orders its refresh. */
  private String addPlainKey() {
    List<String> agents =
        ALL.stream().flatMap(name -> ring.agentsOf(name).stream()).map(Ring.Agent::name).toList();
    FurtherKey key = FurtherKey.plain(MADE, "old");
    people.take(ring, key.addedTo(MADE, ring, agents, MADE.identity(TestRing.REQUESTER)));
    people.take(ring, RingChange.of(ring).refresh("old"));
    addShares("old", key.dealing());
    return "old";
  }
}
