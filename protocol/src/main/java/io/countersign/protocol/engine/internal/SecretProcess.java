package io.countersign.protocol.engine.internal;

import com.sun.jna.Function;
import com.sun.jna.NativeLibrary;
import com.sun.jna.Platform;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Protection for a short-lived process that holds a whole private key on its Java heap (I1): no
 * core file, no debugger of the same user, and no swapping.
 */
public final class SecretProcess {
  /** Options for its JVM: no crash log with memory in it, and no heap dump on request. */
  public static final List<String> JAVA_OPTIONS =
      List.of(
          "-XX:-CreateCoredumpOnCrash",
          "-XX:+SuppressFatalErrorMessage",
          "-XX:+DisableAttachMechanism");

  private static final int RLIMIT_CORE = 4;
  private static final int PR_SET_DUMPABLE = 4;

  /** MCL_CURRENT, MCL_FUTURE and MCL_ONFAULT: reserved but untouched pages stay unallocated. */
  private static final int LOCK_ALL = 1 | 2 | 4;

  private static final Path SWAPS = Path.of("/proc/swaps");

  private SecretProcess() {}

  /**
   * Protects this process for the rest of its life.
   *
   * @return a warning for each protection that is needed here and could not be had
   */
  public static List<String> protect() {
    List<String> warnings = new ArrayList<>();
    try {
      boolean noCore = call("setrlimit", RLIMIT_CORE, new long[] {0, 0});
      // A core pattern that names a pipe ignores the limit.
      if (!noCore || Platform.isLinux() && !call("prctl", PR_SET_DUMPABLE, 0L, 0L, 0L, 0L)) {
        warnings.add("core files could not be forbidden: turn them off on this machine");
      }
      if (!(Platform.isLinux() && call("mlockall", LOCK_ALL)) && maySwap()) {
        warnings.add(
            "the key's memory could not be locked and may be swapped to disk: for a real key, turn"
                + " swap off or run with 'ulimit -l unlimited'");
      }
    } catch (LinkageError noJna) {
      warnings.add(
          "core files and swapping could not be forbidden, so turn both off on this machine: "
              + noJna.getMessage());
    }
    return warnings;
  }

  private static boolean call(String name, Object... arguments) {
    Function function = NativeLibrary.getInstance(Platform.C_LIBRARY_NAME).getFunction(name);
    return function.invokeInt(arguments) == 0;
  }

  private static boolean maySwap() {
    try {
      return Files.readAllLines(SWAPS).size() > 1;
    } catch (IOException unknown) {
      return true;
    }
  }
}
