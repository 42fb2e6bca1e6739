package io.countersign.deploy.local;

import io.countersign.protocol.internal.text.Causes;
import java.io.IOException;
import java.nio.file.Files;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.function.Consumer;

/**
 * This process's exclusive right to supervise a ring. Only the holder of the lock writes {@code
 * supervisor.pid}, so the holder can always be found and stopped.
 */
public final class Supervision implements AutoCloseable {
  private final RingFolder ring;
  private final ProcessLock lock;
  private final Supervisor supervisor;
  private final Consumer<String> events;

  private Supervision(
      RingFolder ring, ProcessLock lock, Supervisor supervisor, Consumer<String> events) {
    this.ring = ring;
    this.lock = lock;
    this.supervisor = supervisor;
    this.events = events;
  }

  /**
   * Takes the lock without starting any node. Nodes that an earlier supervisor gave up are tried
   * again.
   *
   * @param events receives a message for each event
   * @return empty if another process supervises the ring
   */
  public static Optional<Supervision> take(
      RingFolder ring, NodeCommand command, Consumer<String> events) throws IOException {
    PrivateFiles.folder(ring.run());
    Optional<ProcessLock> lock = ProcessLock.tryAcquire(ring.supervisorLock());
    if (lock.isEmpty()) {
      return Optional.empty();
    }
    boolean taken = false;
    try {
      for (String name : ring.nodeNames()) {
        new NodeProcess(ring.node(name)).tryAgain();
      }
      // Written last, so that a process waiting for this file sees no stale given-up marks.
      ProcessId.of(ProcessHandle.current()).write(ring.supervisorPid());
      Supervisor supervisor = new Supervisor(ring, command, events);
      taken = true;
      return Optional.of(new Supervision(ring, lock.get(), supervisor, events));
    } finally {
      if (!taken) {
        lock.get().close();
      }
    }
  }

  /** Keeps the nodes running until this process is terminated, then stops them. */
  public void untilEnded() throws InterruptedException {
    CountDownLatch ended = new CountDownLatch(1);
    Runtime.getRuntime()
        .addShutdownHook(
            new Thread(
                () -> {
                  close();
                  ended.countDown();
                },
                "stop-nodes"));
    supervisor.start();
    ended.await();
  }

  /** Stops the nodes and releases the lock. */
  @Override
  public void close() {
    supervisor.close();
    try {
      Files.deleteIfExists(ring.supervisorPid());
      lock.close();
    } catch (IOException e) {
      events.accept("supervisor: " + Causes.of(e));
    }
  }
}
