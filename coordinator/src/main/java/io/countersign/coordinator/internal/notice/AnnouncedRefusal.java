package io.countersign.coordinator.internal.notice;

import java.util.Set;

/**
 * A person's refusal of a request, or a rebuilder's report that its build differs.
 *
 * @param by who refused, and for whom
 * @param reason their own words
 * @param signers the people who signed the refusal
 * @param outcome the request's final state, or empty while it is open
 */
public record AnnouncedRefusal(String by, String reason, Set<String> signers, String outcome) {
  public AnnouncedRefusal {
    signers = Set.copyOf(signers);
  }
}
