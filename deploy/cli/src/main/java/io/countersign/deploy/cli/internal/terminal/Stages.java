package io.countersign.deploy.cli.internal.terminal;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.Consumer;
import picocli.CommandLine.Option;

/**
 * Progress of a long command, on standard error. Each stage prints one title. Its details replace
 * one another on a live line on a terminal, are left out of a log, and are all printed in verbose
 * mode. Warnings are always printed, and so are the last details of a stage that fails.
 * Thread-safe.
 */
public final class Stages implements AutoCloseable {
  private static final String INDENT = "   ";
  private static final int DETAILS_ON_FAILURE = 10;

  private final boolean verbose;
  private final Consumer<String> print;
  private final Consumer<String> live;
  private final Deque<String> recent = new ArrayDeque<>();
  private boolean finished;

  /** The {@code --verbose} option. */
  public static final class Options {
    @Option(
        names = {"-v", "--verbose"},
        description = "Print every step, not just the stages.")
    private boolean verbose;

    public Stages open() {
      return new Stages(verbose);
    }
  }

  public Stages(boolean verbose) {
    this(verbose, Console::say, Console.supportsLiveLine() ? Console::showLive : line -> {});
  }

  Stages(boolean verbose, Consumer<String> print, Consumer<String> live) {
    this.verbose = verbose;
    this.print = print;
    this.live = live;
  }

  /** Starts the next stage. */
  public synchronized void begin(String title) {
    recent.clear();
    print.accept(title);
  }

  /** Reports a step of the current stage. */
  public synchronized void detail(String line) {
    if (verbose || line.startsWith("warning")) {
      print.accept(line);
    } else if (!finished) {
      live.accept(INDENT + line.strip());
      recent.addLast(INDENT + line);
      if (recent.size() > DETAILS_ON_FAILURE) {
        recent.removeFirst();
      }
    }
  }

  /** Marks the last stage as successful and erases the live line. */
  public synchronized void finish() {
    finished = true;
    recent.clear();
    live.accept("");
  }

  /** Prints the last details, unless {@link #finish} was called. */
  @Override
  public synchronized void close() {
    recent.forEach(print);
    finish();
  }
}
