package io.countersign.sheets.internal.changes;

import io.countersign.protocol.evidence.AccessPolicy;
import io.countersign.protocol.evidence.AgentKind;
import io.countersign.protocol.evidence.Configuration;
import io.countersign.protocol.evidence.KeyRecord;
import io.countersign.protocol.evidence.MachineRule;
import io.countersign.protocol.evidence.internal.access.Roster;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The most signatures of one key that can be approved in an hour, given that each machine counts
 * {@code per-hour} for itself. It adds up a machine's rules for the key, so it is reached if the
 * requests use all of them.
 *
 * @param alone with the approvals of machines only
 * @param withPeople if people, who have no limit, approve too
 */
public record HourlyBound(long alone, long withPeople) {
  /** Stands for no bound. */
  static final long ANY = Long.MAX_VALUE;

  /** An approver for the key at one device. */
  public record Seat(String approver, String device) {}

  /** Returns the bound of a key, or empty if none of its machines has a limit for it. */
  public static Optional<HourlyBound> of(Configuration content, KeyRecord key) {
    if (content.policy().machines().stream().noneMatch(one -> isLimited(one, key.name()))) {
      return Optional.empty();
    }
    Roster roster = Roster.of(content);
    Map<String, Integer> quorums = new HashMap<>();
    for (String device : roster.devices(key)) {
      quorums.put(device, content.quorum(key, device));
    }
    return of(
        content.policy(),
        key.name(),
        key.threshold(),
        quorums,
        roster.entitled(key.name()).stream().map(a -> new Seat(a.name(), a.device())).toList());
  }

  /**
   * Does the same for a ring that is only planned.
   *
   * @param quorums by device
   */
  public static Optional<HourlyBound> of(
      AccessPolicy policy,
      String key,
      int threshold,
      Map<String, Integer> quorums,
      List<Seat> seats) {
    if (seats.stream()
        .flatMap(seat -> policy.machine(seat.approver()).stream())
        .noneMatch(one -> isLimited(one, key))) {
      return Optional.empty();
    }
    List<Seat> machines =
        seats.stream().filter(seat -> policy.kind(seat.approver()) != AgentKind.PERSON).toList();
    return Optional.of(
        new HourlyBound(
            most(policy, key, threshold, quorums, machines),
            most(policy, key, threshold, quorums, seats)));
  }

  /** Returns the bound as a sentence. */
  public String text() {
    return "each machine counts per-hour for itself: machines alone can approve %s signatures an hour%s"
        .formatted(
            amount(alone), withPeople == alone ? "" : "; with people, " + amount(withPeople));
  }

  private static String amount(long count) {
    if (count == ANY) {
      return "unlimited";
    }
    return count == 0 ? "no" : "up to " + count;
  }

  private static boolean isLimited(AccessPolicy.Machine machine, String key) {
    return machine.rules().stream().anyMatch(rule -> rule.allowsKey(key) && rule.perHour() > 0);
  }

  private static long most(
      AccessPolicy policy,
      String key,
      int threshold,
      Map<String, Integer> quorums,
      List<Seat> seats) {
    return groups(
        threshold,
        quorums.entrySet().stream()
            .map(quorum ->
                groups(
                    quorum.getValue(),
                    seats.stream()
                        .filter(seat -> seat.device().equals(quorum.getKey()))
                        .map(seat -> limit(policy, seat.approver(), key))
                        .toList()))
            .toList());
  }

  private static long limit(AccessPolicy policy, String approver, String key) {
    Optional<AccessPolicy.Machine> machine = policy.machine(approver);
    if (machine.isEmpty()) {
      return ANY;
    }
    List<MachineRule> rules =
        machine.get().rules().stream().filter(rule -> rule.allowsKey(key)).toList();
    return rules.stream().anyMatch(rule -> rule.perHour() == 0)
        ? ANY
        : rules.stream().mapToLong(MachineRule::perHour).sum();
  }

  /**
   * Returns how many groups of {@code size} different members can be formed, if each member joins
   * at most its limit of them. Even if the k largest members are in every group, the others must
   * fill {@code size - k} places in each; the tightest of these bounds is reached.
   */
  private static long groups(int size, List<Long> limits) {
    List<Long> ascending = limits.stream().sorted().toList();
    long most = ANY;
    for (int k = 0; k < size; k++) {
      List<Long> others = ascending.subList(0, Math.max(0, ascending.size() - k));
      if (!others.contains(ANY)) {
        most = Math.min(most, others.stream().mapToLong(Long::longValue).sum() / (size - k));
      }
    }
    return most;
  }
}
