package io.countersign.assessment.internal.findings;

import io.countersign.assessment.internal.BuildDifference;
import io.countersign.assessment.internal.Finding;
import io.countersign.assessment.internal.FindingCause;
import io.countersign.assessment.internal.Step;
import io.countersign.assessment.internal.Wording;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Reports for {@code status} that a file submitted for signing differs from the one that a site
 * built itself. The finding becomes advice a day after the request ends, and is dropped after a
 * week.
 */
public final class RebuildFindings {
  private static final Duration URGENT = Duration.ofDays(1);
  private static final Duration SHOWN = Duration.ofDays(7);

  private RebuildFindings() {}

  /** Returns one finding for each key, about an open request or else the last to end. */
  public static List<Finding> of(List<BuildDifference> differences, Instant now) {
    Map<String, Finding> byKey = new TreeMap<>();
    differences.stream()
        .filter(difference -> age(difference, now).compareTo(SHOWN) < 0)
        .sorted(Comparator.comparing(difference -> age(difference, now)))
        .forEach(difference -> byKey.putIfAbsent(difference.key(), finding(difference, now)));
    return List.copyOf(byKey.values());
  }

  private static Duration age(BuildDifference difference, Instant now) {
    return difference.ended() == 0
        ? Duration.ZERO
        : Duration.between(Instant.ofEpochSecond(difference.ended()), now);
  }

  private static Finding finding(BuildDifference difference, Instant now) {
    return Finding.of(
        FindingCause.REBUILD_DIFFERS,
        "key " + difference.key(),
        age(difference, now).compareTo(URGENT) < 0
            ? Finding.State.NEEDS_STEP
            : Finding.State.ADVICE,
        "a file differs from the build for %s, and its request is %s: one side was altered, or the build is not reproducible"
            .formatted(
                Wording.list(difference.devices()),
                difference.ended() == 0 ? "open" : difference.state()),
        Step.run("request", "list", "--text", difference.request()),
        Step.byHand(
            "compare the requester's file with the site's; this finding becomes advice a day after the request ends"));
  }
}
