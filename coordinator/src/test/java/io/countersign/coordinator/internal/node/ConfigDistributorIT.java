package io.countersign.coordinator.internal.node;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.testkit.typed.javadsl.ActorTestKit;
import akka.actor.testkit.typed.javadsl.TestProbe;
import akka.actor.typed.ActorRef;
import io.countersign.coordinator.CoordinatorCommand;
import io.countersign.coordinator.CoordinatorLimits;
import io.countersign.coordinator.CoordinatorLog;
import io.countersign.coordinator.CoordinatorSetup;
import io.countersign.coordinator.MemoryRecords;
import io.countersign.coordinator.Rings;
import io.countersign.coordinator.TestLog;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingChange;
import io.countersign.protocol.evidence.Role;
import io.countersign.protocol.internal.node.RecordRange;
import io.countersign.protocol.log.GroupCommitter;
import io.countersign.protocol.log.LogRecord;
import io.countersign.protocol.testing.TestRing;
import io.countersign.protocol.wire.AgentProtocol;
import io.countersign.protocol.wire.DeviceProtocol;
import io.countersign.protocol.wire.RecordTaker;
import io.countersign.protocol.wire.WireMessage;
import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests how a coordinator applies and distributes the next configuration record (I3). */
class ConfigDistributorIT {
  private static final TestRing RING = Rings.SMALL;
  private static final Duration NOTHING = Duration.ofMillis(50);

  private final ActorTestKit kit = ActorTestKit.create();
  private final TestProbe<SecureChannel.Message> channel = kit.createTestProbe();
  private final TestProbe<ConfigDistributor.Notice> guardian = kit.createTestProbe();
  private final TestProbe<CoordinatorCommand.RecordReply> client = kit.createTestProbe();
  private final Ring ring = RING.freshRing();
  private final MemoryRecords records = new MemoryRecords();
  private final TestLog log;
  private final GroupCommitter committer;
  private final ActorRef<ConfigDistributor.Message> distributor;
  private final String first = revoking(TestRing.VISITOR);

  ConfigDistributorIT(@TempDir Path folder) {
    this.log = new TestLog(folder);
    CoordinatorLog opened = log.open(RING);
    this.committer = GroupCommitter.start(TestLog.nodeLog(opened), 10);
    CoordinatorSetup setup =
        new CoordinatorSetup(
            TestRing.COORDINATOR,
            ring,
            RING.identity(TestRing.COORDINATOR)::sign,
            RING.agreement(TestRing.COORDINATOR),
            (to, envelope) -> {},
            Clock.systemUTC(),
            new SecureRandom(),
            List::of,
            opened,
            CoordinatorLimits.defaults(),
            records,
            false);
    this.distributor =
        kit.spawn(ConfigDistributor.create(setup, committer, channel.getRef(), guardian.getRef()));
  }

  @AfterEach
  void end() throws IOException {
    kit.shutdownTestKit();
    committer.close();
  }

  private String revoking(String name) {
    return RING.next(ring, RingChange.of(ring).revoke(name));
  }

  private void bring(String record) {
    distributor.tell(new ConfigDistributor.Offer(record, client.getRef()));
  }

  private Map<String, WireMessage> told(int parties) {
    Map<String, WireMessage> told = new HashMap<>();
    for (int i = 0; i < parties; i++) {
      SecureChannel.Send send = channel.expectMessageClass(SecureChannel.SendRecord.class).send();
      told.put(send.to(), send.message());
    }
    return told;
  }

  @Test
  void theNextRecordIsKeptAndToldToEveryNodeAndInForce() throws IOException {
    bring(first);

    assertThat(told(6))
        .containsOnlyKeys("device-1", "device-2", "device-3", "agents-1", "agents-2", "agents-3")
        .containsEntry("device-1", new DeviceProtocol.NextRecord(first))
        .containsEntry("agents-3", new AgentProtocol.AgentNextRecord(first));
    assertThat(client.receiveMessage())
        .isEqualTo(new CoordinatorCommand.RecordTaken(1, ring.hash()));
    guardian.expectMessageClass(ConfigDistributor.Applied.class);
    assertThat(ring.isInForce(first)).isTrue();
    assertThat(records.text(1)).contains(first);
    committer.close();
    assertThat(log.records(RING)).extracting(LogRecord::kind).endsWith(RecordTaker.KIND);
  }

  @Test
  void theSameRecordTwiceGetsTheSameAnswerAndNothingElse() {
    bring(first);
    CoordinatorCommand.RecordReply answer = client.receiveMessage();
    told(6);
    bring(first);

    assertThat(client.receiveMessage()).isEqualTo(answer);
    channel.expectNoMessage(NOTHING);
  }

  @Test
  void aForgedRecordIsRefusedAndChangesNothing() {
    String forged =
        RingChange.unsigned(ring, RingChange.of(ring).revoke("device-1").record(Instant.now()))
            .with(new byte[256])
            .text();
    bring(forged);

    CoordinatorCommand.NotTaken refused =
        client.expectMessageClass(CoordinatorCommand.NotTaken.class);
    assertThat(refused.why().check()).isEqualTo("ring-record:signature");
    channel.expectNoMessage(NOTHING);
    assertThat(records.text(1)).isEmpty();
    assertThat(ring.sequence()).isZero();
  }

  @Test
  void whoBringsAnotherMeanwhileIsTurnedAway() {
    bring(first);
    bring(revoking("agent-1-1"));

    client.expectMessageClass(CoordinatorCommand.Busy.class);
    client.expectMessageClass(CoordinatorCommand.RecordTaken.class);
    assertThat(ring.agent("agent-1-1").orElseThrow().revoked()).isFalse();
  }

  @Test
  void aRecordThatCannotBeKeptIsToldToNobodyAndMayBeBroughtAgain() {
    records.fill(true);
    bring(first);
    client.expectMessageClass(CoordinatorCommand.Unwritable.class);
    channel.expectNoMessage(NOTHING);
    assertThat(ring.sequence()).isZero();

    records.fill(false);
    bring(first);
    client.expectMessageClass(CoordinatorCommand.RecordTaken.class);
  }

  @Test
  void aRecordThatCannotBeLoggedIsToldToNobody() {
    log.breakDown(true);
    bring(first);

    client.expectMessageClass(CoordinatorCommand.Unwritable.class);
    guardian.expectMessageClass(ConfigDistributor.LogFailed.class);
    channel.expectNoMessage(NOTHING);
    assertThat(ring.sequence()).isZero();
    log.breakDown(false);
  }

  @Test
  void aRecordThatADeviceIsAheadByIsFetchedAndApplied() throws IOException {
    distributor.tell(new ConfigDistributor.Ahead("device-1", 0));
    distributor.tell(new ConfigDistributor.Ahead("device-2", 2));
    expectQuestion("device-2", 1);

    distributor.tell(new ConfigDistributor.Fetched("device-2", first));

    guardian.expectMessageClass(ConfigDistributor.Applied.class);
    assertThat(ring.isInForce(first)).isTrue();
    assertThat(records.text(1)).contains(first);
  }

  private void expectQuestion(String device, long sequence) {
    var range =
        new SecureChannel.Send(
            device, DeviceProtocol.enclose(new RecordRange.AskRecords(sequence)));
    channel.expectMessage(range);
  }

  /** Returns records 1 to 3. */
  private static List<String> chain() {
    Ring other = RING.freshRing();
    List<String> chain = new ArrayList<>();
    for (String name : List.of(TestRing.VISITOR, "agent-1-1", "agent-1-2")) {
      String record = RING.next(other, RingChange.of(other).revoke(name));
      other.take(other.next(record));
      chain.add(record);
    }
    return chain;
  }

  private void reportRecordThree(String... devices) {
    for (String device : devices) {
      distributor.tell(new ConfigDistributor.Ahead(device, 3));
      expectQuestion(device, 1);
    }
  }

  private void answer(String device, long sequence, List<String> range) {
    distributor.tell(
        new ConfigDistributor.FetchedRange(
            device, new DeviceProtocol.NextRecords(sequence, range)));
  }

  private void expectAllAppliedAndTheLastTold(List<String> chain) throws IOException {
    assertThat(told(6)).containsEntry("device-3", new DeviceProtocol.NextRecord(chain.get(2)));
    guardian.receiveSeveralMessages(3);
    assertThat(ring.isInForce(chain.get(2))).isTrue();
    assertThat(records.text(2)).contains(chain.get(1));
    committer.close();
    assertThat(log.records(RING))
        .filteredOn(entry -> entry.kind().equals(RecordTaker.KIND))
        .as("records 0 to 3")
        .hasSize(4);
  }

  @Test
  void aDeviceIsAskedForMoreWithoutAProbe() throws IOException {
    List<String> chain = chain();
    reportRecordThree("device-1", "device-2");

    distributor.tell(new ConfigDistributor.Fetched("device-2", chain.get(0)));
    expectQuestion("device-2", 2);
    answer("device-2", 2, chain.subList(1, 3));

    expectAllAppliedAndTheLastTold(chain);
  }

  @Test
  void aRangeWithABadRecordGivesWayToThatOfAnotherDevice() throws IOException {
    List<String> chain = chain();
    reportRecordThree("device-1", "device-2");

    answer("device-2", 1, chain);
    answer("device-1", 1, List.of(chain.get(0), "e30.e30.AA", chain.get(2)));

    expectAllAppliedAndTheLastTold(chain);
  }

  @Test
  void oneDeviceCannotKeepARecordFromTheOtherNodes() {
    reportRecordThree("device-1");
    distributor.tell(new ConfigDistributor.Ahead("agents-1", 3));

    answer("device-1", 1, List.of(first));

    assertThat(told(5))
        .doesNotContainKey("device-1")
        .containsEntry("device-3", new DeviceProtocol.NextRecord(first));
  }

  @Test
  void aRepeatedQuestionIsForOneRecordAndOneAnswerCounts() {
    DeviceAhead device = new DeviceAhead("device-1", ring);
    var range = new DeviceProtocol.NextRecords(1, List.of(first));
    assertThat(device.answered(range)).isFalse();

    assertThat(device.ask())
        .isEqualTo(
            new SecureChannel.Send(
                "device-1", DeviceProtocol.enclose(new RecordRange.AskRecords(1))));
    assertThat(device.ask())
        .isEqualTo(new SecureChannel.Send("device-1", new DeviceProtocol.AskRecord(1)));

    assertThat(device.answered(range)).isTrue();
    assertThat(device.answered(range)).isFalse();
    assertThat(device.answered(first)).isFalse();
  }

  @Test
  void aStandbyAppliesAllRecordsOfTheDatabaseAfterOneOffer() throws IOException {
    List<String> chain = chain();
    chain.forEach(record -> records.shared.put(records.shared.size() + 1L, record));

    bring(chain.get(0));

    expectAllAppliedAndTheLastTold(chain);
  }

  @Test
  void aFetchedRecordMustBeSignedAndAskedFor() {
    String forged =
        RingChange.unsigned(ring, RingChange.of(ring).revoke("device-2").record(Instant.now()))
            .with(new byte[256])
            .text();
    String unasked = revoking("agent-1-1");
    distributor.tell(new ConfigDistributor.Ahead("device-1", Long.MAX_VALUE));
    distributor.tell(new ConfigDistributor.Ahead("device-2", 1));

    distributor.tell(new ConfigDistributor.Fetched("device-3", unasked));
    distributor.tell(new ConfigDistributor.Fetched("device-1", forged));
    distributor.tell(new ConfigDistributor.Fetched("device-1", unasked));
    distributor.tell(new ConfigDistributor.Fetched("device-2", first));

    guardian.expectMessageClass(ConfigDistributor.Applied.class);
    assertThat(ring.isInForce(first)).isTrue();
  }

  @Test
  void aNodeThatIsBehindIsToldTheRecordsAfterItsOwn() throws IOException {
    records.keep(ring.next(first));
    ring.take(ring.next(first));
    String second = revoking("agent-1-1");
    records.keep(ring.next(second));
    ring.take(ring.next(second));

    distributor.tell(new ConfigDistributor.Behind("device-1", Role.DEVICE, 0));
    var all =
        new SecureChannel.Send(
            "device-1", new DeviceProtocol.NextRecords(1, List.of(first, second)));
    channel.expectMessage(new SecureChannel.SendRecord(all, ring.formatVersion()));
    distributor.tell(new ConfigDistributor.Behind("agents-1", Role.AGENTS, 1));
    assertThat(told(1)).containsEntry("agents-1", new AgentProtocol.AgentNextRecord(second));
    for (int i = 0; i < 20; i++) {
      distributor.tell(new ConfigDistributor.Behind("device-1", Role.DEVICE, 0));
    }
    distributor.tell(new ConfigDistributor.Behind("device-2", Role.DEVICE, 1));
    assertThat(told(1)).as("not device-1 again at once").containsKey("device-2");
    distributor.tell(new ConfigDistributor.Behind("device-1", Role.DEVICE, 2));
    distributor.tell(new ConfigDistributor.Behind("device-1", Role.DEVICE, -1));
    channel.expectNoMessage(NOTHING);
  }
}
