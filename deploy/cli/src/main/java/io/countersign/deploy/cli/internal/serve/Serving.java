package io.countersign.deploy.cli.internal.serve;

import io.countersign.deploy.cli.CommandFailure;
import io.countersign.deploy.cli.ExitCode;
import io.countersign.deploy.systemd.internal.Readiness;
import java.net.InetSocketAddress;
import java.util.concurrent.CountDownLatch;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** What the commands that run a server share. */
public final class Serving {
  private static final Pattern ADDRESS = Pattern.compile("(?:(.+):)?([0-9]{1,5})");
  private static final int MAX_PORT = 65535;

  private Serving() {}

  /** Reads the value of {@code --listen}. */
  public static InetSocketAddress address(String listen) {
    Matcher parts = ADDRESS.matcher(listen.strip());
    if (!parts.matches() || Integer.parseInt(parts.group(2)) > MAX_PORT) {
      throw new CommandFailure(
          ExitCode.LOCAL, "--listen must be HOST:PORT or PORT, got '" + listen + "'");
    }
    String host = parts.group(1) == null ? "127.0.0.1" : parts.group(1);
    return new InetSocketAddress(host, Integer.parseInt(parts.group(2)));
  }

  /** Announces a server, and waits for the signal that stops it. */
  public static int untilStopped(Runnable stop, Runnable announce) throws InterruptedException {
    CountDownLatch stopped = new CountDownLatch(1);
    Runtime.getRuntime()
        .addShutdownHook(
            new Thread(
                () -> {
                  stop.run();
                  stopped.countDown();
                },
                "stop-server"));
    announce.run();
    Readiness.report();
    stopped.await();
    return ExitCode.DONE.code();
  }
}
