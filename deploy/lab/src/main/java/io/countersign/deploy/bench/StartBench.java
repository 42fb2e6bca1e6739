package io.countersign.deploy.bench;

import io.countersign.coordinator.StatusView;
import io.countersign.deploy.client.ApiClient;
import io.countersign.deploy.client.ApiException;
import io.countersign.deploy.local.JavaCommand;
import io.countersign.deploy.local.NodeProcess;
import io.countersign.deploy.local.PrivateFiles;
import io.countersign.deploy.local.RingFolder;
import io.countersign.protocol.evidence.KeyRecord;
import io.countersign.protocol.evidence.Ring;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * Measures how long a killed device of a running local ring needs until it can sign again, and how
 * long {@code countersign demo} takes. Not thread-safe.
 */
public final class StartBench {
  private static final Duration START_TIMEOUT = Duration.ofMinutes(1);

  /** Polling more often would take CPU from the process being measured. */
  private static final long POLL_MILLIS = 100;

  /**
   * The pause between two measured starts. A device can sign before it has rejoined the cluster,
   * and rejoining loads all nodes.
   */
  private static final Duration SETTLING = Duration.ofSeconds(12);

  private static final int DEMO_HEAP_MEBIBYTES = 96;
  private static final Duration DEMO_TIMEOUT = Duration.ofMinutes(5);

  private final RingFolder folder;
  private final Ring.KeySet key;
  private final ApiClient api;

  /** Creates a benchmark that restarts the devices of {@code key}. */
  public StartBench(RingFolder folder, Ring.KeySet key, ApiClient api) {
    this.folder = folder;
    this.key = key;
    this.api = api;
  }

  /**
   * Kills each device once and measures the time from the start of its new process until it can
   * sign.
   *
   * @throws NotSignedException if a device does not come back
   */
  public Row start() throws IOException, InterruptedException {
    List<Long> took = new ArrayList<>();
    for (KeyRecord.Device device : key.record().devices()) {
      took.add(start(device.name()));
      TimeUnit.MILLISECONDS.sleep(SETTLING.toMillis());
    }
    Distribution starts = Distribution.of(took);
    return Row.reported(
        "a device's start, from its process to its being able to sign",
        starts.medianMillis() / 1e3,
        "s",
        String.format(
            Locale.ROOT,
            "median of %d, from %.1f to %.1f s",
            starts.n(),
            starts.minMillis() / 1e3,
            starts.maxMillis() / 1e3));
  }

  private long start(String device) throws IOException, InterruptedException {
    NodeProcess node = new NodeProcess(folder.node(device));
    Optional<ProcessHandle> before = node.alive();
    var _ = node.kill();
    long end = System.nanoTime() + START_TIMEOUT.toNanos();
    long begun = 0;
    while (System.nanoTime() < end) {
      if (begun == 0 && node.alive().isPresent() && !node.alive().equals(before)) {
        begun = System.nanoTime();
      }
      if (begun != 0 && ready(device, begun)) {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - begun);
      }
      TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
    }
    throw new NotSignedException(
        device + " did not come back after its restart: run countersign doctor");
  }

  /** Returns true if the device has told the coordinator, after {@code since}, that it can sign. */
  private boolean ready(String device, long since) throws InterruptedException {
    StatusView status;
    try {
      status = api.status();
    } catch (ApiException e) {
      if (e.transientFailure()) {
        return false;
      }
      throw e;
    }
    long age = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - since);
    return status.devices().stream()
        .filter(one -> one.name().equals(device))
        .anyMatch(one ->
            one.state().equals("up")
                && !one.keys().isEmpty()
                && one.lastAnswerMillis() >= 0
                && one.lastAnswerMillis() < age);
  }

  /**
   * Times the demo on this machine while the ring is idle.
   *
   * @throws NotSignedException if the demo failed
   */
  public Row demo() throws IOException, InterruptedException {
    Path scratch = Files.createTempDirectory("countersign-bench-");
    try {
      Path document = Files.writeString(scratch.resolve("document"), "bench\n");
      Path output = scratch.resolve("said");
      long begun = System.nanoTime();
      Process demo =
          new ProcessBuilder(
                  JavaCommand.brief(DEMO_HEAP_MEBIBYTES, List.of("demo", document.toString())))
              .redirectErrorStream(true)
              .redirectOutput(output.toFile())
              .start();
      try {
        if (!demo.waitFor(DEMO_TIMEOUT.toSeconds(), TimeUnit.SECONDS) || demo.exitValue() != 0) {
          List<String> lines = Files.readAllLines(output);
          throw new NotSignedException(
              "the demo failed: " + (lines.isEmpty() ? "" : lines.get(lines.size() - 1)));
        }
      } finally {
        demo.destroy();
      }
      double seconds = (System.nanoTime() - begun) / 1e9;
      return Row.reported(
          "countersign demo on a built tree", seconds, "s", "run while this ring is idle");
    } finally {
      PrivateFiles.deleteTree(scratch);
    }
  }
}
