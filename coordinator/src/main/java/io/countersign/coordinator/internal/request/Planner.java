package io.countersign.coordinator.internal.request;

import io.countersign.coordinator.RequestView;
import io.countersign.protocol.thresholdrsa.PerfectHashFamily;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Chooses the t signers and their row of the perfect hash family, or explains which approvers and
 * devices are missing. Pure.
 */
final class Planner {
  private static final int FAR = 8;

  private static final Comparator<Candidate> CLOSEST =
      Comparator.comparing((Candidate c) -> !c.possible())
          .thenComparingInt(Candidate::approvalsMissing)
          .thenComparing(c -> !c.viable())
          .thenComparingInt(Candidate::index);

  private final List<Candidate> candidates;
  private final int threshold;

  /**
   * Creates a planner for one key.
   *
   * @param candidates all devices of the key
   * @param threshold t
   */
  Planner(List<Candidate> candidates, int threshold) {
    this.candidates = List.copyOf(candidates);
    this.threshold = threshold;
  }

  /**
   * A choice of signers.
   *
   * @param signers ascending
   */
  record Choice(List<Integer> signers, int row) {
    Choice {
      signers = List.copyOf(signers);
    }
  }

  /**
   * Chooses t usable devices that have their quorum. It prefers fewer failures, then prompt
   * replies, then lower load; a device that is not near counts {@link #FAR} extra computations.
   * Ties rotate.
   *
   * @param turn varies between requests, to spread work over equivalent devices
   * @param near names of the devices at this coordinator's site
   * @return empty if fewer than t devices qualify
   */
  Optional<Choice> choose(PerfectHashFamily family, int turn, Set<String> near) {
    List<Integer> signers =
        best(Candidate::quorate, turn, near, Set.of()).stream()
            .map(Candidate::index)
            .sorted()
            .toList();
    if (signers.size() < threshold) {
      return Optional.empty();
    }

    return Optional.of(new Choice(signers, family.rowsSeparating(signers).get(0)));
  }

  /**
   * Returns a minimal set of agents whose approvals would complete the quorum at the t best
   * devices.
   *
   * @param turn as for {@link #choose}
   * @param near as for {@link #choose}
   * @param asked agents already asked; they and their devices are preferred, even if loads have
   *     changed
   * @return empty if fewer than t devices qualify
   */
  Optional<Set<String>> fewest(int turn, Set<String> near, Set<String> asked) {
    List<Candidate> signers = best(Candidate::viable, turn, near, asked);
    if (signers.size() < threshold) {
      return Optional.empty();
    }
    Set<String> agents = new HashSet<>();
    for (Candidate signer : signers) {
      List<String> open = new ArrayList<>(signer.open());
      Collections.rotate(open, turn);
      open.sort(Comparator.comparing(agent -> !asked.contains(agent)));
      agents.addAll(open.subList(0, signer.approvalsMissing()));
    }
    return Optional.of(agents);
  }

  /** Returns up to t usable devices that match, best first. */
  private List<Candidate> best(
      Predicate<Candidate> kind, int turn, Set<String> near, Set<String> asked) {
    int n = candidates.size();
    return first(
        c -> c.usable() && kind.test(c),
        Comparator.comparingInt(Candidate::strikes)
            .thenComparing(Candidate::late)
            .thenComparing(c -> !c.quorate() && Collections.disjoint(c.open(), asked))
            .thenComparingInt(c -> c.load() + (near.contains(c.name()) ? 0 : FAR))
            .thenComparingInt(c -> Math.floorMod(c.index() + turn, n)));
  }

  /** Returns true if t devices have their quorum, whether or not they are reachable. */
  boolean approvalsComplete() {
    return count(c -> c.quorate() && !c.excluded()) >= threshold;
  }

  /** Returns true if t other devices could sign now. */
  boolean canDoWithout(int device) {
    return count(c -> c.index() != device && c.usable() && c.quorate()) >= threshold;
  }

  /** Returns true if t devices could sign, provided that the available agents approve. */
  boolean canSucceed() {
    return count(Candidate::viable) >= threshold;
  }

  /** Returns true if t devices could sign once all devices and agents are back. */
  boolean isPossible() {
    return count(Candidate::possible) >= threshold;
  }

  /** Returns true if one of these devices can still get its quorum. */
  boolean isPossibleAtAny(List<String> devices) {
    return count(one -> one.possible() && devices.contains(one.name())) > 0;
  }

  /** Returns the t devices that are closest to their quorum. */
  private List<Candidate> closest() {
    return first(c -> !c.excluded(), CLOSEST);
  }

  /** Returns the first t matching devices in the given order. */
  private List<Candidate> first(Predicate<Candidate> kind, Comparator<Candidate> order) {
    List<Candidate> found = new ArrayList<>(candidates);
    found.removeIf(kind.negate());
    found.sort(order);
    return found.subList(0, Math.min(threshold, found.size()));
  }

  /** Returns the available agents whose approval is missing at the closest devices. */
  List<String> wanted() {
    return closest().stream()
        .filter(c -> c.approvalsMissing() > 0)
        .flatMap(c -> c.open().stream())
        .distinct()
        .toList();
  }

  /** Summarizes the approvals at the t devices that are closest to their quorum. */
  RequestView.People people(
      String noun, List<String> approved, List<RequestView.DeclinedView> declined) {
    int need = 0;
    int missing = 0;
    Set<String> needs = new LinkedHashSet<>();
    List<Candidate> counted = new ArrayList<>();
    List<Candidate> closest = closest();
    for (Candidate close : closest) {
      // The same approvals may unlock one device and not another, which then counts.
      boolean hasWorseTwin =
          closest.stream()
              .anyMatch(
                  c -> close.hasSamePeople(c) && c.approvalsMissing() > close.approvalsMissing());
      if (hasWorseTwin || counted.stream().anyMatch(close::hasSamePeople)) {
        continue;
      }
      counted.add(close);
      need += close.need();
      missing += close.approvalsMissing();
      needs(close).ifPresent(needs::add);
    }
    String text =
        noun
            + " "
            + (need - missing)
            + " of "
            + need
            + (missing == 0 ? "" : " (needs: " + String.join(", ", needs) + ")");
    return new RequestView.People(need - missing, need, text, approved, declined);
  }

  private static Optional<String> needs(Candidate c) {
    int missing = c.approvalsMissing();
    if (missing == 0) {
      return Optional.empty();
    }
    List<String> agents = new ArrayList<>(c.open());
    agents.addAll(c.away());
    int able = Math.max(0, agents.size() - c.overlap().ever());
    if (able < missing) {
      return Optional.of(
          missing + " more at " + c.name() + ", where only " + able + " can still agree");
    }
    if (agents.size() == missing) {
      return Optional.of(String.join(", ", agents));
    }
    return Optional.of(
        missing == 1 ? String.join(" or ", agents) : missing + " of " + String.join(", ", agents));
  }

  /** Summarizes which devices could sign now, regardless of approvals. */
  RequestView.Devices devices() {
    int usable = count(Candidate::usable);
    List<String> reasons = new ArrayList<>();
    List<String> down = names(c -> !c.up() && !c.locked() && !c.excluded());
    addReason(reasons, "down: ", down);
    addReason(reasons, "locked: ", names(c -> c.locked() && !c.excluded()));
    addReason(reasons, "not answering: ", names(c -> c.up() && c.resting() && !c.excluded()));
    addReason(reasons, "left out: ", names(Candidate::excluded));
    String text =
        "devices "
            + usable
            + " of "
            + candidates.size()
            + (reasons.isEmpty() ? "" : " (" + String.join("; ", reasons) + ")");
    return new RequestView.Devices(
        usable, threshold, candidates.size(), text, names(c -> !c.usable()));
  }

  /** Returns one sentence on what prevents signing now, or an empty string. */
  String missing(String noun) {
    List<String> parts = new ArrayList<>();
    if (!approvalsComplete()) {
      parts.add(people(noun, List.of(), List.of()).text());
    }
    RequestView.Devices devices = devices();
    if (devices.have() < threshold) {
      parts.add(devices.text() + ", needs " + threshold);
    } else if (approvalsComplete() && count(c -> c.usable() && c.quorate()) < threshold) {
      parts.add(
          "devices with their approvals "
              + count(c -> c.usable() && c.quorate())
              + " of "
              + threshold
              + " ("
              + devices.text()
              + ")");
    }
    return String.join(", ", parts);
  }

  private int count(Predicate<Candidate> which) {
    int count = 0;
    for (Candidate candidate : candidates) {
      count += which.test(candidate) ? 1 : 0;
    }
    return count;
  }

  private List<String> names(Predicate<Candidate> which) {
    List<String> names = new ArrayList<>();
    for (Candidate candidate : candidates) {
      if (which.test(candidate)) {
        names.add(candidate.name());
      }
    }
    return names;
  }

  private static void addReason(List<String> reasons, String word, List<String> names) {
    if (!names.isEmpty()) {
      reasons.add(word + String.join(", ", names));
    }
  }
}
