package io.countersign.deploy.simulate.internal.runtime;

import akka.actor.AbstractScheduler;
import akka.actor.BootstrapSetup;
import akka.actor.Cancellable;
import akka.actor.setup.ActorSystemSetup;
import akka.actor.setup.Setup;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.Behaviors;
import akka.dispatch.DispatcherPrerequisites;
import akka.dispatch.ExecutorServiceConfigurator;
import akka.dispatch.ExecutorServiceFactory;
import akka.event.LoggingAdapter;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigValueFactory;
import io.countersign.coordinator.journal.JournalSetup;
import io.countersign.coordinator.journal.JournalStore;
import io.countersign.deploy.cluster.AkkaClassLoader;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ThreadFactory;
import scala.concurrent.ExecutionContext;
import scala.concurrent.duration.FiniteDuration;

/**
 * Creates an actor system without threads, whose dispatchers and scheduler run on a {@link
 * Timeline}.
 */
public final class Threadless {
  private static final Config CONFIG =
      ConfigFactory.parseResources(Threadless.class, "threadless.conf")
          .withFallback(ConfigFactory.load())
          .resolve();

  /**
   * Passes the timeline to the scheduler, which Akka constructs during start-up without access to
   * the system's setup.
   */
  private static final ThreadLocal<Timeline> STARTING = new ThreadLocal<>();

  /** The dispatchers whose tasks wait for the audit log. */
  private static final Set<String> BLOCKING =
      Set.of(
          "countersign.device.reshare-dispatcher",
          "countersign.device.compute-dispatcher",
          "countersign.device.slice-dispatcher");

  private Threadless() {}

  private static final class TimelineSetup extends Setup {
    private final Timeline timeline;

    private TimelineSetup(Timeline timeline) {
      this.timeline = timeline;
    }
  }

  /**
   * Starts an actor system on the timeline, with the given initial journal store.
   *
   * @param caFolder for the CA database; a run that signs no certificate or CRL needs none
   */
  public static ActorSystem<Void> start(
      Timeline timeline, JournalStore journal, Optional<Path> caFolder) {
    Config config =
        caFolder
            .map(folder ->
                CONFIG.withValue(
                    "countersign.journal.dir", ConfigValueFactory.fromAnyRef(folder.toString())))
            .orElse(CONFIG);
    STARTING.set(timeline);
    try {
      return ActorSystem.create(
          Behaviors.<Void>empty(),
          "simulated",
          ActorSystemSetup.create(
              BootstrapSetup.create(config).withClassloader(new LabClassLoader()),
              new TimelineSetup(timeline),
              new JournalSetup(journal)));
    } finally {
      STARTING.remove();
    }
  }

  /** The executor of every dispatcher, named in threadless.conf. */
  public static final class Queue extends ExecutorServiceConfigurator {
    private final Timeline timeline;

    /** Called by Akka. */
    public Queue(Config config, DispatcherPrerequisites prerequisites) {
      super(config, prerequisites);
      this.timeline =
          prerequisites.settings().setup().get(TimelineSetup.class).orElseThrow().timeline;
    }

    @Override
    public ExecutorServiceFactory createExecutorServiceFactory(String id, ThreadFactory threads) {
      return () -> new TaskQueue(BLOCKING.contains(id) ? timeline::readyBlocking : this::take);
    }

    /**
     * Runs tasks inline during start-up, when the creating thread blocks on the first actors and no
     * other thread could run them.
     */
    private void take(Runnable task) {
      if (STARTING.get() == timeline) {
        task.run();
      } else {
        timeline.ready(task);
      }
    }
  }

  /** The scheduler, named in threadless.conf. */
  public static final class Timers extends AbstractScheduler {
    private static final double PER_SECOND = 1e9;

    private final Timeline timeline = STARTING.get();

    /** Called by Akka. */
    public Timers(Config config, LoggingAdapter log, ThreadFactory threads) {}

    @Override
    @Deprecated
    @SuppressWarnings("InlineMeSuggester")
    public Cancellable schedule(
        FiniteDuration first, FiniteDuration every, Runnable task, ExecutionContext executor) {
      return scheduleWithFixedDelay(first, every, task, executor);
    }

    @Override
    public Cancellable scheduleOnce(
        FiniteDuration pause, Runnable task, ExecutionContext executor) {
      Timeline.ScheduledTask later = timeline.after(pause.toNanos(), () -> executor.execute(task));
      return new Cancellable() {
        private boolean cancelled;

        @Override
        public boolean cancel() {
          boolean done = later.cancel();
          cancelled |= done;
          return done;
        }

        @Override
        public boolean isCancelled() {
          return cancelled;
        }
      };
    }

    @Override
    public double maxFrequency() {
      return PER_SECOND;
    }
  }

  /** Lets Akka load the classes that threadless.conf names, which are not on the class path. */
  private static final class LabClassLoader extends ClassLoader {
    LabClassLoader() {
      super(AkkaClassLoader.INSTANCE);
    }

    @Override
    protected Class<?> findClass(String name) throws ClassNotFoundException {
      return Threadless.class.getClassLoader().loadClass(name);
    }
  }
}
