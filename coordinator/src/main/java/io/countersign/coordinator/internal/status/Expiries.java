package io.countersign.coordinator.internal.status;

import io.countersign.assessment.internal.facts.OpenPgpKeys;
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
public record Expiries(long time, List<Expiry> expiries, List<Authority> authorities) {
  private static final Set<String> IN_FORCE = Set.of(DelegationView.ACTIVE, DelegationView.PENDING);

  /**
   * @param kind {@code card}, {@code tls}, {@code delegation}, {@code ca} or {@code openpgp}
   * @param name the approver, party or key; for a delegation, its description
   */
  public record Expiry(String kind, String name, long notAfter) {}

  /**
   * A key with a certificate chain.
   *
   * @param crlFrom the dates of its newest CRL; 0 if there is none
   * @param limits as text, by label
   * @param validators for an ACME key, the devices whose validators are ready; otherwise empty
   */
  public record Authority(
      String key,
      long notAfter,
      long crlFrom,
      long crlUntil,
      Map<String, String> limits,
      int threshold,
      List<String> validators) {}

  public static Expiries of(
      Ring ring, List<DelegationView> delegations, List<Authority> authorities, Instant now) {
    List<Expiry> all = new ArrayList<>();
    ring.record().cards().forEach((name, end) -> all.add(new Expiry("card", name, end)));
    Ages.certificates(ring).forEach((name, end) -> all.add(new Expiry("tls", name, end)));
    authorities.forEach(one -> all.add(new Expiry("ca", one.key(), one.notAfter())));
    delegations.stream()
        .filter(Expiries::hasEndAhead)
        .forEach(one -> all.add(new Expiry("delegation", one.text(), one.until())));
    return new Expiries(now.getEpochSecond(), sorted(all), authorities);
  }

  public Expiries with(OpenPgpKeys keys) {
    List<Expiry> all = new ArrayList<>(expiries);
    keys.expiring().forEach(key -> all.add(new Expiry("openpgp", key.name(), key.expires())));
    return new Expiries(time, sorted(all), authorities);
  }

  private static List<Expiry> sorted(List<Expiry> all) {
    return all.stream()
        .sorted(
            Comparator.comparingLong(Expiry::notAfter)
                .thenComparing(Expiry::kind)
                .thenComparing(Expiry::name))
        .toList();
  }

  /** Returns true for a delegation that is in force or will be. A role has no end. */
  public static boolean hasEndAhead(DelegationView one) {
    return !one.kind().equals(DelegationView.ROLE) && IN_FORCE.contains(one.state());
  }
}
