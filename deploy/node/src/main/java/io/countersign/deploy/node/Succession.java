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
 * The leader election actor of a coordinator that shares a database with others. As a standby, its {@link Coordinator} applies configuration records and tracks the devices. Once it holds the {@link Lease} it serves requests, until {@link Tenure} decides that the process must exit.
 */
final class Succession extends AbstractBehavior<Succession.Message> {
  private static final Duration LOOK = Duration.ofMillis(700);

  /**
   * Appended to the status of a standby that could not take over now.
   */
  private static final String NOT_READY = "; this one is not yet among its coordinators";

  /**
   * New configuration records are fetched once in this many polls.
   */
  private static final int LOOKS_PER_RECORDS = 6;

  sealed interface Message {}

  /**
   * An envelope to forward to the coordinator.
   */
  record Arrived(SealedEnvelope envelope) implements Message {}

  private record Look() implements Message {}

  /**
   * The result of a database poll, or its failure.
   * @param asked when the poll began; the lease may have expired since
   */
  private record Seen(Duration asked, LeaseWatch.@Nullable Found found, @Nullable Throwable failure)
      implements Message {}

  /**
   * The result of a journal read: a command for the coordinator, or the failure.
   */
  private record Listed(@Nullable CoordinatorCommand told, @Nullable Throwable failure)
      implements Message {}

  /**
   * The election's collaborators.
   * @param journal lists the stored requests
   * @param coordinator stays on standby until it is told to serve
   * @param serving called to open the HTTP API
   * @param standing called to put the HTTP API on standby, with the explanation for clients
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

  /**
   * True once this coordinator has been elected.
   */
  private boolean serving;

  /**
   * True once the journal is loaded, or while a standby is loading recently finished requests.
   */
  private boolean remembers;

  /**
   * True while the HTTP API serves requests.
   */
  private boolean answering;

  private long looks;
  private String said = "";

  private Succession(ActorContext<Message> context, TimerScheduler<Message> timers, Parts parts) {
    super(context);
    this.timers = timers;
    this.parts = parts;
    this.disk = context.getSystem().dispatchers().lookup(DispatcherSelector.blocking());
    Persistence unused = Persistence.get(Adapter.toClassic(context.getSystem())); // Connect early.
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

  /**
   * Reads the journal on the blocking dispatcher, for a command to the coordinator.
   */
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
      // One record per poll. The coordinator trusts only the admin key's signature on it (I3).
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
   * Serves the HTTP API only while the lease is confirmed. If the database session was lost, another coordinator may have accepted requests that this one does not know.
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
        getContext().getLog().info("this coordinator is now the active one");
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

  /**
   * Stops the node on any failure other than a database outage, which is retried.
   */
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
        getContext().getLog().info("no cluster found: this coordinator forms one");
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
      case END_DEPOSED -> throw ended("another coordinator holds the lease");
      case END_UNREACHED -> throw ended("the coordinators' database cannot be reached");
      case END_ALONE -> throw ended("it sees no majority of the ring's coordinators");
    }
  }

  private NodeStopException ended(String why) {
    String what = "this coordinator restarts as a standby: " + why;
    parts.standing().accept(what);
    return new NodeStopException(NodeExit.STANDBY, what, null);
  }

  /**
   * Updates the standby's explanation for API clients, and logs it when it changes.
   */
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
      who = message.found().unfit().orElse("no coordinator is active yet");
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

  /**
   * A blocking database call.
   */
  @FunctionalInterface
  private interface Reading<T> {
    T read() throws SQLException, IOException;
  }

  /**
   * An unchecked wrapper for a failed database call.
   */
  private static final class DatabaseAway extends RuntimeException {
    private static final long serialVersionUID = 1L;

    DatabaseAway(SQLException cause) {
      super(cause);
    }
  }
}
