package io.countersign.deploy.judge;

import java.util.ArrayList;
import java.util.Collection;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;

/**
 * The judge's result.
 *
 * @param accepted the number of requests acknowledged to a client
 * @param signed the number of requests with a signature, each verified by openssl
 * @param unagreed the number of requests correctly left unsigned for lack of approvals
 * @param faults the number of faults of each kind
 * @param skipped the fault kinds that this machine does not support, with reasons
 * @param findings the violations; empty if there were none
 * @param inTime the percentage of approved requests answered within 30 s
 * @param latency the time from request to signature, by mode
 * @param recovery the time from the start of a fault until a later request is signed, by kind
 * @param longestSilence the longest time without any signature, in milliseconds
 */
public record Verdict(
    int accepted,
    int signed,
    int unagreed,
    Map<String, Integer> faults,
    List<String> skipped,
    List<Finding> findings,
    double inTime,
    List<String> late,
    Map<String, Times> latency,
    Map<String, Times> recovery,
    long longestSilence) {
  /** A request that takes more milliseconds than this counts as late. */
  static final long LIMIT = 30_000;

  static Verdict of(History history, QuorumChecker quorums, List<Finding> findings) {
    List<RequestHistory> wanted =
        history.requests.values().stream()
            .filter(asked -> asked.accepted > 0 && quorums.isApproved(asked))
            .toList();
    List<String> late =
        wanted.stream()
            .filter(asked -> asked.answered == 0 || asked.answered - asked.at > LIMIT)
            .map(asked -> asked.id)
            .toList();
    Map<String, List<Long>> latency = new TreeMap<>();
    wanted.stream()
        .filter(asked -> asked.answered > 0)
        .forEach(asked -> add(latency, asked.mode, asked.answered - asked.at));
    Map<String, List<Long>> recovery = new TreeMap<>();
    Map<String, Integer> faults = new TreeMap<>();
    for (Fault fault : history.faults()) {
      faults.merge(fault.kind(), 1, Integer::sum);
      history.requests.values().stream()
          .filter(asked -> asked.at >= fault.begin() && asked.answered > 0)
          .mapToLong(asked -> asked.answered - fault.begin())
          .min()
          .ifPresent(time -> add(recovery, fault.kind(), time));
    }
    Collection<RequestHistory> all = history.requests.values();
    int accepted = (int) all.stream().filter(asked -> asked.accepted > 0).count();
    return new Verdict(
        accepted,
        (int) all.stream().filter(asked -> !asked.answers.isEmpty()).count(),
        accepted - wanted.size(),
        faults,
        List.copyOf(history.skipped),
        List.copyOf(findings),
        wanted.isEmpty() ? 0 : 100.0 * (wanted.size() - late.size()) / wanted.size(),
        late,
        times(latency),
        times(recovery),
        silence(history));
  }

  private static void add(Map<String, List<Long>> all, String name, long time) {
    all.computeIfAbsent(name, key -> new ArrayList<>()).add(time);
  }

  private static Map<String, Times> times(Map<String, List<Long>> all) {
    Map<String, Times> times = new TreeMap<>();
    all.forEach((name, values) -> times.put(name, Times.of(values)));
    return times;
  }

  private static long silence(History history) {
    long longest = 0;
    long before = history.begin;
    for (long at :
        history.requests.values().stream()
            .mapToLong(asked -> asked.answered)
            .filter(at -> at > 0 && at <= history.healed)
            .sorted()
            .toArray()) {
      longest = Math.max(longest, at - before);
      before = at;
    }
    return Math.max(longest, history.healed - before);
  }

  /** Returns true if at least one request was signed and there are no findings. */
  public boolean isGood() {
    return signed > 0 && findings.isEmpty();
  }

  /** Returns the number of findings of a kind. */
  long count(Finding.Kind kind) {
    return findings.stream().filter(finding -> finding.kind() == kind).count();
  }

  /** Returns a human-readable summary. */
  public List<String> lines() {
    List<String> lines = new ArrayList<>();
    lines.add(
        "%d requests accepted, %d signed and verified by openssl, %d rightly unsigned"
            .formatted(accepted, signed, unagreed));
    int made = faults.values().stream().mapToInt(Integer::intValue).sum();
    lines.add("%d faults of %d kinds: %s".formatted(made, faults.size(), faults));
    skipped.forEach(one -> lines.add("skipped on this machine: " + one));
    Map<Finding.Kind, Long> counts = new EnumMap<>(Finding.Kind.class);
    for (Finding.Kind kind : Finding.Kind.values()) {
      counts.put(kind, count(kind));
    }
    lines.add("findings: " + counts.toString().toLowerCase(Locale.ROOT));
    findings.stream().limit(50).forEach(finding -> lines.add("FOUND " + finding));
    lines.add(
        String.format(
            Locale.ROOT,
            "answered within %d s: %.2f %%, %d late; longest time without a signature %.1f s",
            LIMIT / 1000,
            inTime,
            late.size(),
            longestSilence / 1e3));
    latency.forEach((mode, times) -> lines.add("to the signature, " + mode + ": " + times));
    recovery.forEach((kind, times) ->
        lines.add("from " + kind + " to the signature of a later request: " + times));
    lines.add(isGood() ? "all as promised" : "NOT as promised");
    return lines;
  }
}
