package io.countersign.coordinator.internal.replication;

import io.countersign.coordinator.internal.ca.CaStorage;
import io.countersign.coordinator.internal.ca.ReplicatedCaStorage;
import io.countersign.coordinator.internal.replication.MemberStatus.Duty;
import io.countersign.coordinator.internal.retention.ArchiveCopies;
import io.countersign.coordinator.internal.retention.EmbeddedArchiver;
import io.countersign.coordinator.journal.internal.JournalReplicator;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.Role;
import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.internal.io.DaemonThreads;
import io.countersign.protocol.internal.io.FreeSpace;
import io.countersign.protocol.internal.text.Causes;
import io.countersign.protocol.wire.RecordTaker;
import java.io.IOException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One coordinator's membership in the Raft group that replicates the coordinators' journal. The
 * node asks this class for the lease, which is the leader's right to serve clients, and passes it
 * the other coordinators' calls. A background thread keeps the group's voters equal to the
 * coordinators in the ring's configuration record, so that a new one joins without a command.
 * Thread-safe.
 */
public final class CoordinatorGroup implements PeerService, AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(CoordinatorGroup.class);
  private static final Duration TICK = Duration.ofMillis(100);

  /** The time for which a call of {@link #setWilling} counts. */
  private static final Duration WILLING_FOR = Duration.ofSeconds(5);

  private final Setup setup;
  private final ExecutorService threads = Executors.newCachedThreadPool(CoordinatorGroup::daemon);
  private final GroupWriter writer = new GroupWriter();
  private final DiskHealth disk;
  private final PeerFiles files;
  private final CheckedValues values;
  private final CopySender sender;
  private final MemberLifecycle lifecycle;
  private final PeerWatch peers;
  private final GroupRecords records;
  private final GroupArchiving archiving;
  private final Scrubber scrubber;
  private final CountDownLatch closing = new CountDownLatch(1);
  private final Thread membershipThread = daemon(this::maintainMembership);

  private volatile Optional<MonotonicTime> willingSince = Optional.empty();
  private volatile Optional<Throwable> failure = Optional.empty();
  private volatile String restore = "";
  private Future<?> votersChange = CompletableFuture.completedFuture(true);

  /**
   * The local coordinator's settings and services, which the Raft group uses.
   *
   * @param name this coordinator's name
   * @param recordFiles the coordinator's own store of configuration records
   * @param spareRecords repairs the files of that store
   * @param archiver moves old requests out of the replica's journal
   * @param closer ends the open requests in the journal when an operator orders a new group
   * @param formerDatabase fills that journal instead, if the order names a database
   */
  public record Setup(
      String name,
      int apiPort,
      Ring ring,
      RecordTaker.Keeper recordFiles,
      SpareRecords spareRecords,
      Replica replica,
      EmbeddedArchiver archiver,
      OpenRequestCloser closer,
      FormerDatabase formerDatabase,
      PeerLink link,
      InstantSource clock) {
    MemberFolder folder() {
      return new MemberFolder(replica.folder());
    }

    /** Returns this setup with a replica that has its CA database in another storage. */
    private Setup with(CaStorage values) {
      Replica other = new Replica(replica.folder(), replica.journal(), values, replica.known());
      return new Setup(
          name,
          apiPort,
          ring,
          recordFiles,
          spareRecords,
          other,
          archiver,
          closer,
          formerDatabase,
          link,
          clock);
    }
  }

  private CoordinatorGroup(Setup given, DiskHealth.Gauge gauge, Duration scrubInterval) {
    this.disk = new DiskHealth(given.replica(), gauge);
    this.files = new PeerFiles(given.replica().folder(), given.link(), this::otherCoordinators);
    this.values =
        new CheckedValues(
            given.replica(),
            files,
            disk,
            () -> member().filter(RaftMember::isCaughtUp).isPresent());
    this.setup = given.with(values);
    this.sender = new CopySender(setup.replica(), values, setup.archiver());
    JournalRepairer repairer = new JournalRepairer(setup, threads);
    this.lifecycle = new MemberLifecycle(setup, sender, disk, repairer, threads);
    this.records =
        new GroupRecords(setup.ring(), setup.recordFiles(), values, writer, setup.link());
    this.peers =
        new PeerWatch(
            setup.link(), threads, (name, status) -> records.fetch(name, status.record()));
    this.archiving =
        new GroupArchiving(
            values,
            writer,
            setup.link(),
            this::otherCoordinators,
            () -> lifecycle.running().map(RunningMember::machine));
    StorageChecks checks =
        new StorageChecks(
            setup, lifecycle, repairer, values, files, disk, cause -> failure = Optional.of(cause));
    setup.replica().journal().onDamage(checks::onJournalDamage);
    this.scrubber = checks.scrubber(scrubInterval);
  }

  /** Starts to take part in the background. */
  public static CoordinatorGroup start(Setup setup) {
    return start(setup, FreeSpace::of, Scrubber.INTERVAL);
  }

  /** Starts with another measure of free space and another interval of checks, for tests. */
  static CoordinatorGroup start(Setup setup, DiskHealth.Gauge gauge, Duration scrubInterval) {
    CoordinatorGroup group = new CoordinatorGroup(setup, gauge, scrubInterval);

    setup.archiver().follow(group.archiving);
    group.writer.start();
    group.membershipThread.start();
    group.scrubber.start();
    return group;
  }

  private static Thread daemon(Runnable work) {
    return DaemonThreads.create("coordinator-group", work);
  }

  /** Returns the writer that commits the journal's writes to the group. */
  public JournalReplicator journalWriter() {
    return writer;
  }

  /** Returns the writer that commits the CA database's writes to the group. */
  public ReplicatedCaStorage.Replicator caWriter() {
    return writer;
  }

  /** Returns this coordinator's CA database for reading, which repairs a value that is damaged. */
  public CaStorage caReader() {
    return values;
  }

  /** Returns why this coordinator takes no new requests, if its disk has too little room. */
  public Optional<String> lackOfRoom() {
    return Optional.of(disk.report().lowRoom())
        .filter(why -> !why.isEmpty())
        .map(why ->
            "the disk of %s is nearly full: %s. Free some space".formatted(setup.name(), why));
  }

  /** Returns the store of configuration records, which shares them with the other members. */
  public GroupRecords records() {
    return records;
  }

  /** Returns the check that all members have written an archive of expired certificates. */
  public ArchiveCopies certificateArchives() {
    return archiving;
  }

  /** Returns why the node must restart, if its disk or Ratis has failed. */
  public Optional<Throwable> failure() {
    return failure;
  }

  /**
   * Tells the others of this coordinator's last restore, so that whichever serves can report it.
   */
  public void announceRestore(String id) {
    restore = id;
  }

  /** Says whether this coordinator would serve if it led. Call it every second. */
  public void setWilling(boolean willing) {
    willingSince = willing ? Optional.of(MonotonicTime.now()) : Optional.empty();
  }

  /** Takes the lease if this coordinator leads a group with most of the ring's coordinators. */
  public boolean takeLease() {
    Optional<RaftMember> leader = member().filter(RaftMember::isLeader);
    return leader.isPresent()
        && !lifecycle.mustSuspend()
        && membership().hasMajority()
        && !membership().hasBetterLeader()
        && writer.take(leader.get());
  }

  /** Returns false if the lease is lost. */
  public boolean renewLease() {
    return writer.renew();
  }

  /** Returns true if this coordinator can be sure enough of its lease to answer from memory. */
  public boolean isLeaseCurrent() {
    return writer.isCurrent();
  }

  /** Gives up the lease, and asks another coordinator to take over at once. */
  public void releaseLease() {
    writer.release();
    setWilling(false);
    handOver(membership());
  }

  /** Returns the other coordinator that serves clients. A claim from an older term is ignored. */
  public Optional<String> servingPeer() {
    long ownTerm = member().map(RaftMember::term).orElse(Long.MIN_VALUE);
    return peers.fresh().entrySet().stream()
        .filter(peer -> peer.getValue().duty() == Duty.SERVING)
        .filter(peer -> peer.getValue().term() >= ownTerm)
        .map(Map.Entry::getKey)
        .findFirst();
  }

  /** Returns why no coordinator can serve, if this one knows. */
  public Optional<String> obstacle() {
    return new OutageReasons(membership()).first();
  }

  /** Returns true if this coordinator is a voter, and so could take over. */
  public boolean hasVote() {
    return status().stage() == MemberStatus.Stage.VOTER;
  }

  /** Returns the status of each coordinator that answers, and why the others do not. */
  public GroupState state() {
    Map<String, MemberStatus> answering = new TreeMap<>(peers.fresh());
    answering.put(setup.name(), status());
    Map<String, String> silent = new TreeMap<>();
    otherCoordinators().stream()
        .filter(name -> !answering.containsKey(name))
        .forEach(name -> silent.put(name, peers.failure(name)));
    return new GroupState(setup.name(), answering, silent);
  }

  /** Returns how far this coordinator's clock is ahead of the others'. */
  public Duration clockAhead() {
    return peers.clockAhead(setup.clock().instant());
  }

  @Override
  public byte[] answer(String caller, PeerCall call, byte[] request) throws IOException {
    return switch (call) {
      case STATUS -> {
        setup.link().learn(caller, MemberStatus.read(caller, request).apiPort());
        yield Json.write(status());
      }
      case VOTE -> running().calls().vote(caller, request);
      case APPEND -> running().calls().append(caller, request);
      case SNAPSHOT -> running().calls().snapshot(caller, request);
      case TAKE_OVER -> running().calls().takeOver(caller, request);
      case COPY -> copyPage(caller, PeerCall.read(request, CopySender.PageRequest.class));
      case FILE -> files.answer(request);
      case RECORD -> records.answer(request);
      case ARCHIVE -> archiving.answer(request);
    };
  }

  private byte[] copyPage(String caller, CopySender.PageRequest request) throws IOException {
    running().requireMaySend(request, setup.folder());
    return sender.page(caller, request);
  }

  /** Returns this coordinator's Raft server, if it has joined a group. */
  private Optional<RaftMember> member() {
    return lifecycle.running().map(RunningMember::member);
  }

  private RunningMember running() throws IOException {
    return lifecycle.running().orElseThrow(() -> new IOException("it is not in the group"));
  }

  /** Returns the status that this coordinator reports to the others. */
  MemberStatus status() {
    return lifecycle
        .status(this::dutyOf)
        .heard(peers.heard())
        .storage(restore, disk.report())
        .build();
  }

  private Duty dutyOf(RaftMember member) {
    if (member.isLeader()) {
      return writer.holdsLease() ? Duty.SERVING : Duty.LEADING;
    }
    return isReady() ? Duty.READY : Duty.UNREADY;
  }

  /**
   * Returns true if this coordinator is willing to serve, and its clock agrees with the others'.
   * The serving coordinator expires requests by its own clock, so a wrong one would lose them.
   */
  private boolean isReady() {
    return willingSince.filter(since -> !since.isOlderThan(WILLING_FOR)).isPresent()
        && clockAhead().abs().toSeconds() <= SignedRequest.CLOCK_SKEW_SECONDS;
  }

  /** Returns the names of the ring's coordinators that are not revoked. */
  private List<String> coordinators() {
    return setup.ring().inForce(Role.COORDINATOR).stream().map(Ring.Party::name).toList();
  }

  private List<String> otherCoordinators() {
    return coordinators().stream().filter(name -> !name.equals(setup.name())).toList();
  }

  private Membership membership() {
    return new Membership(setup.name(), coordinators(), status(), peers.fresh(), lifecycle.order());
  }

  /**
   * Polls the other coordinators and takes the next membership step, until the group is closed. Any
   * failure ends this loop, and the node then restarts.
   */
  private void maintainMembership() {
    try {
      lifecycle.start();
      do {
        peers.poll(otherCoordinators(), status());
        sender.closeIdleCopies();
        disk.refresh();

        if (lifecycle.mustSuspend()) {
          releaseLease();
          lifecycle.suspend();
        }
        member().flatMap(RaftMember::failure).ifPresent(cause -> failure = Optional.of(cause));
        if (failure.isEmpty() && peers.hasAskedAll()) {
          Membership membership = membership();
          lifecycle.stopIfUnableToHandOver(membership);
          lifecycle.advance(membership());
          Optional<RaftMember> leader = member().filter(RaftMember::isLeader);
          if (leader.isPresent() && leader.get().isAdmitted()) {
            lead(leader.get(), membership);
          }
        }
      } while (failure.isEmpty() && !closing.await(TICK.toMillis(), TimeUnit.MILLISECONDS));
    } catch (IOException | InterruptedException | RuntimeException e) {
      failure = Optional.of(e);
    } finally {
      writer.release();
    }
  }

  /**
   * Does a leader's periodic work: hands over if it cannot serve or another is better at it, and
   * changes the voters to match the configuration record.
   */
  private void lead(RaftMember member, Membership membership) throws IOException {
    boolean cannotServe = !writer.holdsLease() && !isReady();
    if ((cannotServe || membership.hasBetterLeader()) && membership.hasMajority()) {
      handOver(membership);
    }
    Optional<List<String>> voters = membership.nextVoters();
    if (voters.isPresent() && votersChange.isDone()) {
      LOG.info("the coordinators' group changes to {}", String.join(", ", voters.get()));
      votersChange = member.changeVoters(voters.get());
    }
  }

  /** Asks another voter to become the leader, if this coordinator leads and another is ready. */
  private void handOver(Membership membership) {
    Optional<RaftMember> member = member();
    Optional<String> successor = membership.successor();
    try {
      if (member.isPresent() && successor.isPresent() && membership.own().duty().leads()) {
        member.get().handOver(successor.get());
      }
    } catch (IOException e) {
      LOG.info("{} has not taken over: {}", successor.orElse(""), Causes.of(e));
    }
  }

  @Override
  public void close() throws IOException {
    closing.countDown();
    writer.release();
    scrubber.close();
    try {
      membershipThread.join();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    try (sender;
        writer) {
      lifecycle.close();
    } finally {
      threads.shutdownNow();
    }
  }
}
