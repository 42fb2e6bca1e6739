package io.countersign.admin.internal.hosts.survey;

import io.countersign.assessment.internal.facts.Observed;
import io.countersign.client.ClientException;
import io.countersign.client.internal.Deadline;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.internal.io.DaemonThreads;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Questions that are asked side by side, and share one deadline. */
final class Inquiries implements AutoCloseable {
  @FunctionalInterface
  interface Question<T> {
    Observed<T> ask() throws IOException, InterruptedException;
  }

  private final Deadline deadline;
  private final ExecutorService threads =
      Executors.newCachedThreadPool(DaemonThreads.factory("inquiry"));

  Inquiries(Duration timeout) {
    this.deadline = Deadline.after(timeout);
  }

  <T> Future<Observed<T>> start(Question<T> question) {
    return threads.submit(() -> {
      try {
        return question.ask();
      } catch (IOException | ClientException | EvidenceException | IllegalArgumentException e) {
        return Observed.unknown(String.valueOf(e.getMessage()));
      }
    });
  }

  <T> Observed<T> answer(Future<Observed<T>> started) throws InterruptedException {
    try {
      return started.get(deadline.remaining().toMillis(), TimeUnit.MILLISECONDS);
    } catch (TimeoutException e) {
      return Observed.unknown("no answer in time");
    } catch (ExecutionException e) {
      throw new IllegalStateException(e.getCause());
    }
  }

  <T> Optional<Observed<T>> answer(Optional<Future<Observed<T>>> started)
      throws InterruptedException {
    return started.isEmpty() ? Optional.empty() : Optional.of(answer(started.get()));
  }

  @Override
  public void close() {
    threads.shutdownNow();
  }
}
