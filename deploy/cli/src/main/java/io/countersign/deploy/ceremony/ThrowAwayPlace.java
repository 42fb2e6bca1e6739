package io.countersign.deploy.ceremony;

import io.countersign.deploy.guard.Destruction;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * A folder for things that nobody may find afterwards: destroyed when it is closed, and when a
 * signal ends the process. A kill -9 leaves it in the system's folder for temporary files.
 */
final class ThrowAwayPlace implements AutoCloseable {
  private static final long PATIENCE_SECONDS = 20;

  private final Path path;
  private final Consumer<String> say;
  private final CountDownLatch closed = new CountDownLatch(1);
  private final Thread atExit;

  private ThrowAwayPlace(Path path, Consumer<String> say) {
    this.path = path;
    this.say = say;
    Thread user = Thread.currentThread();
    this.atExit = new Thread(() -> endWithProcess(user), "throw-away");
  }

  /** Makes it; the thread that does is interrupted when a signal ends the process. */
  static ThrowAwayPlace make(String prefix, Consumer<String> say) throws IOException {
    ThrowAwayPlace made = new ThrowAwayPlace(Files.createTempDirectory(prefix), say);
    Runtime.getRuntime().addShutdownHook(made.atExit);
    return made;
  }

  Path path() {
    return path;
  }

  @Override
  public void close() throws IOException {
    boolean interrupted = Thread.interrupted(); // Who is interrupted cannot write to files.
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
      // The process is ending, and the hook has seen that this is closed.
    }
  }

  /** No finally runs at a signal: whoever writes there ends first, or writes no more. */
  private void endWithProcess(Thread user) {
    user.interrupt();
    try {
      boolean unused = closed.await(PATIENCE_SECONDS, TimeUnit.SECONDS);
      Destruction.ofTree(path);
    } catch (IOException | InterruptedException e) {
      say.accept("delete " + path + " by hand: " + e.getMessage());
    }
  }
}
