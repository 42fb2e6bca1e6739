package io.countersign.coordinator.internal.delegation;

import io.countersign.protocol.evidence.Delegations;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.internal.delegation.DelegationCertificate;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;

/**
 * The people and roles for whom one person may act at a time, and with which keys. It decides what
 * they are shown; each decision is verified by itself.
 *
 * @param certificates those in force that name the person's current card
 */
public record Authority(List<String> roles, List<DelegationCertificate> certificates) {
  public static Authority of(String person, DelegationBook book, Ring ring, Instant now) {
    return new Authority(
        ring.policy().delegations().rolesOf(person).stream()
            .map(Delegations.Role::name)
            .filter(role -> !ring.revokes(role))
            .toList(),
        book.entries().stream()
            .filter(entry -> namesCard(entry.terms(), person, ring))
            .filter(entry -> entry.objection(ring, now).isEmpty())
            .map(DelegationBook.Entry::terms)
            .toList());
  }

  /**
   * Returns the authority of a person who wants to act for a principal.
   *
   * @throws EvidenceException {@code delegation:none} with the reason, if they may not
   */
  public static Authority required(
      String person, String principal, DelegationBook book, Ring ring, Instant now) {
    Authority authority = of(person, book, ring, now);
    if (authority.roles.contains(principal)
        || authority.certificates.stream().anyMatch(one -> one.principal().equals(principal))) {
      return authority;
    }
    String reason =
        book.entries().stream()
            .filter(entry -> entry.terms().principal().equals(principal))
            .filter(entry -> entry.terms().names().contains(person))
            .reduce((earlier, latest) -> latest)
            .map(entry ->
                entry
                    .objection(ring, now)
                    .map(EvidenceException::getMessage)
                    .orElse("the delegation names an earlier card"))
            .orElse("there is no such delegation, and they hold no such role");
    throw new EvidenceException(
        "delegation:none", person + " may not act for " + principal + ": " + reason);
  }

  /** Returns true if a certificate names a person with their current, unrevoked card. */
  static boolean namesCard(DelegationCertificate terms, String person, Ring ring) {
    return terms.names().contains(person)
        && ring.agent(person)
            .filter(card -> !ring.revokes(card))
            .map(card -> new DelegationCertificate.Delegate(person, card.serial()))
            .filter(terms.delegates()::contains)
            .isPresent();
  }

  /** Returns the roles and principals for whom the person may act with a key. */
  public List<String> principals(String key, Ring ring) {
    return Stream.concat(
            roles.stream(),
            certificates.stream()
                .filter(terms -> terms.covers(key) && !ring.settings(key).ownerConsent())
                .map(DelegationCertificate::principal))
        .toList();
  }
}
