package io.countersign.deploy.ceremony;

import io.countersign.deploy.guard.Destruction;
import io.countersign.protocol.internal.text.Causes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * A temporary directory for secrets, destroyed on close and when a signal ends the process. SIGKILL
 * leaves it in the system's temporary directory.
 */
final class ScratchDirectory implements AutoCloseable {
  private static final long TIMEOUT_SECONDS = 20;

  private final Path path;
  private final Consumer<String> say;
  private final CountDownLatch closed = new CountDownLatch(1);
  private final Thread atExit;

  private ScratchDirectory(Path path, Consumer<String> say) {
    this.path = path;
    this.say = say;
    Thread user = Thread.currentThread();
    this.atExit = new Thread(() -> endWithProcess(user), "throw-away");
  }

  /** Creates the directory. The calling thread is interrupted if a signal ends the process. */
  static ScratchDirectory make(String prefix, Consumer<String> say) throws IOException {
    ScratchDirectory made = new ScratchDirectory(Files.createTempDirectory(prefix), say);
    Runtime.getRuntime().addShutdownHook(made.atExit);
    return made;
  }

  Path path() {
    return path;
  }

  @Override
  public void close() throws IOException {
    boolean interrupted =
        Thread.interrupted(); // An interrupted thread cannot write to a file channel.
    try {
      Destruction.ofTree(path);
    } finally {
      closed.countDown();
      forgetExit();
      if (interrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }

  private void forgetExit() {
    try {
      Runtime.getRuntime().removeShutdownHook(atExit);
    } catch (IllegalStateException e) {
      // The JVM is shutting down, and the hook has seen that this is closed.
    }
  }

  /**
   * Shutdown hook: interrupts the writing thread, waits for it, and destroys the directory. A
   * signal runs no finally block.
   */
  private void endWithProcess(Thread user) {
    user.interrupt();
    try {
      var _ = closed.await(TIMEOUT_SECONDS, TimeUnit.SECONDS);
      Destruction.ofTree(path);
    } catch (IOException | InterruptedException e) {
      say.accept("delete " + path + " by hand: " + Causes.of(e));
    }
  }
}
