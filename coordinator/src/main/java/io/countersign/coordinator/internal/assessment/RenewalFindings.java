package io.countersign.coordinator.internal.assessment;

import io.countersign.coordinator.internal.assessment.Finding.State;
import io.countersign.protocol.evidence.Custody;
import io.countersign.protocol.evidence.KeyEpochs;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.internal.custody.RenewingBackups;
import io.countersign.protocol.internal.backup.CopyReceipts;
import io.countersign.protocol.internal.backup.CopyState;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Reports for {@code status} the renewing backups that have no current receipt. A node's host
 * rewrites such a backup daily and after each change, sends it to another host, and confirms that
 * with a signed receipt.
 */
final class RenewalFindings {
  /** The time that a device gets to renew its backup after a refresh. */
  private static final Duration GRACE = Duration.ofMinutes(2);

  /** A node renews daily, so that a fault shows before the next refresh. */
  private static final Duration OVERDUE = Duration.ofDays(2);

  private enum Lag {
    NEVER("no file of %s has been confirmed on another host"),
    UNDER_WAY("the new shares of %s are not in a confirmed file yet, which takes a minute"),
    BEHIND("the last confirmed file of %s is out of date, and may no longer restore"),
    SILENT("no file of %s has been confirmed for two days, so the next refresh would leave none");

    private final String text;

    Lag(String text) {
      this.text = text;
    }
  }

  private RenewalFindings() {}

  static List<Finding> of(Ring ring, CopyReceipts receipts, Instant now) {
    Map<Lag, List<Ring.Party>> lagging = new EnumMap<>(Lag.class);
    for (Ring.Party node : ring.parties()) {
      RenewingBackups.of(ring, node.name())
          .filter(copy -> CopyState.of(ring, copy).restorable())
          .filter(copy -> !ring.policy().custody().leaving().contains(copy.party()))
          .flatMap(copy -> lag(ring, copy, receipts, now))
          .ifPresent(lag -> lagging.computeIfAbsent(lag, same -> new ArrayList<>()).add(node));
    }
    return lagging.entrySet().stream()
        .map(one -> finding(ring, one.getKey(), one.getValue()))
        .toList();
  }

  private static Optional<Lag> lag(
      Ring ring, Custody.Copy copy, CopyReceipts receipts, Instant now) {
    Optional<Instant> last = receipts.lastRenewed(copy);
    if (last.isEmpty()) {
      return Optional.of(Lag.NEVER);
    }
    boolean silent = last.get().isBefore(now.minus(OVERDUE));
    if (receipts.current(ring, copy).isPresent()) {
      return silent ? Optional.of(Lag.SILENT) : Optional.empty();
    }
    boolean justRefreshed =
        ring.keysOf(copy.party()).stream()
            .anyMatch(key -> KeyEpochs.since(ring, key).isAfter(now.minus(GRACE)));
    return Optional.of(justRefreshed && !silent ? Lag.UNDER_WAY : Lag.BEHIND);
  }

  private static Finding finding(Ring ring, Lag lag, List<Ring.Party> nodes) {
    Step step =
        lag == Lag.NEVER
            ? Step.run("backup", "seal", "--follow", "--via", "COMMAND")
            : Step.run("backup", "seal", "--follow");
    Map<String, Step> byHost = new LinkedHashMap<>();
    for (Ring.Party node : nodes) {
      byHost.putIfAbsent(
          node.address().replaceFirst(":[0-9]+$", ""), Cures.at(ring, node.name(), step));
    }
    boolean waits = lag == Lag.UNDER_WAY;
    return new Finding(
        FindingCause.BACKUP_DUE,
        "renewing backups",
        waits ? State.ADVICE : State.NEEDS_STEP,
        lag.text.formatted(Wording.list(nodes.stream().map(Ring.Party::name).toList())),
        waits ? List.of() : byHost.values().stream().distinct().toList());
  }
}
