package io.countersign.deploy.drill;

import io.countersign.deploy.local.PrivateFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Shifts the clocks of individual processes with libfaketime. The kernel's {@code /proc/uptime} is
 * unaffected, which is why the guard reads it.
 *
 * @param library the shared library to preload
 */
public record FakeTime(Path library) {
  private static final String NAME = "libfaketimeMT.so.1";

  private static final List<Path> PLACES =
      List.of(
          Path.of("/usr/lib/x86_64-linux-gnu/faketime"),
          Path.of("/usr/lib/aarch64-linux-gnu/faketime"),
          Path.of("/usr/lib64/faketime"),
          Path.of("/usr/lib/faketime"),
          Path.of("/usr/local/lib/faketime"));

  /** Looks for libfaketime in the usual directories. */
  public static Optional<FakeTime> find() {
    return PLACES.stream()
        .map(place -> place.resolve(NAME))
        .filter(Files::isReadable)
        .findFirst()
        .map(FakeTime::new);
  }

  /**
   * Returns the environment variables that make a process's clocks follow an offset file.
   *
   * @param monotonic true to shift the monotonic clock along with the wall clock
   */
  public Map<String, String> environment(Path file, boolean monotonic) {
    return Map.of(
        "LD_PRELOAD",
        library.toString(),
        "FAKETIME_TIMESTAMP_FILE",
        file.toString(),
        "FAKETIME_NO_CACHE",
        "1",
        "FAKETIME_DONT_FAKE_MONOTONIC",
        monotonic ? "0" : "1",
        // Must match the line above, or timed waits return at once or never.
        "FAKETIME_FORCE_MONOTONIC_FIX",
        monotonic ? "1" : "0");
  }

  /** Sets the clock offset of all processes that follow the file. */
  public static void set(Path file, long seconds) throws IOException {
    PrivateFiles.replace(file, (seconds < 0 ? "" : "+") + seconds + "\n");
  }
}
