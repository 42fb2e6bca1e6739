package io.countersign.protocol.evidence.internal.limits;

import io.countersign.protocol.evidence.AccessPolicy;
import io.countersign.protocol.evidence.internal.NameRule;
import io.countersign.protocol.time.internal.Durations;
import java.time.Duration;
import java.util.List;

/** Validates the limits of a key that issues by ACME. */
final class AcmeLimits {
  static final Duration ORDER_LIFE = Duration.ofHours(2);
  private static final Duration SHORTEST = ORDER_LIFE.plusHours(1);

  private AcmeLimits() {}

  /**
   * Checks the url: rule of any key. For an ACME key, also requires bounds on its names, purposes
   * and lifetimes.
   */
  static void requireForm(AccessPolicy.Limits limits, List<String> purposes) {
    long urls = limits.permitted().stream().filter(rule -> rule.startsWith(CaUrls.RULE)).count();
    require(
        limits.excluded().stream().noneMatch(rule -> rule.startsWith(CaUrls.RULE))
            && (urls == 0 || (urls == 1 && limits.permitted().size() > 1)),
        "a url: rule is permitted once, together with the permitted names");
    if (Bound.ACME.in(limits).isEmpty()) {
      return;
    }
    require(
        urls == 1
            && limits.permitted().stream()
                .allMatch(rule ->
                    rule.startsWith(CaUrls.RULE)
                        || rule.startsWith(NameRule.DNS + ":")
                        || rule.startsWith(NameRule.IP + ":")),
        "an ACME key permits dns: and ip: rules and one url: rule, and no others");
    require(
        purposes.containsAll(List.of("x509", "crl"))
            && List.of("x509", "crl", "ocsp", "csr").containsAll(purposes),
        "an ACME key has the purposes x509 and crl, and at most ocsp and csr besides");
    for (Bound bound :
        List.of(
            Bound.MAX_LIFETIME,
            Bound.MAX_CRL_VALIDITY,
            Bound.MAX_OCSP_VALIDITY,
            Bound.MAX_BACKDATING)) {
      boolean optional =
          bound == Bound.MAX_BACKDATING
              || (bound == Bound.MAX_OCSP_VALIDITY && !purposes.contains("ocsp"));
      require(
          bound.in(limits).map(seconds -> seconds >= SHORTEST.toSeconds()).orElse(optional),
          "an ACME key needs a " + bound.label() + " of at least " + Durations.text(SHORTEST));
    }
  }

  private static void require(boolean holds, String detail) {
    if (!holds) {
      throw new IllegalArgumentException(detail);
    }
  }
}
