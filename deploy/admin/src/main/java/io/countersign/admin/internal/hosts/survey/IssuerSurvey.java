package io.countersign.admin.internal.hosts.survey;

import io.countersign.assessment.internal.facts.Issuer;
import io.countersign.assessment.internal.facts.Observed;
import io.countersign.client.internal.OidcIssuer;
import io.countersign.protocol.evidence.OidcIdentity;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.Future;

/** Fetches the keys that OIDC issuers publish. */
public final class IssuerSurvey {
  private IssuerSurvey() {}

  /**
   * @param identities by requester
   * @param timeout for all issuers together
   */
  public static List<Issuer> of(Map<String, OidcIdentity> identities, Duration timeout)
      throws InterruptedException {
    try (Inquiries inquiries = new Inquiries(timeout)) {
      Map<String, Future<Observed<Map<String, String>>>> byUrl = new HashMap<>();
      Map<String, Future<Observed<Map<String, String>>>> byRequester = new TreeMap<>();
      identities.forEach((name, identity) ->
          byRequester.put(
              name,
              byUrl.computeIfAbsent(
                  identity.issuer(),
                  url -> inquiries.start(() -> Observed.of(OidcIssuer.keys(url, timeout))))));
      List<Issuer> all = new ArrayList<>();
      for (Map.Entry<String, Future<Observed<Map<String, String>>>> one : byRequester.entrySet()) {
        OidcIdentity pinned = Objects.requireNonNull(identities.get(one.getKey()));
        all.add(new Issuer(one.getKey(), pinned, inquiries.answer(one.getValue())));
      }
      return all;
    }
  }
}
