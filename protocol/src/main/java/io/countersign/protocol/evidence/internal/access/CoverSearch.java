package io.countersign.protocol.evidence.internal.access;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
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
   * @param cards the most approvals that it adds at each device, at most that device's quorum
   * @param roles by device, the roles through which alone it can add one. Others may take them
   */
  private record Holder(String name, List<Integer> cards, Map<Integer, List<String>> roles) {
    boolean isLike(Holder other) {
      return cards.equals(other.cards) && roles.equals(other.roles);
    }

    int weight() {
      return cards.stream().mapToInt(Integer::intValue).sum();
    }
  }

  private final int threshold;

  /** The approvals that each device still needs; negative if it has more than enough. */
  private final int[] missing;

  /** The number of roles at each device that the chosen holders can fill together. */
  private final int[] filled;

  /** Heaviest first, with interchangeable holders next to each other. */
  private final List<Holder> holders = new ArrayList<>();

  /** {@code supply[i][d]} is the number of cards at device d among the holders from i on. */
  private final int[][] supply;

  private final List<Holder> chosen = new ArrayList<>();
  private List<Holder> best = List.of();
  private long work;

  CoverSearch(int threshold, Map<String, Integer> quorums, List<SoleHolders.Approver> approvers) {
    this.threshold = threshold;
    List<String> devices = quorums.keySet().stream().sorted().toList();
    this.missing = devices.stream().mapToInt(device -> quorums.getOrDefault(device, 0)).toArray();
    this.filled = new int[missing.length];
    approvers.stream()
        .distinct()
        .filter(approver -> quorums.containsKey(approver.device()))
        .collect(
            Collectors.groupingBy(SoleHolders.Approver::holder, TreeMap::new, Collectors.toList()))
        .forEach((name, own) -> holders.add(holder(name, own, devices)));
    holders.sort(
        Comparator.comparingInt(Holder::weight)
            .thenComparing(holder -> holder.cards().toString() + holder.roles())
            .reversed());
    this.supply = new int[holders.size() + 1][missing.length];
    for (int i = holders.size() - 1; i >= 0; i--) {
      for (int d = 0; d < missing.length; d++) {
        supply[i][d] = supply[i + 1][d] + holders.get(i).cards().get(d);
      }
    }
  }

  /** A person counts once at a device, so roles matter only where they have no card. */
  private Holder holder(String name, List<SoleHolders.Approver> own, List<String> devices) {
    int[] cards = new int[missing.length];
    Map<Integer, List<String>> roles = new TreeMap<>();
    for (SoleHolders.Approver approver : own) {
      int d = devices.indexOf(approver.device());
      if (approver.isRole()) {
        roles.computeIfAbsent(d, none -> new ArrayList<>()).add(approver.name());
      } else {
        cards[d] = Math.min(cards[d] + 1, missing[d]);
      }
    }
    roles.keySet().removeIf(d -> cards[d] > 0);
    roles.keySet().forEach(d -> cards[d] = 1);
    return new Holder(name, Arrays.stream(cards).boxed().toList(), roles);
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
    List<Integer> staffed = staffed();
    if (sole.isPresent() || staffed.size() < threshold) {
      return new Result(sole.stream().toList(), true);
    }
    best = greedy(staffed.subList(0, threshold));
    extend(0);
    return new Result(best.stream().map(Holder::name).sorted().toList(), work <= MAX_WORK);
  }

  /** Returns the devices whose quorum all holders together meet, the smallest quorum first. */
  private List<Integer> staffed() {
    List<Integer> reachable = reachable(0);
    holders.forEach(this::choose);
    List<Integer> met = reachable.stream().filter(d -> missing[d] <= 0).toList();
    dropAll();
    return met;
  }

  /** Returns some set that meets the quorums of these devices. */
  private List<Holder> greedy(List<Integer> devices) {
    for (int d : devices) {
      for (Holder holder : holders) {
        if (missing[d] > 0 && holder.cards().get(d) > 0 && !chosen.contains(holder)) {
          choose(holder);
        }
      }
    }
    List<Holder> taken = List.copyOf(chosen);
    dropAll();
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
      if (i > from && holder.isLike(holders.get(i - 1))) {
        continue;
      }
      // No later holder is heavier, so this bounds what a set smaller than the best can supply.
      if (shortfall(i) > (long) (best.size() - 1 - chosen.size()) * holder.weight()) {
        return;
      }
      choose(holder);
      extend(i + 1);
      dropLast();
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

  private void choose(Holder holder) {
    chosen.add(holder);
    count(holder, 1);
  }

  private void dropLast() {
    count(chosen.remove(chosen.size() - 1), -1);
  }

  private void dropAll() {
    while (!chosen.isEmpty()) {
      dropLast();
    }
  }

  private void count(Holder holder, int times) {
    for (int d = 0; d < missing.length; d++) {
      if (holder.roles().containsKey(d)) {
        fillRoles(d);
      } else {
        missing[d] -= times * holder.cards().get(d);
      }
    }
  }

  private void fillRoles(int device) {
    work += 10L * chosen.size();
    Map<String, List<String>> roles = new HashMap<>();
    chosen.forEach(one -> roles.put(one.name(), one.roles().getOrDefault(device, List.of())));
    int now = Matching.size(roles);
    missing[device] -= now - filled[device];
    filled[device] = now;
  }
}
