package io.countersign.deploy.local;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** A lightweight {@code ring supervise} whose nodes only sleep. Argument: the ring's directory. */
final class SleepingRing {
  private static final int HEAP = 32;

  private SleepingRing() {}

  public static void main(String[] arguments) throws Exception {
    RingFolder ring = new RingFolder(Path.of(arguments[0]));
    Supervision.take(ring, node -> new ProcessBuilder("sleep", "600").start(), SleepingRing::say)
        .orElseThrow(() -> new IllegalStateException("another process supervises this ring"))
        .untilEnded();
  }

  /** Returns the command line that starts it. */
  static List<String> command(RingFolder ring) {
    List<String> command = new ArrayList<>(JavaCommand.java(HEAP));
    command.addAll(List.of(SleepingRing.class.getName(), ring.path().toString()));
    return command;
  }

  private static void say(String line) {
    System.out.println(line);
  }
}
