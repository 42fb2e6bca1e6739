package io.countersign.protocol.evidence.internal.delegation;

import static io.countersign.protocol.evidence.internal.delegation.Checks.form;
import static io.countersign.protocol.evidence.internal.delegation.Checks.require;

import io.countersign.protocol.evidence.Jws;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.evidence.internal.delegation.DelegationCertificate.Delegate;
import io.countersign.protocol.evidence.internal.form.Feature;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * The proof, inside an approval or dissent, that others decided in the approver's name.
 *
 * <pre>
 *                  certificate  statements      signed by
 *   substitution   yes          those needed    the principal's held key
 *   plain          yes          none            the delegate's card
 *   role           empty        one holder's    the role's key
 * </pre>
 *
 * @param certificate compact JWS of the {@link DelegationCertificate}
 * @param statements compact JWS of each {@link Statement}
 */
public record Via(String certificate, List<String> statements) {
  /** The approver decided in person. */
  public static final Via NONE = new Via("", List.of());

  /** Maximum length of an approval or dissent that has such a proof, in characters. */
  public static final int MAX_CARRIER_CHARS = 24 * 1024;

  public Via {
    statements = List.copyOf(statements);
    form(
        statements.size() <= DelegationCertificate.MAX_NEED,
        "at most " + DelegationCertificate.MAX_NEED + " statements");
  }

  /** Requires that an approval or dissent without a proof keeps to its own, lower limit. */
  public void requireLength(Jws carrier, int withoutProof) {
    int length = carrier.text().length();
    require(
        length <= withoutProof || !equals(NONE),
        "jws",
        length + " characters, at most " + withoutProof);
  }

  /** Parses the proof without verifying it. Returns empty for {@link #NONE}. */
  public Optional<Acting> acting(String principal) {
    if (equals(NONE)) {
      return Optional.empty();
    }
    Optional<DelegationCertificate> terms =
        certificate.isEmpty()
            ? Optional.empty()
            : Optional.of(DelegationCertificate.read(certificate));
    if (terms.filter(one -> one.kind().equals(DelegationCertificate.PLAIN)).isPresent()) {
      form(statements.isEmpty(), "a plain delegation takes no statements");
      return Optional.of(new Acting(principal, terms, terms.orElseThrow().delegates()));
    }
    List<Delegate> signers =
        statements.stream()
            .map(text -> new Delegate(Statement.read(text).agent(), Statement.parse(text).keyId()))
            .toList();
    return Optional.of(new Acting(principal, terms, signers));
  }

  /**
   * Verifies the signature of the approval or dissent that carries this proof.
   *
   * @param principal the approver that it names
   */
  public void verifyCarrier(Jws carrier, Ring.Agent principal, Ring ring, String check) {
    Ring.Agent signer = signer(principal, ring);
    carrier.verify("RS256", signer.serial(), signer::verify, check);
  }

  /** Returns the agent whose card must have signed the approval or dissent that has this proof. */
  public Ring.Agent signer(Ring.Agent principal, Ring ring) {
    return acting(principal.name())
        .filter(Acting::isPlain)
        .map(plain -> plain.signers().get(0))
        .map(delegate -> Checks.card(ring, delegate.name(), delegate.serial()))
        .orElse(principal);
  }

  /**
   * Verifies the whole proof for one act on one request. Signed {@link Revocation}s are left to the
   * caller who keeps them.
   *
   * @param act as in a {@link Statement}
   * @return empty for {@link #NONE}, which a role cannot use
   */
  public Optional<Acting> verified(
      String principal, String act, SignedRequest request, Ring ring, Instant now) {
    Optional<Acting> acting = verifiedSoFar(principal, act, request, ring, now);
    acting.ifPresent(Acting::requireComplete);
    return acting;
  }

  /** Like {@link #verified}, but statements may still be missing. */
  public Optional<Acting> verifiedSoFar(
      String principal, String act, SignedRequest request, Ring ring, Instant now) {
    if (equals(NONE)) {
      require(
          ring.policy().delegations().role(principal).isEmpty(),
          "delegation:holder",
          principal + " is a role, and acts only on the statement of one of its holders");
      return Optional.empty();
    }
    form(Feature.DELEGATION.in(ring.formatVersion()), "it needs a ring record of version 3");
    Acting acting = acting(principal).orElseThrow();
    String id = certificate.isEmpty() ? "" : DelegationCertificate.verified(certificate, ring).id();
    for (String text : statements) {
      Statement said = Statement.verified(text, request, ring, now);
      require(
          said.act().equals(act)
              && said.principal().equals(principal)
              && said.certificate().equals(id),
          "delegation:statement",
          "the statement of " + said.agent() + " is for another act, principal or certificate");
    }
    acting.requireAllowed(ring, request.request());
    acting.requireValidAt(ring, request.request(), now);
    return Optional.of(acting);
  }
}
