package io.countersign.deploy.node;

import akka.actor.typed.ActorRef;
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
import io.countersign.coordinator.shared.Lease;
import io.countersign.coordinator.shared.SharedJournal;
import io.countersign.deploy.cluster.Coordinators;
import io.countersign.deploy.cluster.RingSetup;
import io.countersign.protocol.wire.SealedEnvelope;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.sql.SQLException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * One of a ring's coordinators on a shared database (I6): it stands by, obeying the ring's records
 * and knowing the devices, until it has the {@link Lease}; then its {@link Coordinator} serves,
 * until {@link Tenure} says that this process must end.
 */
final class Succession extends AbstractBehavior<Succession.Message> {
  private static final Duration LOOK = Duration.ofMillis(700);

  /** What a standby says besides that could not take over now. */
  private static final String NOT_READY = "; this one is not yet among its coordinators";

  /** New records are asked for with every so many looks. */
  private static final int LOOKS_PER_RECORDS = 6;

  sealed interface Message {}

  /** For the coordinator. */
  record Arrived(SealedEnvelope envelope) implements Message {}

  private record Look() implements Message {}

  /**
   * What a look found, or why it found nothing.
   *
   * @param asked when it began: the lease may have ended since
   */
  private record Seen(Duration asked, LeaseWatch.@Nullable Found found, @Nullable Throwable failure)
      implements Message {}

  /** What the journal holds was read; the coordinator is told it. */
  private record Listed(@Nullable CoordinatorCommand told, @Nullable Throwable failure)
      implements Message {}

  /**
   * What it is given.
   *
   * @param journal which requests there are
   * @param coordinator stands by until it is told to serve
   * @param serving is called when it does
   * @param standing is told who answers for the ring, for whoever asks here
   */
  record Parts(
      LeaseWatch watch,
      SharedJournal journal,
      Behavior<CoordinatorCommand> coordinator,
      Consumer<ActorRef<CoordinatorCommand>> serving,
      Consumer<String> standing) {}

  private final TimerScheduler<Message> timers;
  private final Parts parts;
  private final Tenure tenure = new Tenure();
  private final Executor disk;
  private final ActorRef<CoordinatorCommand> coordinator;

  /** Whether this coordinator serves, or begins to. */
  private boolean serving;

  /** Whether it was told what ended lately. */
  private boolean remembers;

  /** Whether {@code /v1} is served here now. */
  private boolean answering;

  private long looks;
  private String said = "";

  private Succession(ActorContext<Message> context, TimerScheduler<Message> timers, Parts parts) {
    super(context);
    this.timers = timers;
    this.parts = parts;
    this.disk = context.getSystem().dispatchers().lookup(DispatcherSelector.blocking());
    Persistence unused = Persistence.get(Adapter.toClassic(context.getSystem())); // It connects.
    this.coordinator = context.spawn(parts.coordinator(), "coordinator");
    context.watch(coordinator);
    context.getSelf().tell(new Look());
  }

  static Behavior<Message> create(Parts parts) {
    return Behaviors.setup(
        context -> Behaviors.withTimers(timers -> new Succession(context, timers, parts)));
  }

  @Override
  public Receive<Message> createReceive() {
    return newReceiveBuilder()
        .onMessage(Arrived.class, this::onArrived)
        .onMessage(Look.class, look -> onLook())
        .onMessage(Seen.class, this::onSeen)
        .onMessage(Listed.class, this::onListed)
        .onSignal(ChildFailed.class, this::onFailed)
        .onSignal(PostStop.class, stop -> onStop())
        .build();
  }

  private Behavior<Message> onArrived(Arrived message) {
    coordinator.tell(new CoordinatorCommand.FromNetwork(message.envelope()));
    return this;
  }

  private Behavior<Message> onLook() {
    Duration asked = Duration.ofNanos(System.nanoTime());
    Tenure.Wish wish = tenure.wish(seen(), asked);
    boolean askRecords = looks++ % LOOKS_PER_RECORDS == 0;
    getContext()
        .pipeToSelf(
            CompletableFuture.supplyAsync(away(() -> parts.watch().look(wish, askRecords)), disk),
            (found, failure) -> new Seen(asked, found, failure));
    return this;
  }

  /** Reads on a thread that may wait what the coordinator is then told. */
  private void list(Reading<CoordinatorCommand> reading) {
    getContext()
        .pipeToSelf(
            CompletableFuture.supplyAsync(away(reading), disk),
            (told, failure) -> new Listed(told, failure));
  }

  private static <T> Supplier<T> away(Reading<T> work) {
    return () -> {
      try {
        return work.read();
      } catch (SQLException e) {
        throw new DatabaseAway(e);
      } catch (IOException e) {
        throw new UncheckedIOException(String.valueOf(e.getMessage()), e);
      }
    };
  }

  private Coordinators seen() {
    return Coordinators.seen(getContext().getSystem());
  }

  private Behavior<Message> onSeen(Seen message) {
    requireAway(message.failure());
    LeaseWatch.Found found = message.found();
    if (found != null && !found.records().isEmpty()) {
      // One after the other; the swa key's signature alone counts (I3).
      coordinator.tell(
          new CoordinatorCommand.TakeRecord(
              found.records().get(0), getContext().getSystem().ignoreRef()));
    }
    Tenure.Answer answer =
        found == null
            ? Tenure.Answer.NONE
            : found.ours() ? Tenure.Answer.OURS : Tenure.Answer.ANOTHERS;
    move(tenure.after(answer, seen(), message.asked()));
    if (serving) {
      answerWhileOurs(answer == Tenure.Answer.OURS);
    } else {
      if (found != null && !remembers) {
        remembers = true;
        list(() -> new CoordinatorCommand.Remember(parts.journal().lastEnded()));
      }
      say(message);
    }
    timers.startSingleTimer(new Look(), LOOK);
    return this;
  }

  /**
   * Another may have accepted requests that are not known here: its session with the lease ended.
   */
  private void answerWhileOurs(boolean ours) {
    if (ours && !answering && remembers) {
      answering = true;
      parts.serving().accept(coordinator);
    } else if (!ours && answering) {
      answering = false;
      parts.standing().accept("the coordinators' database does not answer");
    }
  }

  private Behavior<Message> onListed(Listed message) {
    requireAway(message.failure());
    if (message.told() != null) {
      coordinator.tell(message.told());
      if (message.told() instanceof CoordinatorCommand.Serve) {
        getContext().getLog().info("this coordinator answers for the ring from now on");
        remembers = true;
        answerWhileOurs(true);
      }
    } else if (serving) {
      throw ended("the journal cannot be read: " + cause(message.failure()));
    } else {
      remembers = false;
    }
    return this;
  }

  /** Only a database that is away is waited for. */
  private static void requireAway(@Nullable Throwable failure) {
    if (failure != null && !isAway(failure)) {
      throw new NodeStopException(Failures.exitOf(failure), cause(failure), failure);
    }
  }

  private static boolean isAway(Throwable failure) {
    return failure instanceof DatabaseAway || failure.getCause() instanceof DatabaseAway;
  }

  private void move(Tenure.Move move) {
    switch (move) {
      case NOTHING -> {}
      case FOUND -> {
        getContext().getLog().info("no cluster answers: this coordinator founds one");
        Cluster cluster = Cluster.get(getContext().getSystem());
        cluster.join(cluster.selfAddress());
      }
      case SERVE -> {
        serving = true;
        RingSetup.of(getContext().getSystem()).serve();
        remembers = false; // Until it knows every open request.
        list(() -> new CoordinatorCommand.Serve(parts.journal().requests()));
      }
      case LEAVE -> parts.watch().leave();
      case END_DEPOSED -> throw ended("another coordinator answers for the ring");
      case END_UNREACHED -> throw ended("the coordinators' database cannot be reached");
      case END_ALONE -> throw ended("it sees no majority of the ring's coordinators");
    }
  }

  private NodeStopException ended(String why) {
    String what = "this coordinator begins anew as a standby: " + why;
    parts.standing().accept(what);
    return new NodeStopException(NodeExit.STANDBY, what, null);
  }

  /** Tells who asks here where to ask, and the log when that changes. */
  private void say(Seen message) {
    Coordinators seen = seen();
    String who;
    if (message.found() == null) {
      who = "the coordinators' database cannot be used: " + cause(message.failure());
    } else if (message.found().other().isPresent()) {
      Lease.Holder holder = message.found().other().get();
      who =
          holder.coordinator()
              + " answers for the ring, at "
              + holder.api()
              + (seen.isMajority() ? "" : NOT_READY);
    } else if (!seen.isMajority()) {
      who =
          "it sees %d of %d coordinators, and needs a majority"
              .formatted(Math.max(1, seen.there().size()), seen.all());
    } else {
      who = message.found().unfit().orElse("nobody answers for the ring yet");
    }
    if (!who.equals(said)) {
      said = who;
      getContext().getLog().info("this coordinator stands by: {}", who);
    }
    parts.standing().accept(who);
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

  /** Something that waits for the database. */
  @FunctionalInterface
  private interface Reading<T> {
    T read() throws SQLException, IOException;
  }

  /** The database did not answer, or not what it should. */
  private static final class DatabaseAway extends RuntimeException {
    private static final long serialVersionUID = 1L;

    DatabaseAway(SQLException cause) {
      super(cause);
    }
  }
}
