package io.countersign.agent;

import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.MachineRule;
import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.thresholdrsa.Octets;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The requests that a machine approved in the last hour under rules with a limit. Immutable. */
record HourlyCount(Map<Octets, Use> uses) {
  static final HourlyCount NONE = new HourlyCount(Map.of());
  static final String CHECK = "agent:rate";

  private static final long HOUR_SECONDS = 3600;

  /**
   * One counted approval.
   *
   * @param rule the {@link MachineRule#scope} of its rule
   * @param issued epoch seconds
   */
  record Use(String rule, long issued) {
    /** Also true if it lies in the future, so that setting the clock back frees nothing. */
    boolean countsAt(Instant now) {
      return now.getEpochSecond() < issued + HOUR_SECONDS;
    }
  }

  /**
   * Counts a request under the first rule that allows it, unless it is counted already.
   *
   * @throws EvidenceException {@code agent:rate} if that rule's limit is reached
   */
  HourlyCount with(Octets id, SigningRequest request, List<MachineRule> rules, Instant now) {
    MachineRule rule = rules.stream().filter(one -> one.allows(request)).findFirst().orElse(null);
    if (rule == null || rule.perHour() == 0) {
      return this;
    }
    Map<Octets, Use> recent = new HashMap<>(uses);
    recent.values().removeIf(use -> !use.countsAt(now));
    if (recent.containsKey(id)) {
      return this;
    }
    String scope = rule.scope();
    long[] times =
        recent.values().stream()
            .filter(use -> use.rule().equals(scope))
            .mapToLong(Use::issued)
            .sorted()
            .toArray();
    if (times.length >= rule.perHour()) {
      throw new EvidenceException(
          CHECK,
          "rule %d allows %d per hour; the next request can be approved at %s"
              .formatted(
                  rules.indexOf(rule) + 1,
                  rule.perHour(),
                  Instant.ofEpochSecond(times[times.length - rule.perHour()] + HOUR_SECONDS)));
    }
    recent.put(id, new Use(scope, now.getEpochSecond()));
    return new HourlyCount(recent);
  }
}
