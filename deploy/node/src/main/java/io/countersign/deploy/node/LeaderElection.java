package io.countersign.deploy.node;

import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import akka.actor.typed.ChildFailed;
import akka.actor.typed.DispatcherSelector;
import akka.actor.typed.PostStop;
import akka.actor.typed.javadsl.AbstractBehavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Adapter;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.Receive;
import akka.actor.typed.javadsl.TimerScheduler;
import akka.cluster.Cluster;
import akka.persistence.Persistence;
import io.countersign.coordinator.Coordinator;
import io.countersign.coordinator.CoordinatorCommand;
import io.countersign.coordinator.RequestDirectory;
import io.countersign.coordinator.shared.Lease;
import io.countersign.deploy.cluster.Coordinators;
import io.countersign.deploy.cluster.RingSetup;
import io.countersign.protocol.internal.text.Causes;
import io.countersign.protocol.wire.SealedEnvelope;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.sql.SQLException;
import java.time.Duration;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The leader election actor of one of several coordinators. As a standby, its {@link Coordinator}
 * applies configuration records and tracks the devices. Once it holds the lease it serves requests,
 * until {@link LeadershipState} decides that the process must exit.
 */
final class LeaderElection extends AbstractBehavior<LeaderElection.Message> {
  private static final Duration POLL = Duration.ofMillis(700);

  /** Appended to the status of a standby that could not take over now. */
  private static final String NOT_READY = "; this one is not yet among its coordinators";

  /** New configuration records are fetched once in this many polls. */
  private static final int POLLS_PER_RECORD_FETCH = 6;

  /** Time after which an unfinished write of the audit log counts as a disk that hangs. */
  static final Duration DISK_HANGS_AFTER = Duration.ofSeconds(30);

  sealed interface Message {}

  /** An envelope to forward to the coordinator. */
  record Arrived(SealedEnvelope envelope) implements Message {}

  private record Poll() implements Message {}

  /**
   * The result of a poll, or its failure.
   *
   * @param asked when the poll began; the lease may have expired since
   */
  private record Polled(
      Duration asked, LeasePoller.@Nullable Result result, @Nullable Throwable failure)
      implements Message {}

  /**
   * The result of a journal read: a command for the coordinator, or the failure.
   *
   * @param asStandby true if the read began before this coordinator was elected
   */
  private record JournalRead(
      boolean asStandby, @Nullable CoordinatorCommand command, @Nullable Throwable failure)
      implements Message {}

  /**
   * The election's collaborators.
   *
   * @param requests lists the stored requests
   * @param lastEnded lists only those that ended recently
   * @param coordinator stays on standby until it is told to serve
   * @param serving called to open the HTTP API
   * @param standing called to put the HTTP API on standby, with the explanation for clients
   * @param pendingWrite gives the number of the audit log's unfinished write
   * @param foundAfter the time without a cluster after which this coordinator forms one
   */
  record Parts(
      LeasePoller watch,
      BlockingCall<RequestDirectory> requests,
      BlockingCall<RequestDirectory> lastEnded,
      Behavior<CoordinatorCommand> coordinator,
      Consumer<ActorRef<CoordinatorCommand>> serving,
      Consumer<String> standing,
      Supplier<OptionalLong> pendingWrite,
      Duration foundAfter) {}

  /** The process in which the election runs. */
  interface Host {
    /** Reads a monotonic clock. */
    Duration now();

    Executor blocking();

    Coordinators seen();

    void formCluster();

    /** Tells the cluster's actors that this coordinator is the active one. */
    void markActive();
  }

  private final TimerScheduler<Message> timers;
  private final Parts parts;
  private final LeadershipState leadership;
  private final Host host;
  private final ActorRef<CoordinatorCommand> coordinator;

  /** True once this coordinator has been elected. */
  private boolean serving;

  /** True once the journal is loaded, or while a standby is loading recently finished requests. */
  private boolean journalLoaded;

  /** True if the last poll found that the lease is ours. */
  private boolean confirmed;

  /** True while the HTTP API serves requests. */
  private boolean answering;

  private OptionalLong pendingWrite = OptionalLong.empty();
  private Duration pendingSince = Duration.ZERO;
  private long polls;
  private String lastStatus = "";

  private LeaderElection(
      ActorContext<Message> context, TimerScheduler<Message> timers, Parts parts, Host host) {
    super(context);
    this.timers = timers;
    this.parts = parts;
    this.host = host;
    this.leadership = new LeadershipState(parts.foundAfter());
    this.coordinator = context.spawn(parts.coordinator(), "coordinator");
    context.watch(coordinator);
    context.getSelf().tell(new Poll());
  }

  static Behavior<Message> create(Parts parts) {
    return Behaviors.setup(context -> {
      var _ = Persistence.get(Adapter.toClassic(context.getSystem())); // Connect early.
      return create(parts, new ClusterNode(context.getSystem()));
    });
  }

  static Behavior<Message> create(Parts parts, Host host) {
    return Behaviors.setup(context ->
        Behaviors.withTimers(timers -> new LeaderElection(context, timers, parts, host)));
  }

  @Override
  public Receive<Message> createReceive() {
    return newReceiveBuilder()
        .onMessage(Arrived.class, this::onArrived)
        .onMessage(Poll.class, poll -> onPoll())
        .onMessage(Polled.class, this::onPolled)
        .onMessage(JournalRead.class, this::onJournalRead)
        .onSignal(ChildFailed.class, this::onFailed)
        .onSignal(PostStop.class, stop -> onStop())
        .build();
  }

  private Behavior<Message> onArrived(Arrived message) {
    coordinator.tell(new CoordinatorCommand.FromNetwork(message.envelope()));
    return this;
  }

  private Behavior<Message> onPoll() {
    Duration asked = host.now();
    requireWorkingDisk(asked);
    LeadershipState.LeaseAction leaseAction = leadership.leaseAction(host.seen(), asked);
    boolean askRecords = polls++ % POLLS_PER_RECORD_FETCH == 0;
    getContext()
        .pipeToSelf(
            CompletableFuture.supplyAsync(
                unchecked(() -> parts.watch().poll(leaseAction, askRecords)), host.blocking()),
            (result, failure) -> new Polled(asked, result, failure));
    return this;
  }

  /** Stops the node if its disk hangs. The lease goes first, since stopping may hang as well. */
  private void requireWorkingDisk(Duration now) {
    OptionalLong write = parts.pendingWrite().get();
    if (write.isEmpty() || !write.equals(pendingWrite)) {
      pendingWrite = write;
      pendingSince = now;
    } else if (now.minus(pendingSince).compareTo(DISK_HANGS_AFTER) >= 0) {
      NodeStopException stop =
          ended(
              "a write of its audit log has hung for %d s: repair the disk"
                  .formatted(DISK_HANGS_AFTER.toSeconds()));
      parts.watch().leave();
      throw stop;
    }
  }

  /** Reads the journal on the blocking dispatcher, for a command to the coordinator. */
  private void list(BlockingCall<CoordinatorCommand> reading) {
    boolean asStandby = !serving;
    getContext()
        .pipeToSelf(
            CompletableFuture.supplyAsync(unchecked(reading), host.blocking()),
            (command, failure) -> new JournalRead(asStandby, command, failure));
  }

  private static <T> Supplier<T> unchecked(BlockingCall<T> work) {
    return () -> {
      try {
        return work.read();
      } catch (SQLException e) {
        throw new DatabaseOutage(e);
      } catch (IOException e) {
        throw new UncheckedIOException(Causes.of(e), e);
      }
    };
  }

  private Behavior<Message> onPolled(Polled message) {
    requireOutage(message.failure());
    LeasePoller.Result result = message.result();
    if (result != null && !result.records().isEmpty()) {
      // The coordinator finds the others in its store. It trusts only their signatures (I3).
      coordinator.tell(
          new CoordinatorCommand.TakeRecord(
              result.records().get(0), getContext().getSystem().ignoreRef()));
    }
    LeadershipState.LeaseOwner answer =
        result == null
            ? LeadershipState.LeaseOwner.NONE
            : result.ours() ? LeadershipState.LeaseOwner.OURS : LeadershipState.LeaseOwner.ANOTHERS;
    confirmed = answer == LeadershipState.LeaseOwner.OURS;
    carryOut(leadership.after(answer, host.seen(), message.asked()));
    if (serving) {
      answerWhileOurs();
    } else {
      if (result != null && !journalLoaded) {
        journalLoaded = true;
        list(() -> new CoordinatorCommand.Remember(parts.lastEnded().read()));
      }
      reportStandby(message);
    }
    timers.startSingleTimer(new Poll(), POLL);
    return this;
  }

  /**
   * Serves the HTTP API only while the lease is confirmed. If the database session was lost,
   * another coordinator may have accepted requests that this one does not know.
   */
  private void answerWhileOurs() {
    if (confirmed && !answering && journalLoaded) {
      answering = true;
      parts.serving().accept(coordinator);
    } else if (!confirmed && answering) {
      answering = false;
      parts.standing().accept("the coordinators' database does not answer");
    }
  }

  private Behavior<Message> onJournalRead(JournalRead message) {
    requireOutage(message.failure());
    if (serving && message.asStandby()) {
      return this; // The read that the election began covers it.
    }
    if (message.command() != null) {
      coordinator.tell(message.command());
      if (message.command() instanceof CoordinatorCommand.Serve) {
        getContext().getLog().info("this coordinator is now the active one");
        journalLoaded = true;
        answerWhileOurs();
      }
    } else if (serving) {
      throw ended("the journal cannot be read: " + cause(message.failure()));
    } else {
      journalLoaded = false;
    }
    return this;
  }

  /** Stops the node on any failure other than a database outage, which is retried. */
  private static void requireOutage(@Nullable Throwable failure) {
    if (failure != null && failure.getCause() instanceof NodeStopException stop) {
      throw stop;
    }
    if (failure != null && !isOutage(failure)) {
      throw new NodeStopException(Failures.exitOf(failure), cause(failure), failure);
    }
  }

  private static boolean isOutage(Throwable failure) {
    return failure instanceof DatabaseOutage || failure.getCause() instanceof DatabaseOutage;
  }

  private void carryOut(LeadershipState.Decision decision) {
    switch (decision) {
      case NOTHING -> {}
      case FORM_CLUSTER -> {
        getContext().getLog().info("no cluster found: this coordinator forms one");
        host.formCluster();
      }
      case SERVE -> {
        serving = true;
        host.markActive();
        journalLoaded = false; // Until it knows every open request.
        list(() -> new CoordinatorCommand.Serve(parts.requests().read()));
      }
      case LEAVE -> parts.watch().leave();
      case EXIT_LEASE_LOST -> throw ended("another coordinator holds the lease, or may soon");
      case EXIT_LEASE_EXPIRED -> throw ended("the coordinators' database cannot be reached");
      case EXIT_NO_MAJORITY -> throw ended("it sees no majority of the ring's coordinators");
    }
  }

  private NodeStopException ended(String why) {
    String what = "this coordinator restarts as a standby: " + why;
    parts.standing().accept(what);
    return new NodeStopException(NodeExit.STANDBY, what, null);
  }

  /** Updates the standby's explanation for API clients, and logs it when it changes. */
  private void reportStandby(Polled message) {
    Coordinators seen = host.seen();
    String status;
    if (message.result() == null) {
      status = "the coordinators' database cannot be used: " + cause(message.failure());
    } else if (message.result().other().isPresent()) {
      Lease.Holder holder = message.result().other().get();
      status =
          holder.coordinator()
              + " answers for the ring, at "
              + holder.api()
              + (seen.isMajority() && message.result().ineligible().isEmpty() ? "" : NOT_READY);
    } else if (!seen.isMajority() && message.result().ineligible().isEmpty()) {
      status =
          "it sees %d of %d coordinators, and needs a majority"
              .formatted(Math.max(1, seen.there().size()), seen.all());
    } else {
      status = message.result().ineligible().orElse("no coordinator is active yet");
    }
    if (!status.equals(lastStatus)) {
      lastStatus = status;
      getContext().getLog().info("this coordinator stands by: {}", status);
    }
    parts.standing().accept(status);
  }

  private static String cause(@Nullable Throwable failure) {
    Throwable root = failure;
    while (root != null && root.getCause() != null) {
      root = root.getCause();
    }
    return root == null ? "" : String.valueOf(root.getMessage());
  }

  private Behavior<Message> onFailed(ChildFailed failed) {
    throw new NodeStopException(
        Failures.exitOf(failed.getCause()),
        "the coordinator failed: " + failed.getCause(),
        failed.getCause());
  }

  private Behavior<Message> onStop() {
    parts.watch().leave();
    return this;
  }

  private record ClusterNode(ActorSystem<?> system) implements Host {
    @Override
    public Duration now() {
      return Duration.ofNanos(System.nanoTime());
    }

    @Override
    public Executor blocking() {
      return system.dispatchers().lookup(DispatcherSelector.blocking());
    }

    @Override
    public Coordinators seen() {
      return Coordinators.seen(system);
    }

    @Override
    public void formCluster() {
      Cluster cluster = Cluster.get(system);
      cluster.join(cluster.selfAddress());
    }

    @Override
    public void markActive() {
      RingSetup.of(system).serve();
    }
  }

  /** A blocking call, which may use a database. */
  @FunctionalInterface
  interface BlockingCall<T> {
    T read() throws SQLException, IOException;
  }

  /** An unchecked wrapper for a failed database call. */
  private static final class DatabaseOutage extends RuntimeException {
    private static final long serialVersionUID = 1L;

    DatabaseOutage(SQLException cause) {
      super(cause);
    }
  }
}
