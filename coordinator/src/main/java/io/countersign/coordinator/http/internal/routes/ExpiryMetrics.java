package io.countersign.coordinator.http.internal.routes;

import static io.countersign.coordinator.http.internal.routes.Metrics.gauge;

import io.countersign.assessment.internal.facts.AuthorityFacts;
import io.countersign.coordinator.TokenView;
import io.countersign.coordinator.internal.ca.CaDatabase;
import io.countersign.coordinator.internal.delegation.DelegationView;
import io.countersign.coordinator.internal.status.Expiries;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.internal.x509.TbsCrl;
import io.prometheus.metrics.model.snapshots.Labels;
import io.prometheus.metrics.model.snapshots.MetricSnapshot;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.bouncycastle.asn1.x509.TBSCertList;
import org.bouncycastle.asn1.x509.Time;

/** Converts the end dates in a coordinator's stores to Prometheus metrics. */
final class ExpiryMetrics {
  private ExpiryMetrics() {}

  /** Dates of the CA database, by key, in seconds since 1970. */
  record CaDates(
      Map<String, Long> chainEnds, Map<String, Long> thisUpdates, Map<String, Long> nextUpdates) {}

  /** Reads the dates of the keys that are not deleted. Blocks. */
  static CaDates read(CaDatabase database, Ring ring) throws IOException {
    CaDates dates = new CaDates(new HashMap<>(), new HashMap<>(), new HashMap<>());
    for (Ring.KeySet key : ring.keys().stream().filter(one -> !one.deleted()).toList()) {
      database.chain(key).ifPresent(chain -> dates.chainEnds().put(key.name(), chain.notAfter()));
      database
          .crl(key)
          .ifPresent(crl -> {
            TBSCertList fields = TbsCrl.ofSigned(crl.entry().der()).fields();
            dates.thisUpdates().put(key.name(), seconds(fields.getThisUpdate()));
            if (fields.getNextUpdate() != null && !AuthorityFacts.Terms.of(ring, key).isSshOnly()) {
              dates.nextUpdates().put(key.name(), seconds(fields.getNextUpdate()));
            }
          });
    }
    return dates;
  }

  private static long seconds(Time time) {
    return time.getDate().toInstant().getEpochSecond();
  }

  static List<MetricSnapshot> ofCa(CaDates dates) {
    return List.of(
        caUp(true),
        byKey(
            "countersign_ca_not_after_seconds",
            "Expiry of a key's certificate chain, seconds since 1970.",
            dates.chainEnds()),
        byKey(
            "countersign_crl_this_update_seconds",
            "Issue time of a key's newest CRL, seconds since 1970.",
            dates.thisUpdates()),
        byKey(
            "countersign_crl_next_update_seconds",
            "Expiry of a key's newest CRL, seconds since 1970.",
            dates.nextUpdates()));
  }

  /** Returns the replacement for {@link #ofCa} when the database cannot be read. */
  static List<MetricSnapshot> caDown() {
    return List.of(caUp(false));
  }

  private static MetricSnapshot caUp(boolean up) {
    return Metrics.flag("countersign_ca_database_up", "1 if the CA database could be read.", up);
  }

  private static MetricSnapshot byKey(String name, String help, Map<String, Long> values) {
    return gauge(
        name, help, values.entrySet(), one -> Labels.of("key", one.getKey()), Map.Entry::getValue);
  }

  static List<MetricSnapshot> ofDelegations(List<DelegationView> delegations) {
    return List.of(
        gauge(
            "countersign_delegation_not_after_seconds",
            "End of a delegation, seconds since 1970.",
            delegations.stream().filter(Expiries::hasEndAhead).toList(),
            one -> Labels.of("principal", one.principal(), "id", one.id()),
            DelegationView::until));
  }

  static List<MetricSnapshot> ofTokens(List<TokenView> tokens) {
    return List.of(
        gauge(
            "countersign_token_not_after_seconds",
            "Expiry of an access token of the requester who scrapes, seconds since 1970.",
            tokens,
            one -> Labels.of("requester", one.requester(), "token", one.name()),
            TokenView::until));
  }
}
