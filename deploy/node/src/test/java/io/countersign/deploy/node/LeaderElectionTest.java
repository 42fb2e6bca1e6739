package io.countersign.deploy.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akka.actor.Address;
import akka.actor.testkit.typed.Effect;
import akka.actor.testkit.typed.javadsl.BehaviorTestKit;
import akka.actor.typed.javadsl.Behaviors;
import io.countersign.coordinator.CoordinatorCommand;
import io.countersign.coordinator.RequestDirectory;
import io.countersign.coordinator.shared.Lease;
import io.countersign.deploy.cluster.Coordinators;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingChange;
import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.testing.TestRing;
import java.io.IOException;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.Executor;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Two candidates and a database in memory. The test moves the clock and ends each call. */
class LeaderElectionTest {
  private static final TestRing MADE = TestRing.shared(2, 3);
  private static final String OPEN = "open";
  private static final Address HERE = new Address("akka", "ring", "host", 1);
  private static final Coordinators OUTSIDE = new Coordinators(false, Set.of(), 3);
  private static final Coordinators MINORITY = new Coordinators(true, Set.of(HERE), 3);
  private static final Coordinators MAJORITY =
      new Coordinators(true, Set.of(HERE, new Address("akka", "ring", "host", 2)), 3);

  private final List<String> records = new ArrayList<>();
  private Duration time = Duration.ZERO;
  private String holder = "";
  private Duration heldUntil = Duration.ZERO;
  private final Candidate one = new Candidate("one");
  private final Candidate two = new Candidate("two");

  private interface Fault {
    void strike() throws SQLException;
  }

  private static void outage() throws SQLException {
    throw new SQLException("connection lost");
  }

  private final class Candidate implements LeaderElection.Host, LeasePoller.Store {
    final String name;
    final Ring ring = MADE.freshRing();
    final Map<String, Fault> before = new HashMap<>();
    final Deque<Runnable> calls = new ArrayDeque<>();
    final BehaviorTestKit<LeaderElection.Message> actor;
    Coordinators seen = MAJORITY;
    Duration skew = Duration.ZERO;
    String api = "";
    OptionalLong pendingWrite = OptionalLong.empty();
    boolean active;
    boolean votes = true;
    boolean recordsDamaged;
    int clustersFormed;

    Candidate(String name) {
      this.name = name;
      actor =
          BehaviorTestKit.create(
              LeaderElection.create(
                  new LeaderElection.Parts(
                      new LeasePoller(this, ring, () -> Instant.EPOCH.plus(time).plus(skew)),
                      () -> list("requests"),
                      () -> list("lastEnded"),
                      Behaviors.empty(),
                      coordinator -> api = OPEN,
                      status -> api = status,
                      () -> pendingWrite,
                      LeadershipState.FOUND_AFTER),
                  this));
    }

    /** Begins a poll, and returns its call to the database. */
    Runnable beginPoll() {
      for (Effect effect : actor.getAllEffects()) {
        if (effect instanceof Effect.TimerScheduled<?> timer) {
          actor.run((LeaderElection.Message) timer.msg());
        }
      }
      deliver();
      return calls.removeLast();
    }

    void deliver() {
      while (actor.selfInbox().hasMessages()) {
        actor.runOne();
      }
    }

    void finish(Runnable call) {
      call.run();
      deliver();
    }

    /** Runs a poll, but not the reading of the journal that it may begin. */
    void poll() {
      finish(beginPoll());
    }

    void round() {
      poll();
      while (!calls.isEmpty()) {
        finish(calls.remove());
      }
    }

    List<CoordinatorCommand> told() {
      return actor.<CoordinatorCommand>childInbox("coordinator").getAllReceived();
    }

    private void reach(String call) throws SQLException {
      Fault fault = before.remove(call);
      if (fault != null) {
        fault.strike();
      }
    }

    private RequestDirectory list(String call) throws SQLException {
      reach(call);
      return () -> List.of(call);
    }

    @Override
    public Duration now() {
      return time;
    }

    @Override
    public Executor blocking() {
      return calls::add;
    }

    @Override
    public Coordinators seen() {
      return seen;
    }

    @Override
    public void formCluster() {
      clustersFormed++;
    }

    @Override
    public void markActive() {
      active = true;
    }

    @Override
    public void prepare(Ring own) throws SQLException {
      reach("prepare");
    }

    @Override
    public Optional<Lease.Holder> holder() throws SQLException {
      reach("holder");
      return isFree() ? Optional.empty() : Optional.of(new Lease.Holder(holder, holder + ":1"));
    }

    @Override
    public boolean hasVote() {
      return votes;
    }

    private boolean isFree() {
      return holder.equals(name) || time.compareTo(heldUntil) >= 0;
    }

    @Override
    public Duration ahead(InstantSource clock) throws SQLException {
      reach("ahead");
      return Duration.between(Instant.EPOCH.plus(time), clock.instant());
    }

    @Override
    public boolean take() throws SQLException {
      reach("take");
      if (isFree()) {
        holder = name;
      }
      return renew();
    }

    @Override
    public boolean renew() throws SQLException {
      reach("renew");
      if (holder.equals(name)) {
        heldUntil = time.plus(Lease.LIFE);
      }
      return holder.equals(name);
    }

    @Override
    public void leave() {
      if (holder.equals(name)) {
        heldUntil = time;
      }
    }

    @Override
    public List<String> recordsAfter(long sequence) throws SQLException, IOException {
      reach(holder.equals(name) ? "records after take" : "records");
      if (recordsDamaged) {
        throw new IOException("a record is damaged");
      }
      return records.stream().skip(sequence).toList();
    }
  }

  private void pass(Duration span) {
    time = time.plus(span);
  }

  private static void restarts(Candidate candidate, Runnable step, String why) {
    assertThatThrownBy(step::run)
        .isInstanceOfSatisfying(
            NodeStopException.class, stop -> assertThat(stop.exit()).isEqualTo(NodeExit.STANDBY))
        .hasMessageContaining(why);
    assertThat(candidate.api).contains(why);
  }

  /** Begins the standby's reading of the journal, and leaves it unfinished. */
  private Runnable slowReadOfStandby() {
    one.seen = MINORITY;
    one.poll();
    one.seen = MAJORITY;
    return one.calls.remove();
  }

  @Test
  void ofTwoCandidatesThatFindTheLeaseFreeOneServes() {
    one.before.put("take", two::round);
    one.round();
    assertThat(one.active).isFalse();
    one.round();

    assertThat(two.active).isTrue();
    assertThat(two.api).isEqualTo(OPEN);
    assertThat(one.api).isEqualTo("two answers for the ring, at two:1");
    assertThat(one.told()).singleElement().isInstanceOf(CoordinatorCommand.Remember.class);
  }

  @Test
  void aStandbyWithoutAVoteSaysThatItIsNotReady() {
    two.round();
    one.votes = false;
    one.round();
    assertThat(one.api).startsWith("two answers for the ring").contains("not yet among");

    one.votes = true;
    one.round();
    assertThat(one.api).isEqualTo("two answers for the ring, at two:1");
  }

  @Test
  void theApiOpensOnlyOnceTheOpenRequestsAreKnown() {
    one.finish(slowReadOfStandby());
    one.poll();
    one.poll();
    assertThat(one.api).isNotEqualTo(OPEN);

    one.finish(one.calls.remove());
    assertThat(one.api).isEqualTo(OPEN);
    assertThat(one.told())
        .last()
        .isInstanceOfSatisfying(
            CoordinatorCommand.Serve.class,
            serve -> assertThat(serve.directory().open()).containsExactly("requests"));
  }

  @Test
  void aLeaderWhoseLeaseWasTakenDuringAPauseRestarts() {
    one.round();
    pass(Lease.LIFE);
    two.round();

    restarts(one, one::poll, "another coordinator holds the lease");
    two.round();
    assertThat(two.api).isEqualTo(OPEN);
  }

  @Test
  void aLeaderWhoseExpiredLeaseNobodyTookGoesOn() {
    one.round();
    pass(Lease.LIFE.multipliedBy(6));
    one.round();
    two.round();

    assertThat(one.api).isEqualTo(OPEN);
    assertThat(two.active).isFalse();
  }

  @Test
  void aRenewalThatIsDeliveredLateCountsFromWhenItWasAskedFor() {
    one.round();
    one.beginPoll().run();
    pass(Lease.LIFE.plusSeconds(1));
    one.deliver();
    one.before.put("renew", LeaderElectionTest::outage);

    restarts(one, one::poll, "cannot be reached");
  }

  @Test
  void theApiIsClosedWhileTheDatabaseIsSilent() {
    one.round();
    one.before.put("renew", LeaderElectionTest::outage);
    one.round();
    assertThat(one.api).contains("does not answer");

    one.round();
    assertThat(one.api).isEqualTo(OPEN);
  }

  @ParameterizedTest
  @ValueSource(strings = {"prepare", "holder", "ahead", "records", "take", "records after take"})
  void aTakeoverThatFailsAtAnyCallIsRepeated(String call) {
    one.before.put(call, LeaderElectionTest::outage);
    one.round();
    assertThat(one.active).isFalse();
    assertThat(one.api).endsWith("cannot be used: connection lost");

    one.round();
    assertThat(one.api).isEqualTo(OPEN);
  }

  @Test
  void aRecordThatTheFormerLeaderAddsAtTheLastMomentIsAppliedFirst() {
    String record = MADE.next(one.ring, RingChange.of(one.ring).revoke("device-3"));
    one.before.put("take", () -> records.add(record));
    one.round();
    assertThat(one.active).isFalse();
    assertThat(heldUntil).as("the lease is given back").isEqualTo(time);
    assertThat(one.told())
        .first()
        .isInstanceOfSatisfying(
            CoordinatorCommand.TakeRecord.class,
            take -> assertThat(take.record()).isEqualTo(record));

    MADE.take(one.ring, RingChange.of(one.ring).revoke("device-3"));
    one.round();
    assertThat(one.api).isEqualTo(OPEN);
  }

  @ParameterizedTest
  @ValueSource(ints = {-1, 1})
  void aCandidateWithAWrongClockLeavesTheLeaseToAnother(int sign) {
    one.skew = Duration.ofSeconds(sign * (SignedRequest.CLOCK_SKEW_SECONDS + 1));
    two.skew = Duration.ofSeconds(sign * SignedRequest.CLOCK_SKEW_SECONDS);
    one.round();
    two.round();

    assertThat(one.api).contains(sign < 0 ? " s behind" : " s ahead of");
    assertThat(two.api).isEqualTo(OPEN);
  }

  @Test
  void aCandidateThatLosesItsMajorityDuringThePollGivesTheLeaseBack() {
    one.before.put("take", () -> one.seen = MINORITY);
    one.round();
    two.round();

    assertThat(one.api).contains("it sees 1 of 3 coordinators");
    assertThat(two.api).isEqualTo(OPEN);
  }

  @Test
  void ofTwoCandidatesWithoutAClusterOneFormsIt() {
    one.seen = OUTSIDE;
    two.seen = OUTSIDE;
    for (int i = 0; i < 3; i++) {
      one.round();
      two.round();
      pass(LeadershipState.FOUND_AFTER);
    }

    assertThat(List.of(one.clustersFormed, two.clustersFormed)).containsExactly(1, 0);
    assertThat(one.active).isFalse();
  }

  @Test
  void aLeaderThatCannotReadTheJournalMakesWayAtOnce() {
    one.before.put("requests", LeaderElectionTest::outage);
    restarts(one, one::round, "the journal cannot be read: connection lost");

    two.round();
    assertThat(two.api).isEqualTo(OPEN);
  }

  @Test
  void aStandbyRepeatsAFailedReadingOfTheJournal() {
    two.round();
    one.before.put("lastEnded", LeaderElectionTest::outage);
    one.round();
    assertThat(one.told()).isEmpty();

    one.round();
    one.round();
    assertThat(one.told()).singleElement().isInstanceOf(CoordinatorCommand.Remember.class);
  }

  @Test
  void aFailureThatIsNoOutageStopsTheNode() {
    one.recordsDamaged = true;

    assertThatThrownBy(one::poll)
        .isInstanceOf(NodeStopException.class)
        .hasMessage("a record is damaged");
  }

  @Test
  void theApiStaysClosedIfTheLeaseCameIntoDoubtWhileTheJournalWasRead() {
    one.poll();
    one.before.put("renew", LeaderElectionTest::outage);
    one.poll();
    one.finish(one.calls.remove());
    assertThat(one.api).isNotEqualTo(OPEN);

    one.poll();
    assertThat(one.api).isEqualTo(OPEN);
  }

  @Test
  void aLeaderOutlivesTheFailureOfAReadingThatItBeganAsAStandby() {
    Runnable late = slowReadOfStandby();
    one.round();
    one.before.put("lastEnded", LeaderElectionTest::outage);
    one.finish(late);
    one.round();

    assertThat(one.api).isEqualTo(OPEN);
  }

  @Test
  void aStandbysListDoesNotReplaceThatOfTheLeader() {
    Runnable late = slowReadOfStandby();
    one.round();
    one.finish(late);

    assertThat(one.told()).singleElement().isInstanceOf(CoordinatorCommand.Serve.class);
  }

  @Test
  void aLeaderWhoseDiskHangsHandsOverButOneWithABusyDiskDoesNot() {
    for (int write = 1; write <= 3; write++) {
      one.pendingWrite = OptionalLong.of(write);
      one.round();
      pass(LeaderElection.DISK_HANGS_AFTER.minusSeconds(1));
      one.round();
    }
    assertThat(one.api).isEqualTo(OPEN);

    pass(Duration.ofSeconds(1));
    restarts(one, one::poll, "repair the disk");
    two.round();

    assertThat(two.api).isEqualTo(OPEN);
  }
}
