package io.countersign.protocol.evidence;

import static io.countersign.protocol.evidence.RingSuccession.require;

import io.countersign.protocol.evidence.internal.form.Feature;
import io.countersign.protocol.evidence.internal.oidc.IssuerKeys;
import java.util.List;
import java.util.Map;

/** The rules for the requesters of a record that have an {@link OidcIdentity}. */
final class OidcRules {
  private static final int MAX_ENTRIES = 16;
  private static final int MAX_TEXT = 255;

  private OidcRules() {}

  static boolean areUsed(AccessPolicy policy) {
    return policy.requesters().stream().anyMatch(one -> one.oidc() != null);
  }

  static void check(RingView before, RingView next) {
    for (AccessPolicy.Requester is : next.policy.requesters()) {
      boolean had =
          before.policy.requester(is.name()).map(AccessPolicy.Requester::oidc).isPresent();
      require(
          !before.parties.containsKey(is.name()) || had == (is.oidc() != null),
          () ->
              is.name() + " cannot change between an identity key and OIDC: add another requester");
    }
    check(next);
  }

  static void check(RingView ring) {
    for (AccessPolicy.Requester one : ring.policy.requesters()) {
      OidcIdentity identity = one.oidc();
      if (identity != null) {
        Ring.Party party = ring.parties.get(one.name());
        require(
            Feature.OIDC_REQUESTERS.in(ring.formatVersion),
            "an OIDC requester needs records of version 4");
        require(
            party != null && party.role() == Role.REQUESTER,
            "only a requester can have an OIDC identity");
        require(
            !one.keys().contains(RingRecord.SWA),
            "an OIDC requester cannot have the admin key swa");
        checkForm(identity);
      }
    }
  }

  private static void checkForm(OidcIdentity identity) {
    for (Map<String, String> entries : List.of(identity.keys(), identity.claims())) {
      require(
          !entries.isEmpty() && entries.size() <= MAX_ENTRIES,
          "an OIDC requester needs 1 to 16 issuer keys, and 1 to 16 required claims");
      entries.keySet().forEach(OidcRules::checkText);
    }
    checkText(identity.issuer());
    for (String value : identity.claims().values()) {
      checkText(value);
      require(
          !value.equals("*") && !value.substring(0, value.length() - 1).contains("*"),
          "a required claim may have * only at its end, after other text");
    }
    require(
        identity.keys().values().stream().allMatch(IssuerKeys::isModulus),
        "an issuer's key must be RSA of 2048 to 4096 bits");
  }

  private static void checkText(String text) {
    require(
        !text.isEmpty()
            && text.length() <= MAX_TEXT
            && text.codePoints().noneMatch(Name::isControl),
        "an issuer, key id or claim has 1 to 255 characters, and no control characters");
  }
}
