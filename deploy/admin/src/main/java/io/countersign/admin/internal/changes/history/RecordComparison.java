package io.countersign.admin.internal.changes.history;

import io.countersign.admin.AdminException;
import io.countersign.admin.AdminException.Reason;
import io.countersign.admin.internal.approving.PolicyTexts;
import io.countersign.protocol.evidence.Configuration;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.sheets.internal.changes.ConfigurationDiff;
import io.countersign.sheets.internal.changes.PolicyReview;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The difference between two configuration records.
 *
 * @param policies the differences of the crypto service's policies, as lines
 */
public record RecordComparison(int from, int to, ConfigurationDiff diff, List<String> policies) {
  /**
   * Verifies a ring's records, and compares two of them.
   *
   * @param from null for the one before the newest
   * @param to null for the newest
   */
  public static RecordComparison of(
      Octets genesis,
      List<String> records,
      PolicyTexts texts,
      @Nullable Integer from,
      @Nullable Integer to)
      throws InterruptedException {
    List<Configuration> revisions = replay(genesis, records);
    int newest = revisions.size() - 1;
    int first = from == null ? Math.max(0, newest - 1) : from;
    int last = to == null ? newest : to;
    if (first < 0 || first > last || last > newest) {
      throw new AdminException(
          Reason.LOCAL,
          "give record numbers from 0 to " + newest + ", the earlier first: see ring history");
    }
    Configuration before = revisions.get(first);
    Configuration after = revisions.get(last);
    ConfigurationDiff diff = ConfigurationDiff.between(before, after);
    PolicyReview review =
        PolicyReview.between(before.policy().services(), after.policy().services());
    List<String> policies = review.lines(texts.neededBy(review));
    return new RecordComparison(first, last, diff, policies);
  }

  /** Returns the configuration after each record. The index is the sequence number. */
  private static List<Configuration> replay(Octets genesis, List<String> records) {
    Ring ring = Ring.pinned(records.get(0), genesis);
    List<Configuration> revisions = new ArrayList<>(List.of(ring.configuration()));
    for (String text : records.subList(1, records.size())) {
      ring.take(ring.next(text));
      revisions.add(ring.configuration());
    }
    return revisions;
  }
}
