package io.countersign.agent;

import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.MachineRule;
import io.countersign.protocol.thresholdrsa.Octets;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The documents that a machine approved in the last hour under rules with a limit. Immutable. */
record HourlyCount(Map<Octets, Use> uses) {
  static final HourlyCount NONE = new HourlyCount(Map.of());
  static final String CHECK = "agent:rate";

  private static final long HOUR_SECONDS = 3600;

  /**
   * One counted approval.
   *
   * @param documents by the {@link MachineRule#scope} of each rule, the number that it covers
   * @param issued epoch seconds
   */
  record Use(Map<String, Integer> documents, long issued) {
    /** Also true if it lies in the future, so that setting the clock back frees nothing. */
    boolean countsAt(Instant now) {
      return now.getEpochSecond() <= lastSecond();
    }

    /** Returns the last epoch second in which it counts. */
    long lastSecond() {
      return issued + HOUR_SECONDS - 1;
    }
  }

  /**
   * Counts a request, unless it is counted already.
   *
   * @param charges the documents that the request adds to each rule, from {@link RuleCharges}
   * @throws EvidenceException {@code agent:rate} if a rule's limit is reached; {@code
   *     approval:rule} if the request alone exceeds it
   */
  HourlyCount with(
      Octets id, Map<MachineRule, Integer> charges, List<MachineRule> rules, Instant now) {
    if (charges.keySet().stream().allMatch(rule -> rule.perHour() == 0)) {
      return this;
    }
    Map<Octets, Use> recent = new HashMap<>(uses);
    recent.values().removeIf(use -> !use.countsAt(now));
    if (recent.containsKey(id)) {
      return this;
    }
    List<Use> newestFirst =
        recent.values().stream().sorted(Comparator.comparingLong(Use::issued).reversed()).toList();
    Map<String, Integer> documents = new HashMap<>();
    charges.forEach((rule, count) -> {
      if (rule.perHour() > 0) {
        requireRoom(rule, rules.indexOf(rule) + 1, count, newestFirst);
        documents.put(rule.scope(), count);
      }
    });
    recent.put(id, new Use(documents, now.getEpochSecond()));
    return new HourlyCount(recent);
  }

  private static void requireRoom(MachineRule rule, int number, int count, List<Use> newestFirst) {
    String limit = "rule %d allows %d per hour".formatted(number, rule.perHour());
    if (count > rule.perHour()) {
      throw new EvidenceException(
          "approval:rule", limit + ", and this request covers " + count + ": ask for fewer");
    }
    String scope = rule.scope();
    long total = count;
    for (Use use : newestFirst) {
      total += use.documents().getOrDefault(scope, 0);
      if (total > rule.perHour()) {
        throw new EvidenceException(
            CHECK,
            limit
                + "; the next request can be approved at "
                + Instant.ofEpochSecond(use.issued() + HOUR_SECONDS));
      }
    }
  }
}
