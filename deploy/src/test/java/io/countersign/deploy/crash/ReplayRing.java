package io.countersign.deploy.crash;

import io.countersign.protocol.thresholdrsa.Threshold;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Runs a 2-of-3 ring of real processes whose coordinator replays messages that it sent and
 * received, and prints its report. Arguments: the ring's directory, the number of tries, and the
 * seed.
 */
public final class ReplayRing {
  private static final long PATIENCE_SECONDS = 390;
  private static final String KILLED = "basalt";

  private ReplayRing() {}

  public static void main(String[] args) throws IOException, InterruptedException {
    String report = "no report after " + PATIENCE_SECONDS + " s\nBROKEN\n";
    try (TestRingProcesses ring =
        new TestRingProcesses(
            Path.of(args[0]),
            new Threshold(2, 3),
            Map.of("coordinator", "replay " + args[1] + " " + args[2]),
            // Disable lock-out, so that one refusal does not cause others.
            "  lock-out { failures = 0 }\n")) {
      Path run = ring.folder().node("coordinator").run();
      Path file = run.resolve("replay.txt");
      long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(PATIENCE_SECONDS);
      while (!Files.exists(file) && System.nanoTime() < deadline) {
        if (Files.exists(run.resolve("half"))) {
          kill(ring.folder().node(KILLED).config());
          Files.delete(run.resolve("half"));
        }
        TimeUnit.MILLISECONDS.sleep(50);
      }
      if (Files.exists(file)) {
        report = Files.readString(file);
      }
    }
    report.lines().forEach(line -> System.out.println("   " + line));
    System.exit(report.endsWith("PASSED\n") ? 0 : 1);
  }

  private static void kill(Path conf) throws InterruptedException {
    for (ProcessHandle process :
        ProcessHandle.allProcesses()
            .filter(p -> p.info().commandLine().orElse("").contains(conf.toString()))
            .toList()) {
      process.destroyForcibly();
      process.onExit().join();
    }
  }
}
