package io.countersign.coordinator.internal.status;

import io.countersign.coordinator.internal.delegation.DelegationView;
import io.countersign.protocol.evidence.Ring;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The end dates in a ring, soonest first; the JSON of {@code GET /v1/overview/expiries}. Times are
 * seconds since 1970.
 */
public record Expiries(long time, List<Expiry> expiries) {
  private static final Set<String> IN_FORCE = Set.of(DelegationView.ACTIVE, DelegationView.PENDING);

  /**
   * @param kind {@code card}, {@code tls}, {@code delegation} or {@code ca}
   * @param name the approver, party or key; for a delegation, its description
   */
  public record Expiry(String kind, String name, long notAfter) {}

  /**
   * @param authorities the end of each CA key's certificate chain
   */
  public static Expiries of(
      Ring ring, List<DelegationView> delegations, Map<String, Long> authorities, Instant now) {
    List<Expiry> all = new ArrayList<>();
    ring.record().cards().forEach((name, end) -> all.add(new Expiry("card", name, end)));
    Ages.certificates(ring).forEach((name, end) -> all.add(new Expiry("tls", name, end)));
    authorities.forEach((name, end) -> all.add(new Expiry("ca", name, end)));
    delegations.stream()
        .filter(Expiries::hasEndAhead)
        .forEach(one -> all.add(new Expiry("delegation", one.text(), one.until())));
    all.sort(
        Comparator.comparingLong(Expiry::notAfter)
            .thenComparing(Expiry::kind)
            .thenComparing(Expiry::name));
    return new Expiries(now.getEpochSecond(), List.copyOf(all));
  }

  /** Returns true for a delegation that is in force or will be. A role has no end. */
  public static boolean hasEndAhead(DelegationView one) {
    return !one.kind().equals(DelegationView.ROLE) && IN_FORCE.contains(one.state());
  }
}
