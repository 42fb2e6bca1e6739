package io.countersign.admin.internal.approving;

import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.sheets.internal.changes.PolicyReview;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/** Fetches the texts of service policies from the coordinator, as a requester or with a card. */
@FunctionalInterface
public interface PolicyTexts {
  Optional<Octets> find(String sha256) throws InterruptedException;

  /** Returns the available texts that a review needs, by their hashes. */
  default Map<String, Octets> neededBy(PolicyReview review) throws InterruptedException {
    Map<String, Octets> texts = new HashMap<>();
    for (String hash : review.hashes()) {
      find(hash).ifPresent(text -> texts.put(hash, text));
    }
    return texts;
  }
}
