package io.countersign.coordinator.internal.ca;

import akka.actor.ExtendedActorSystem;
import akka.actor.Scheduler;
import akka.dispatch.ExecutionContexts;
import io.countersign.coordinator.internal.ca.CaService.Work;
import io.countersign.protocol.internal.text.Causes;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs work on a CA database. Reservations and writes run in order on one thread. Lookups have
 * another, so that they cannot delay signing, searches a third, and comparisons with the devices a
 * fourth.
 */
record CaThreads(
    CaDatabase database,
    Executor writer,
    Executor reader,
    Executor searcher,
    Executor comparer,
    Scheduler scheduler) {
  private static final Logger LOG = LoggerFactory.getLogger(CaThreads.class);
  private static final Duration RETRY = Duration.ofSeconds(1);

  static CaThreads of(CaDatabase database, ExtendedActorSystem system) {
    return new CaThreads(
        database,
        system.dispatchers().lookup("countersign.ca-storage.writing-dispatcher"),
        system.dispatchers().lookup("countersign.ca-storage.reading-dispatcher"),
        system.dispatchers().lookup("countersign.ca-storage.searching-dispatcher"),
        system.dispatchers().lookup("countersign.ca-storage.comparing-dispatcher"),
        system.scheduler());
  }

  <T> CompletionStage<T> lookUp(Work<T> work) {
    return run(work, reader);
  }

  <T> CompletionStage<T> search(Work<T> work) {
    return run(work, searcher);
  }

  <T> CompletionStage<T> compare(Work<T> work) {
    return run(work, comparer);
  }

  <T> CompletionStage<T> write(Work<T> work) {
    return run(work, writer);
  }

  private <T> CompletionStage<T> run(Work<T> work, Executor thread) {
    return CompletableFuture.supplyAsync(
        () -> {
          try {
            return work.on(database);
          } catch (IOException e) {
            throw new UncheckedIOException(e);
          }
        },
        thread);
  }

  /** Repeats work on the writing thread until it succeeds. Abandoned work never completes. */
  <T> CompletionStage<T> persistently(Work<T> work, String what, BooleanSupplier wanted) {
    CompletableFuture<T> result = new CompletableFuture<>();
    writer.execute(new Attempt<>(work, what, wanted, result));
    return result;
  }

  private final class Attempt<T> implements Runnable {
    private final Work<T> work;
    private final String what;
    private final BooleanSupplier wanted;
    private final CompletableFuture<T> result;
    private boolean reported;

    Attempt(Work<T> work, String what, BooleanSupplier wanted, CompletableFuture<T> result) {
      this.work = work;
      this.what = what;
      this.wanted = wanted;
      this.result = result;
    }

    @Override
    public void run() {
      try {
        if (wanted.getAsBoolean()) {
          result.complete(work.on(database));
        }
      } catch (IOException e) {
        if (!reported) {
          LOG.error("{} waits until the CA database can be used: {}", what, Causes.of(e));
        }
        reported = true;
        scheduler.scheduleOnce(RETRY, this, ExecutionContexts.fromExecutor(writer));
      }
    }
  }
}
