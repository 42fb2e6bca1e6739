package io.countersign.deploy.judge;

import io.countersign.deploy.judge.Finding.Kind;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Checks in the history of a chaos drill that the ring recovered after its faults, and that an
 * injected fault explains each exit of a node's process.
 */
final class Recoveries {
  private static final Pattern EXIT = Pattern.compile("(\\S+): ended with exit code (\\d+)");

  /** How long after its end a fault may still have effects, such as an exit. */
  private static final long AFTERMATH_MILLIS = 60_000;

  private static final int KILLED = 137;

  /** The exit codes that each fault may cause in its victim: see docs/reference/exit-codes.md. */
  private static final Map<String, Set<Integer>> CAUSED =
      Map.ofEntries(
          Map.entry("kill", Set.of(KILLED)),
          Map.entry("power-cut", Set.of(KILLED)),
          Map.entry("old-disk", Set.of(KILLED, 65)),
          Map.entry("restore", Set.of(KILLED)),
          Map.entry("stale-restore", Set.of(KILLED)),
          Map.entry("clock", Set.of(69, 75)),
          Map.entry("disk-full", Set.of(74)),
          Map.entry("io-error", Set.of(74)),
          Map.entry("journal-full", Set.of(74)),
          Map.entry("full-election", Set.of(KILLED, 74)),
          Map.entry("full-repair", Set.of(KILLED, 74)),
          Map.entry("changed-byte", Set.of(KILLED)),
          Map.entry("lost-file", Set.of(KILLED)),
          Map.entry("torn-write", Set.of(KILLED)),
          Map.entry("wipe", Set.of(KILLED)),
          Map.entry("old-journal", Set.of(KILLED)),
          Map.entry("kill-all", Set.of(KILLED)));

  /**
   * The exit codes that a coordinator may always have: it restarts to rejoin or to stand by,
   * whichever node had the fault.
   */
  private static final Set<Integer> OF_A_COORDINATOR = Set.of(75, 76);

  private Recoveries() {}

  static List<Finding> check(History history) {
    List<Finding> findings = new ArrayList<>();
    history.stranded.forEach(what -> findings.add(new Finding(Kind.STRANDED, "", what)));
    if (history.coordinators.isEmpty()) {
      return findings; // Up to release 0.4.0, any node restarted in order to rejoin.
    }
    for (History.SupervisorEvent event : history.supervised) {
      Matcher exit = EXIT.matcher(event.what());
      if (exit.lookingAt()
          && !isExplained(history, exit.group(1), Integer.parseInt(exit.group(2)), event.at())) {
        String detail =
            "%s at %d s, which no fault explains: see output/%s"
                .formatted(exit.group(), (event.at() - history.begin) / 1000, exit.group(1));
        findings.add(new Finding(Kind.DIED, "", detail));
      }
    }
    return findings;
  }

  private static boolean isExplained(History history, String node, int code, long at) {
    if (history.coordinators.contains(node) && OF_A_COORDINATOR.contains(code)) {
      return true;
    }
    return history.faults().stream()
        .filter(fault -> fault.begin() <= at && at <= fault.end() + AFTERMATH_MILLIS)
        .filter(fault -> fault.victims().contains(node))
        .anyMatch(fault -> CAUSED.getOrDefault(fault.kind(), Set.of()).contains(code));
  }
}
