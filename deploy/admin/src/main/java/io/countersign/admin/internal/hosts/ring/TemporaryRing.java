package io.countersign.admin.internal.hosts.ring;

import io.countersign.admin.Listener;
import io.countersign.deploy.ceremony.RingMaking;
import io.countersign.deploy.local.LocalPlan;
import io.countersign.deploy.local.PrivateFiles;
import io.countersign.deploy.local.RingFolder;
import io.countersign.deploy.local.RingPlan;
import io.countersign.deploy.local.Supervisor;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Clock;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/** A ring in a home directory of its own, which is removed afterwards. */
public final class TemporaryRing {
  private static final long TIMEOUT_SECONDS = 30;

  private final Path home;
  private final Listener listener;
  private final Thread maker = Thread.currentThread();
  private final CountDownLatch made = new CountDownLatch(1);
  private Optional<Supervisor> supervisor = Optional.empty();
  private boolean done;

  public TemporaryRing(Path home, Listener listener) {
    this.listener = listener;
    this.home = home;
  }

  /**
   * Creates the ring and signals when it is done, so that cleanup does not delete a directory that
   * is still being written.
   */
  public RingFolder create(RingPlan plan, LocalPlan.Main main, Listener details)
      throws IOException, InterruptedException {
    try {
      return new RingMaking(home, details::progress, Clock.systemUTC()).make(plan, main);
    } finally {
      made.countDown();
    }
  }

  private void interruptCreation() {
    if (Thread.currentThread() != maker && made.getCount() > 0) {
      maker.interrupt();
      try {
        var _ = made.await(TIMEOUT_SECONDS, TimeUnit.SECONDS);
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
      }
    }
  }

  public synchronized void supervise(Supervisor started) {
    supervisor = Optional.of(started);
  }

  /** Kills the processes and deletes the directory exactly once, also from a shutdown hook. */
  public synchronized void remove() {
    if (done) {
      return;
    }
    done = true;
    listener.progress("== stopping all processes and removing " + home);
    interruptCreation();
    supervisor.ifPresent(Supervisor::kill);
    try {
      PrivateFiles.deleteTree(home);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
