package io.countersign.assessment.internal.facts;

import io.countersign.protocol.evidence.OidcIdentity;
import java.util.Map;

/**
 * The signing keys of the OIDC issuer whose tokens identify one requester's CI jobs.
 *
 * @param pinned the issuer and the keys that the ring's record trusts
 * @param published the moduli that the issuer publishes now, by key id
 */
public record Issuer(
    String requester, OidcIdentity pinned, Observed<Map<String, String>> published) {}
