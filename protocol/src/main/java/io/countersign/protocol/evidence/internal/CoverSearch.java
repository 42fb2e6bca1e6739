package io.countersign.protocol.evidence.internal;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;

/**
 * A branch-and-bound search for the fewest holders whose cards meet the quorums of t devices. The
 * problem is NP-hard, so the search stops after a fixed amount of work, which keeps its result the
 * same on every machine.
 */
final class CoverSearch {
  /** The work limit, in visits of one device. */
  private static final long MAX_WORK = 20_000_000;

  /**
   * @param holders sorted; empty if no set can sign
   * @param exact false if the search was cut short
   */
  record Result(List<String> holders, boolean exact) {}

  /**
   * @param cards the number of its cards at each device, at most that device's quorum
   */
  private record Holder(String name, List<Integer> cards) {
    int weight() {
      return cards.stream().mapToInt(Integer::intValue).sum();
    }
  }

  private final int threshold;

  /** The approvals that each device still needs; negative if it has more than enough. */
  private final int[] missing;

  /** Heaviest first, with interchangeable holders next to each other. */
  private final List<Holder> holders = new ArrayList<>();

  /** {@code supply[i][d]} is the number of cards at device d among the holders from i on. */
  private final int[][] supply;

  private final List<Holder> chosen = new ArrayList<>();
  private List<Holder> best = List.of();
  private long work;

  CoverSearch(int threshold, Map<String, Integer> quorums, List<SmallestSets.Approver> approvers) {
    this.threshold = threshold;
    List<String> devices = quorums.keySet().stream().sorted().toList();
    this.missing = devices.stream().mapToInt(device -> quorums.getOrDefault(device, 0)).toArray();
    Map<String, int[]> cards = new TreeMap<>();
    for (SmallestSets.Approver approver : Set.copyOf(approvers)) {
      int d = devices.indexOf(approver.device());
      if (d >= 0) {
        int[] held = cards.computeIfAbsent(approver.holder(), name -> new int[missing.length]);
        held[d] = Math.min(held[d] + 1, missing[d]);
      }
    }
    cards.forEach(
        (name, held) -> holders.add(new Holder(name, Arrays.stream(held).boxed().toList())));
    holders.sort(
        Comparator.comparingInt(Holder::weight)
            .thenComparing(holder -> holder.cards().toString())
            .reversed());
    this.supply = new int[holders.size() + 1][missing.length];
    for (int i = holders.size() - 1; i >= 0; i--) {
      for (int d = 0; d < missing.length; d++) {
        supply[i][d] = supply[i + 1][d] + holders.get(i).cards().get(d);
      }
    }
  }

  /** Returns a holder who is enough alone. */
  Optional<String> sole() {
    return holders.stream().filter(this::isEnough).map(Holder::name).findFirst();
  }

  private boolean isEnough(Holder holder) {
    return IntStream.range(0, missing.length)
            .filter(d -> holder.cards().get(d) >= missing[d])
            .count()
        >= threshold;
  }

  Result run() {
    Optional<String> sole = sole();
    if (sole.isPresent() || reachable(0).size() < threshold) {
      return new Result(sole.stream().toList(), true);
    }
    best = greedy();
    extend(0);
    return new Result(best.stream().map(Holder::name).sorted().toList(), work <= MAX_WORK);
  }

  /** Returns some set that can sign, by filling the smallest quorums. */
  private List<Holder> greedy() {
    List<Holder> taken = new ArrayList<>();
    for (int d : reachable(0).subList(0, threshold)) {
      for (Holder holder : holders) {
        if (missing[d] > 0 && holder.cards().get(d) > 0 && !taken.contains(holder)) {
          taken.add(holder);
          count(holder, 1);
        }
      }
    }
    taken.forEach(holder -> count(holder, -1));
    return taken;
  }

  /** Tries each way to complete {@link #chosen} with the holders from an index on. */
  private void extend(int from) {
    if (shortfall(from) == 0) {
      best = List.copyOf(chosen);
      return;
    }
    for (int i = from; i < holders.size() && work <= MAX_WORK; i++) {
      Holder holder = holders.get(i);
      work += missing.length;
      if (i > from && holder.cards().equals(holders.get(i - 1).cards())) {
        continue;
      }
      // No later holder is heavier, so this bounds what a set smaller than the best can supply.
      if (shortfall(i) > (long) (best.size() - 1 - chosen.size()) * holder.weight()) {
        return;
      }
      chosen.add(holder);
      count(holder, 1);
      extend(i + 1);
      count(holder, -1);
      chosen.remove(chosen.size() - 1);
    }
  }

  /** Returns the fewest approvals that the holders from an index on would have to add. */
  private long shortfall(int from) {
    List<Integer> devices = reachable(from);
    return devices.size() < threshold
        ? Long.MAX_VALUE
        : devices.stream().limit(threshold).mapToLong(d -> Math.max(0, missing[d])).sum();
  }

  /** Returns the devices whose quorum the holders from an index on can complete, nearest first. */
  private List<Integer> reachable(int from) {
    work += 10L * missing.length;
    return IntStream.range(0, missing.length)
        .filter(d -> missing[d] <= supply[from][d])
        .boxed()
        .sorted(Comparator.comparingInt(d -> missing[d]))
        .toList();
  }

  private void count(Holder holder, int times) {
    for (int d = 0; d < missing.length; d++) {
      missing[d] -= times * holder.cards().get(d);
    }
  }
}
