package io.countersign.deploy.ceremony;

import io.countersign.deploy.config.Endpoint;
import io.countersign.protocol.ceremony.Plan;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Participants that run in the relay's process. They connect to it over TLS like any others. */
final class InProcessGroup implements ParticipantGroup {
  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  private final SeatProcess process;
  private final TypedAnswer person;
  private final Thread thread;
  private final CompletableFuture<Boolean> over = new CompletableFuture<>();

  /**
   * Starts the participants.
   *
   * @param process runs them, and is closed with this group
   * @param person the roster confirmation that {@code process} uses
   * @param port the relay's port on this machine
   */
  InProcessGroup(SeatProcess process, TypedAnswer person, List<Plan.Seat> seats, int port) {
    this.process = process;
    this.person = person;
    this.thread = Threads.started("seats-here", () -> run(seats, new Endpoint("127.0.0.1", port)));
  }

  private void run(List<Plan.Seat> seats, Endpoint table) {
    try {
      var _ = process.run(seats, table).isPresent(); // The relay reports any fault.
      over.complete(true);
    } catch (IOException | RuntimeException e) {
      over.completeExceptionally(e);
    } catch (InterruptedException e) {
      over.completeExceptionally(e);
      Thread.currentThread().interrupt();
    }
  }

  @Override
  public CompletableFuture<Boolean> over() {
    return over;
  }

  @Override
  public void answer(String line) {
    person.typed(line);
  }

  @Override
  public void close() {
    process.close();
    thread.interrupt();
    try {
      thread.join(TIMEOUT.toMillis());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
