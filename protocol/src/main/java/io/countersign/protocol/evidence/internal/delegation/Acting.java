package io.countersign.protocol.evidence.internal.delegation;

import static io.countersign.protocol.evidence.internal.delegation.Checks.require;

import io.countersign.protocol.evidence.AccessPolicy;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.evidence.internal.delegation.DelegationCertificate.Delegate;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;

/**
 * The people who decided in an approver's name, and their authority: a {@link Via} without its
 * signatures.
 *
 * @param principal the person or role in whose name they acted
 * @param certificate empty for a role
 * @param signers the delegates, or the role's holder, with the cards that they used
 */
public record Acting(
    String principal, Optional<DelegationCertificate> certificate, List<Delegate> signers) {
  private static final DateTimeFormatter DAY =
      DateTimeFormatter.ofPattern("d MMMM uuuu", Locale.ENGLISH).withZone(ZoneOffset.UTC);

  public Acting {
    signers = List.copyOf(signers);
  }

  public List<String> names() {
    return signers.stream().map(Delegate::name).toList();
  }

  public boolean isPlain() {
    return certificate.filter(one -> one.kind().equals(DelegationCertificate.PLAIN)).isPresent();
  }

  /** Returns the end of the certificate in epoch seconds. A role has no end. */
  public long until() {
    return certificate.map(DelegationCertificate::until).orElse(Long.MAX_VALUE);
  }

  /** Returns {@code ben for ada, until 6 January 2027} (in UTC) or {@code ben as release-desk}. */
  public String text() {
    String who = String.join(" and ", names());
    return certificate.isEmpty()
        ? who + " as " + principal
        : who + " for " + principal + ", until " + DAY.format(Instant.ofEpochSecond(until()));
  }

  void requireComplete() {
    int need = certificate.map(DelegationCertificate::need).orElse(1);
    require(
        signers.size() == need,
        "delegation:need",
        "acting for %s takes %d people, and %d signed".formatted(principal, need, signers.size()));
  }

  /** Requires that the current record lets these people act for the principal on a request. */
  public void requireAllowed(Ring ring, SigningRequest request) {
    require(
        Set.copyOf(names()).size() == signers.size(),
        "delegation:need",
        "one delegate of " + principal + " signed twice");
    signers.forEach(signer -> Checks.card(ring, signer.name(), signer.serial()));
    if (certificate.isPresent()) {
      requireDelegated(certificate.get(), ring, request);
      return;
    }
    for (String name : names()) {
      require(
          ring.policy().delegations().rolesOf(name).stream()
              .anyMatch(role -> role.name().equals(principal)),
          "delegation:holder",
          name + " does not hold the role " + principal);
    }
  }

  private void requireDelegated(DelegationCertificate terms, Ring ring, SigningRequest request) {
    require(
        terms.principal().equals(principal),
        "delegation:chain",
        "the certificate is from %s, and only %s can delegate their own right"
            .formatted(terms.principal(), principal));
    terms.requireStanding(ring);
    terms.requireCovers(ring, request.key());
    AccessPolicy policy = ring.policy();
    for (Delegate signer : signers) {
      require(
          terms.delegates().contains(signer),
          "delegation:delegate",
          signer.name() + " is not a delegate of " + principal + " with this card");
      require(
          policy.person(signer.name()).flatMap(one -> policy.localClass(one.agentClass())).stream()
              .allMatch(managed -> managed.keys().contains(request.key())),
          "delegation:key",
          signer.name() + " is in a class that may not approve for key " + request.key());
    }
  }

  /** Requires that the certificate is valid, and that no signer's card has expired. */
  public void requireValidAt(Ring ring, SigningRequest request, Instant now) {
    certificate.ifPresent(terms -> terms.requireValidAt(now));
    for (String name : names()) {
      require(
          now.getEpochSecond() <= Checks.human(ring, name).notAfter(request),
          "delegation:expired",
          "the card of " + name + " has expired");
    }
  }
}
