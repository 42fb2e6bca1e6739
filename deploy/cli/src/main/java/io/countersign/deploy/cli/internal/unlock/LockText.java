package io.countersign.deploy.cli.internal.unlock;

import io.countersign.assessment.internal.cures.UnlockAdvice;
import io.countersign.coordinator.LocksView;
import io.countersign.deploy.cli.internal.terminal.Console;
import io.countersign.protocol.evidence.Custody;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.wire.LockState;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Formats the state of locked shares. */
public final class LockText {
  private LockText() {}

  /** Returns a line for each key that has locked shares, followed by their problems. */
  public static List<String> lines(LocksView locks, Ring ring) {
    return locks.shares().stream()
        .map(LocksView.Share::key)
        .distinct()
        .flatMap(key -> lines(locks, ring, key).stream())
        .toList();
  }

  static List<String> lines(LocksView locks, Ring ring, String key) {
    List<LocksView.Share> shares =
        locks.shares().stream().filter(share -> share.key().equals(key)).toList();
    Map<String, List<String>> byState = new TreeMap<>();
    shares.forEach(share ->
        byState.computeIfAbsent(state(share), same -> new ArrayList<>()).add(share.device()));
    String mode = ring.policy().custody().unlock(key);
    StringBuilder line = new StringBuilder("key %s, unlock %s".formatted(key, mode));
    byState.forEach((state, devices) ->
        line.append("; ").append(state).append(": ").append(String.join(", ", devices)));
    if (!mode.equals(Custody.Storage.REQUEST)) {
      shares.stream()
          .filter(share -> share.state().equals(LockState.LOCKED))
          .map(share -> UnlockAdvice.of(ring, share))
          .distinct()
          .forEach(hint -> line.append("; ").append(hint));
    }
    List<String> lines = new ArrayList<>(List.of(line.toString()));
    for (LocksView.Share share : shares) {
      if (!share.problem().isEmpty()) {
        lines.add("  " + share.device() + ": " + share.problem());
      }
    }
    return lines.stream().map(Console::shown).toList();
  }

  private static String state(LocksView.Share share) {
    return switch (share.state()) {
      case LockState.LOCKED ->
          "locked (%d of %s)".formatted(share.need(), String.join(", ", share.agents()));
      case LockState.HELD -> "open for a resharing";
      default -> share.state();
    };
  }
}
