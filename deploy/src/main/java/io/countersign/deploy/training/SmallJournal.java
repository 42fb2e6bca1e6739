package io.countersign.deploy.training;

import akka.actor.BootstrapSetup;
import akka.actor.typed.ActorSystem;
import akka.persistence.typed.PersistenceId;
import akka.persistence.typed.javadsl.CommandHandler;
import akka.persistence.typed.javadsl.EventHandler;
import akka.persistence.typed.javadsl.EventSourcedBehavior;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.countersign.coordinator.shared.Database;
import io.countersign.coordinator.shared.SharedJournal;
import java.time.Duration;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Opens the PostgreSQL journal without a database, so that its classes are loaded. A coordinator
 * then restarts faster after a failover.
 */
final class SmallJournal {
  private static final String NAME = "training";
  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  private SmallJournal() {}

  static void run() throws InterruptedException {
    // Nothing listens on port 1.
    Database nowhere = new Database("jdbc:postgresql://127.0.0.1:1/" + NAME, NAME, NAME, NAME);
    Config config =
        ConfigFactory.parseString("jdbc-journal.slick.db.connectionTimeout = 300")
            .withFallback(ConfigFactory.parseMap(SharedJournal.settings(nowhere)))
            .withFallback(ConfigFactory.defaultReferenceUnresolved())
            .resolve();
    ActorSystem<String> system =
        ActorSystem.create(new Remembering(), NAME, BootstrapSetup.create(config));
    try {
      // The system's only actor fails to recover, which terminates the system.
      var _ =
          system
              .getWhenTerminated()
              .toCompletableFuture()
              .get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
    } catch (ExecutionException | TimeoutException e) {
      System.out.println("the journal did not end by itself: " + e);
      system.terminate();
      system.getWhenTerminated().toCompletableFuture().join();
    }
  }

  private static final class Remembering extends EventSourcedBehavior<String, String, String> {
    private Remembering() {
      super(PersistenceId.ofUniqueId(NAME));
    }

    @Override
    public String emptyState() {
      return "";
    }

    @Override
    public CommandHandler<String, String, String> commandHandler() {
      return newCommandHandlerBuilder()
          .forAnyState()
          .onAnyCommand(command -> Effect().persist(command));
    }

    @Override
    public EventHandler<String, String> eventHandler() {
      return (state, event) -> event;
    }
  }
}
