package io.countersign.deploy.bench.internal;

import java.io.BufferedReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The threads of another Java process at one moment, from {@code jcmd Thread.print}. Unlike the
 * flight recorder, dumps sample native code such as libcrypto as often as Java code.
 */
public record ThreadDump(List<ThreadDump.Entry> threads) {
  private static final Path JCMD = Path.of(System.getProperty("java.home"), "bin", "jcmd");
  private static final String START = "Full thread dump";
  private static final Pattern HEADER = Pattern.compile("\"(.*)\" .*\\bcpu=([0-9.,]+)ms .*");
  private static final String FRAME = "\tat ";
  private static final int MOST = 5_000;
  private static final long PAUSE_MILLIS = 20;

  /**
   * One thread.
   *
   * @param working true if it is neither parked nor waiting for a monitor
   * @param frames its stack, outermost call first
   */
  record Entry(String name, double cpuMillis, boolean working, List<String> frames) {}

  /** Returns false on a Java runtime without the JDK's tools. */
  public static boolean isAvailable() {
    return Files.isExecutable(JCMD);
  }

  public static ThreadDump of(ProcessHandle process, Path scratch)
      throws IOException, InterruptedException {
    return take(process, scratch, 1, () -> true).get(0);
  }

  /** Takes dumps for as long as the condition holds, and at least one. */
  public static List<ThreadDump> during(ProcessHandle process, Path scratch, BooleanSupplier busy)
      throws IOException, InterruptedException {
    return take(process, scratch, MOST, busy);
  }

  private static List<ThreadDump> take(
      ProcessHandle process, Path scratch, int most, BooleanSupplier wanted)
      throws IOException, InterruptedException {
    Path commands =
        Files.write(scratch.resolve("commands"), Collections.nCopies(most, "Thread.print"));
    Process jcmd =
        new ProcessBuilder(
                JCMD.toString(),
                "-J-XX:TieredStopAtLevel=1",
                Long.toString(process.pid()),
                "-f",
                commands.toString())
            .redirectErrorStream(true)
            .start();
    List<ThreadDump> dumps = new ArrayList<>();
    List<String> lines = new ArrayList<>();
    try (BufferedReader output = jcmd.inputReader(StandardCharsets.UTF_8)) {
      for (String line = output.readLine(); line != null; line = output.readLine()) {
        if (line.startsWith(START) && addIfDump(lines, dumps)) {
          if (!wanted.getAsBoolean()) {
            return dumps;
          }
          // Once the pipe is full, jcmd waits too, and the process runs undisturbed.
          TimeUnit.MILLISECONDS.sleep(PAUSE_MILLIS);
        }
        lines.add(line);
      }
    } finally {
      jcmd.destroyForcibly();
    }
    if (!addIfDump(lines, dumps)) {
      throw new StepFailedException(
          "jcmd could not read the coordinator's threads: " + lines.stream().limit(3).toList());
    }
    return dumps;
  }

  /** Moves the lines into a new dump, if they describe any thread. */
  private static boolean addIfDump(List<String> lines, List<ThreadDump> dumps) {
    ThreadDump dump = parse(lines);
    if (dump.threads().isEmpty()) {
      return false;
    }
    lines.clear();
    return dumps.add(dump);
  }

  static ThreadDump parse(List<String> lines) {
    List<Entry> threads = new ArrayList<>();
    for (int at = 0; at < lines.size(); at++) {
      Matcher header = HEADER.matcher(lines.get(at));
      if (header.matches()) {
        List<String> body =
            lines.subList(at + 1, lines.size()).stream().takeWhile(one -> !one.isEmpty()).toList();
        boolean working = !body.isEmpty() && body.get(0).contains("RUNNABLE");
        List<String> frames = new ArrayList<>();
        if (working) {
          body.stream()
              .filter(line -> line.startsWith(FRAME))
              .forEach(line -> frames.add(0, line.substring(FRAME.length())));
        }
        double cpu = Double.parseDouble(header.group(2).replace(',', '.'));
        threads.add(new Entry(header.group(1), cpu, working, frames));
      }
    }
    return new ThreadDump(threads);
  }
}
