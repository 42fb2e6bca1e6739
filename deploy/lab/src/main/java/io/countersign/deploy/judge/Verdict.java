package io.countersign.deploy.judge;

import java.util.ArrayList;
import java.util.Collection;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;

/**
 * What the judge found.
 *
 * @param accepted requests that a client was told are accepted
 * @param signed requests with a signature, each verified by openssl
 * @param unagreed requests that are rightly not signed: too few people agreed
 * @param faults kind to how often it was made
 * @param skipped kinds of faults that this machine could not make, and why
 * @param findings what must not be; empty if all is well
 * @param inTime of a hundred requests whose people agreed, how many were answered within 30 s
 * @param latency from asking to the signature, by mode
 * @param recovery from a fault's begin until a request that was asked after it is signed, by kind
 * @param longestSilence longest time in which no signature came, milliseconds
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
  /** Later than this is late (issue 7). */
  static final long LIMIT = 30_000;

  static Verdict of(History history, People people, List<Finding> findings) {
    List<Asked> wanted =
        history.requests.values().stream()
            .filter(asked -> asked.accepted > 0 && people.haveAgreed(asked))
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
    Collection<Asked> all = history.requests.values();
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

  /** Whether nothing was lost, doubled, differing, unquorate or unrecorded. */
  public boolean isGood() {
    return signed > 0 && findings.isEmpty();
  }

  /** How many findings there are of a kind. */
  long count(Finding.Kind kind) {
    return findings.stream().filter(finding -> finding.kind() == kind).count();
  }

  /** For people. */
  public List<String> lines() {
    List<String> lines = new ArrayList<>();
    lines.add(
        "%d requests accepted, %d signed and verified by openssl, %d rightly unsigned"
            .formatted(accepted, signed, unagreed));
    int made = faults.values().stream().mapToInt(Integer::intValue).sum();
    lines.add("%d faults of %d kinds: %s".formatted(made, faults.size(), faults));
    skipped.forEach(one -> lines.add("not made here: " + one));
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
    recovery.forEach(
        (kind, times) ->
            lines.add("from " + kind + " to the signature of a later request: " + times));
    lines.add(isGood() ? "all as promised" : "NOT as promised");
    return lines;
  }
}
