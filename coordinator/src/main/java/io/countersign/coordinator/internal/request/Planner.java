package io.countersign.coordinator.internal.request;

import io.countersign.coordinator.RequestView;
import io.countersign.protocol.thresholdrsa.PerfectHashFamily;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.StringJoiner;
import java.util.function.Predicate;

/**
 * Chooses which t devices sign and in which row of the perfect hash family; where that cannot be,
 * says by name what is missing. Pure.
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
   * The t devices to ask: usable ones with their quorum, those that did not fail first, then those
   * that answer promptly, then the least loaded, where one that is not near counts as if it had
   * {@link #FAR} computations more; equals are taken in turn.
   *
   * @param turn differs from request to request, so that equals share the work
   * @param near names of devices at this coordinator's place
   * @return empty if fewer than t devices will do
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
   * The agents whose yes would be enough as things stand: at each of the t devices that would sign,
   * as many as it lacks.
   *
   * @param turn as for {@link #choose}
   * @param near as for {@link #choose}
   * @param asked agents who were asked already: they and their devices are taken first, whatever
   *     the loads have become since
   * @return empty if fewer than t devices will do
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

  /** At most t usable devices of a kind, the best first. */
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

  /** Whether enough people agreed, whether or not their devices are there. */
  boolean approvalsComplete() {
    return count(c -> c.quorate() && !c.excluded()) >= threshold;
  }

  /** Whether t others could sign at once. */
  boolean canDoWithout(int device) {
    return count(c -> c.index() != device && c.usable() && c.quorate()) >= threshold;
  }

  /** Whether t devices could sign as things stand: those who are there, if they say yes. */
  boolean canSucceed() {
    return count(Candidate::viable) >= threshold;
  }

  /** Whether t devices could sign if everybody came back. */
  boolean isPossible() {
    return count(Candidate::possible) >= threshold;
  }

  /** The t devices that are closest to their quorum. */
  private List<Candidate> closest() {
    return first(c -> !c.excluded(), CLOSEST);
  }

  /** At most t devices of a kind, in an order. */
  private List<Candidate> first(Predicate<Candidate> kind, Comparator<Candidate> order) {
    List<Candidate> found = new ArrayList<>(candidates);
    found.removeIf(kind.negate());
    found.sort(order);
    return found.subList(0, Math.min(threshold, found.size()));
  }

  /** Agents who are there and whose yes is missing at these devices. */
  List<String> wanted() {
    return closest().stream()
        .filter(c -> c.approvalsMissing() > 0)
        .flatMap(c -> c.open().stream())
        .toList();
  }

  /** The approvals at the t devices that are closest to their quorum. */
  RequestView.People people(List<String> approved, List<RequestView.DeclinedView> declined) {
    int need = 0;
    int missing = 0;
    StringJoiner needs = new StringJoiner(", ");
    for (Candidate close : closest()) {
      need += close.need();
      missing += close.approvalsMissing();
      needs(close).ifPresent(needs::add);
    }
    String text =
        "people "
            + (need - missing)
            + " of "
            + need
            + (missing == 0 ? "" : " (needs: " + needs + ")");
    return new RequestView.People(need - missing, need, text, approved, declined);
  }

  private static Optional<String> needs(Candidate c) {
    int missing = c.approvalsMissing();
    if (missing == 0) {
      return Optional.empty();
    }
    List<String> agents = new ArrayList<>(c.open());
    agents.addAll(c.away());
    if (agents.size() < missing) {
      return Optional.of(
          missing + " more at " + c.name() + ", where only " + agents.size() + " can still agree");
    }
    if (agents.size() == missing) {
      return Optional.of(String.join(", ", agents));
    }
    return Optional.of(
        missing == 1 ? String.join(" or ", agents) : missing + " of " + String.join(", ", agents));
  }

  /** The devices that could sign now, with or without their people. */
  RequestView.Devices devices() {
    int usable = count(Candidate::usable);
    List<String> reasons = new ArrayList<>();
    List<String> down = names(c -> !c.up() && !c.excluded());
    addReason(reasons, "down: ", down);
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

  /** One sentence: what keeps a request from being signed now; empty if nothing does. */
  String missing() {
    List<String> parts = new ArrayList<>();
    if (!approvalsComplete()) {
      parts.add(people(List.of(), List.of()).text());
    }
    RequestView.Devices devices = devices();
    if (devices.have() < threshold) {
      parts.add(devices.text() + ", needs " + threshold);
    } else if (approvalsComplete() && count(c -> c.usable() && c.quorate()) < threshold) {
      parts.add(
          "devices with their people's approvals "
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
