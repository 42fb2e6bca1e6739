package io.countersign.coordinator.internal.replication;

import io.countersign.coordinator.internal.replication.MemberStatus.Stage;
import io.countersign.protocol.internal.text.Causes;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.Executor;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes this coordinator found, join and leave the Raft group, as {@link Membership} decides. It
 * creates and deletes the member id, and starts and stops the Raft server.
 *
 * <pre>
 * stage                             step           next stage
 * EMPTY, OWN_JOURNAL, REGROUPING    Found          VOTER
 * any without an id, REGROUPING     Join           JOINING, and VOTER once the leader adds it
 * JOINING, VOTER, DAMAGED           Leave          OLD_REPLICA, or the stage before it joined
 * VOTER                             Abstain        DAMAGED, for as long as that step is decided
 * REGROUPING                        Resume         the stage that it had before the order
 * JOINING, VOTER                    (suspend)      FULL or REPAIRING, with its id
 * REPAIRING                           Repair           VOTER, once its journal is replaced
 * FULL                              (has room)     the stage that it had before
 * </pre>
 *
 * One thread takes the steps, and any may read the result.
 */
final class MemberLifecycle implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(MemberLifecycle.class);

  /** The pause before a damaged log is opened again, since its disk may only have been failing. */
  private static final Duration RETRY = Duration.ofSeconds(10);

  /**
   * The number of checks in a row that must fail before a running member's log counts as damaged.
   */
  private static final int LOG_CHECKS = 3;

  private final CoordinatorGroup.Setup setup;
  private final MemberFolder folder;
  private final CopySender sender;
  private final Executor threads;
  private final DatabaseImport databaseImport;
  private final DiskHealth disk;
  private final JournalRepairer repairer;

  /** Present while this coordinator has an id that it can use. */
  private volatile Optional<RunningMember> running = Optional.empty();

  private volatile Stage stageWhileStopped = Stage.OLD_REPLICA;

  /** The reason why this member must not vote, or an empty string. */
  private volatile String damage = "";

  /** The damage in the log of the running member, or an empty string. */
  private volatile String logDamage = "";

  private MonotonicTime lastStart = MonotonicTime.now();

  /** The order to start a new group, until that group has most coordinators. */
  private volatile Optional<RegroupOrder> order = Optional.empty();

  /** The id that this coordinator has while it regroups, repairs or lacks room. */
  private volatile Optional<MemberFolder.Identity> idleIdentity = Optional.empty();

  MemberLifecycle(
      CoordinatorGroup.Setup setup,
      CopySender sender,
      DiskHealth disk,
      JournalRepairer repairer,
      Executor threads) {
    this.disk = disk;
    this.repairer = repairer;
    this.setup = setup;
    this.folder = setup.folder();
    this.sender = sender;
    this.threads = threads;
    this.databaseImport = new DatabaseImport(setup);
  }

  /** Returns the running Raft server and its parts, if this coordinator has a usable id. */
  Optional<RunningMember> running() {
    return running;
  }

  /** Returns the operator's order to start a new group, until that group has formed. */
  Optional<RegroupOrder> order() {
    return order;
  }

  /**
   * Begins the status that this coordinator reports to the others.
   *
   * @param duty gives the duty of a running member
   */
  MemberStatus.Builder status(Function<RaftMember, MemberStatus.Duty> duty) {
    Optional<RegroupOrder> ordered = order;
    MemberStatus.Builder status =
        running.map(current -> runningStatus(current, duty)).orElseGet(this::stoppedStatus);
    return ordered.map(status::order).orElse(status);
  }

  private MemberStatus.Builder runningStatus(
      RunningMember current, Function<RaftMember, MemberStatus.Duty> duty) {
    String problem = damage.isEmpty() ? logDamage : damage;
    RaftMember member = current.member();
    MemberStatus.Voters voters = member.voters();
    Stage stage = voters.ids().contains(member.id()) ? Stage.VOTER : Stage.JOINING;
    return statusIn(problem.isEmpty() ? stage : Stage.DAMAGED)
        .identity(member.id(), member.group())
        .server(duty.apply(member), member.term(), member.committed(), voters)
        .problem(problem.isEmpty() ? current.copies().problem() : problem);
  }

  private MemberStatus.Builder stoppedStatus() {
    String problem = damage.isEmpty() ? databaseImport.problem() : damage;
    Optional<MemberFolder.Identity> idle = idleIdentity;
    if (stageWhileStopped == Stage.REPAIRING && !repairer.problem().isEmpty()) {
      problem += "; " + repairer.problem();
    }
    MemberStatus.Builder status = statusIn(stageWhileStopped).problem(problem);
    return idle.map(own -> status.identity(own.id(), own.group())).orElse(status);
  }

  private MemberStatus.Builder statusIn(Stage stage) {
    return new MemberStatus.Builder(
        stage, setup.ring().sequence(), setup.clock().millis(), setup.apiPort());
  }

  /**
   * Restores the stage from the files on disk, and starts the Raft server if a usable id is stored.
   */
  void start() throws IOException {
    lastStart = MonotonicTime.now();
    order = folder.order();
    disk.refresh();
    try {
      Optional<MemberFolder.Identity> identity = folder.identity();
      if (order.isPresent()
          && !identity.map(MemberFolder.Identity::order).equals(order.map(RegroupOrder::serial))) {
        standAside(Stage.REGROUPING, identity, "");
      } else if (identity.isPresent()) {
        resume(identity.get());
      } else {
        standAside(stageWithoutId(), Optional.empty(), "");
      }
    } catch (IOException e) {
      disk.refresh();
      if (disk.isFull()) {
        standAside(Stage.FULL, Optional.empty(), ""); // A full disk damages nothing.
        return;
      }
      String found = "its Raft log cannot be used: " + Causes.of(e);
      if (stageWhileStopped != Stage.DAMAGED) {
        LOG.warn("this coordinator waits for a leader, to join again: {}", found);
      }
      standAside(Stage.DAMAGED, Optional.empty(), found);
    }
  }

  /**
   * Starts the Raft server under a stored id, unless the disk is full or the journal is damaged.
   */
  private void resume(MemberFolder.Identity identity) throws IOException {
    if (!MemberIds.coordinatorOf(identity.id()).equals(setup.name())
        || !MemberIds.isGroup(identity.group())) {
      throw new IOException(folder.identityFile() + " has no id of this coordinator");
    }
    if (disk.isFull()) {
      standAside(Stage.FULL, Optional.of(identity), "");
      return;
    }
    Optional<MemberFolder.Checkpoint> checkpoint = folder.checkpoint();
    if (checkpoint.isEmpty()) {
      folder.clearDamage(); // It copies the leader's journal anyway.
    } else if (setup.replica().journal().length() < checkpoint.get().journalBytes()) {
      folder.markDamaged(folder.journalFile() + " is shorter than this coordinator left it");
    }
    if (folder.isDamaged()) {
      standAside(Stage.REPAIRING, Optional.of(identity), folder.damage());
    } else {
      open(identity);
    }
  }

  private void open(MemberFolder.Identity identity) throws IOException {
    RunningMember started = RunningMember.open(setup, identity, sender, threads);
    damage = "";
    logDamage = "";
    running = Optional.of(started);
  }

  /** Sets what this coordinator reports while it runs no Raft server. */
  private void standAside(Stage stage, Optional<MemberFolder.Identity> identity, String problem) {
    idleIdentity = identity;
    damage = problem;
    stageWhileStopped = stage;
  }

  /** Returns true if the running member must stop voting, because of its disk or its journal. */
  boolean mustSuspend() {
    return running
        .filter(it -> disk.isFull() || (it.member().hasCheckpoint() && folder.isDamaged()))
        .isPresent();
  }

  /**
   * Stops the Raft server without a handover if it leads with a log that a handover would make
   * fail. The others then elect a leader, and this coordinator joins them under a new id.
   */
  void stopIfUnableToHandOver(Membership membership) throws IOException {
    String found = logDamage;
    Optional<RaftMember> leader = running.map(RunningMember::member).filter(RaftMember::isElected);
    if (!found.isEmpty()
        && leader.isPresent()
        && membership.successor().isPresent()
        && leader.get().hasLostOpenSegment()) {
      repairFiles(); // Notes how far the log had come, so that the next start finds the loss too.
      standAside(Stage.DAMAGED, Optional.empty(), found);
      stopServer();
    }
  }

  /** Stops the Raft server, and keeps the id. */
  void suspend() throws IOException {
    LOG.warn(
        "this coordinator stops voting until {}",
        disk.isFull() ? "its disk has room" : "it has repaired its journal");
    standAside(
        disk.isFull() ? Stage.FULL : Stage.REPAIRING,
        running.map(it -> it.member().identity()),
        "");
    stopServer();
    start();
  }

  /** Writes the running member's small files again where they are damaged. */
  synchronized void repairFiles() throws IOException {
    if (running.isPresent()) {
      running.get().member().repairFiles(folder);
    }
  }

  /**
   * Reads the running member's log. If it is damaged, the member takes a new id once the others
   * work without it. Until then it votes, because Ratis still knows in memory how far the log goes.
   */
  void checkLog(Pace pace) throws IOException {
    Optional<RunningMember> checked = running;
    String found = "";
    for (int check = 0; check < LOG_CHECKS && checked.isPresent(); check++) {
      try {
        checked.get().member().checkLog(pace);
        found = "";
        break;
      } catch (InterruptedIOException stopping) {
        throw stopping;
      } catch (IOException e) {
        found = "its Raft log is damaged: " + Causes.of(e);
        pace.afterReading(Scrubber.STEP_BYTES); // Lets Ratis finish what it is doing.
      }
    }
    synchronized (this) {
      logDamage = checked.equals(running) ? found : "";
    }
  }

  /** Returns the stage of a coordinator without an id, which depends on who wrote its journal. */
  private Stage stageWithoutId() throws IOException {
    if (folder.wasReplicated()) {
      return Stage.OLD_REPLICA;
    }
    return setup.replica().isEmpty() ? Stage.EMPTY : Stage.OWN_JOURNAL;
  }

  /** Takes the step that {@link Membership#next} decides on. */
  void advance(Membership membership) throws IOException {
    if (disk.isFull()) {
      return;
    }
    Stage stage = membership.own().stage();
    if (running.isEmpty()
        && (stage == Stage.FULL || (stage == Stage.DAMAGED && lastStart.isOlderThan(RETRY)))) {
      start();
      return;
    }
    Optional<RaftMember> member = running.map(RunningMember::member);
    long stored = member.map(RaftMember::stored).orElse(-1L);
    Membership.Step step = membership.next(stored, member.filter(RaftMember::isAdmitted).isEmpty());
    if (step instanceof Membership.Found) {
      foundGroup();
    } else if (step instanceof Membership.Join join) {
      LOG.info("this coordinator joins the coordinators' group");
      takeNewId(join.group(), /* founder= */ false);
    } else if (step instanceof Membership.Leave leave) {
      LOG.warn("this coordinator joins the group again, as a new member: {}", leave.why());
      if (stage == Stage.DAMAGED) {
        var _ = new SetAside(folder.journal()).note(leave.why());
      }
      giveUpId();
    } else if (step instanceof Membership.Repair repair) {
      Optional<MemberFolder.Checkpoint> checkpoint = folder.checkpoint();
      if (checkpoint.isEmpty() || repairer.attempt(repair.sources(), checkpoint.get())) {
        start();
      }
    } else if (step instanceof Membership.Abstain abstain) {
      damage = abstain.why();
    } else if (step instanceof Membership.Resume) {
      LOG.warn("the coordinators' group works, so this coordinator starts no new one");
      dropOrder();
      start();
    } else if (member.isPresent()) {
      damage = "";
      member.get().admit();
      if (stage == Stage.VOTER && membership.hasMajority()) {
        dropOrder();
      }
    }
  }

  /**
   * Prepares the journal as the operator's order says, if there is one, and starts a group with
   * this coordinator as its only member.
   */
  private void foundGroup() throws IOException {
    Optional<FormerDatabase.Login> database = order.flatMap(RegroupOrder::database);
    // Once a group has written the journal, that is newer than the database.
    if (database.isPresent() && !folder.wasReplicated()) {
      if (!databaseImport.attempt(database.get())) {
        return;
      }
    } else if (order.filter(it -> !it.fresh()).isPresent()) {
      if (folder.isDamaged()) {
        damage =
            "its journal is damaged, so it founds no group: name another coordinator with --from, or first restore this one from a backup";
        return;
      }
      synchronized (setup.archiver()) {
        Path aside = new SetAside(folder.journal()).keepReplica();
        int ended = setup.closer().closeAll();
        LOG.warn(
            "the new group ends {} open requests; the former journal is kept in {}", ended, aside);
      }
    }
    LOG.info("this coordinator founds the coordinators' group");
    takeNewId(UUID.randomUUID().toString(), /* founder= */ true);
  }

  /** Stores a new member id, and starts the Raft server under it. */
  private void takeNewId(String group, boolean founder) throws IOException {
    idleIdentity = Optional.empty();
    open(folder.create(setup.name(), group, founder));
  }

  /** Stops the Raft server, and sets the member id and the Raft log aside. */
  private void giveUpId() throws IOException {
    standAside(stageWithoutId(), Optional.empty(), "");
    close();
    folder.giveUpId();
  }

  private void dropOrder() throws IOException {
    if (order.isPresent()) {
      folder.dropOrder(order.get());
    }
    order = Optional.empty();
    idleIdentity = Optional.empty();
  }

  /** Stops Ratis and any copy. The id stays on the disk. */
  @Override
  public void close() throws IOException {
    try (repairer) {
      stopServer();
    }
  }

  private synchronized void stopServer() throws IOException {
    Optional<RunningMember> stopping = running;
    running = Optional.empty();
    if (stopping.isPresent()) {
      stopping.get().close();
    }
  }
}
