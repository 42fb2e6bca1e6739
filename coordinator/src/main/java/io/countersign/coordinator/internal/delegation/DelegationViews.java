package io.countersign.coordinator.internal.delegation;

import io.countersign.protocol.evidence.Delegations;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.internal.delegation.Acting;
import io.countersign.protocol.evidence.internal.delegation.DelegationCertificate;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Builds the {@link DelegationView}s of a book and of a ring's roles. Pure. */
public final class DelegationViews {
  private DelegationViews() {}

  /** Returns the unrevoked roles, then the unexpired certificates, oldest first. */
  public static List<DelegationView> all(DelegationBook book, Ring ring, Instant now) {
    return Stream.concat(
            ring.policy().delegations().roles().stream()
                .filter(role -> !ring.revokes(role.name()))
                .map(role -> of(role, ring)),
            book.unexpired(now).stream()
                .map(entry -> of(entry, book.usedUp().contains(entry.id()), ring, now)))
        .toList();
  }

  public static DelegationView of(DelegationBook.Entry entry, Ring ring, Instant now) {
    return of(entry, false, ring, now);
  }

  private static DelegationView of(
      DelegationBook.Entry entry, boolean usedUp, Ring ring, Instant now) {
    String state = state(entry, ring, now);
    DelegationCertificate terms = entry.terms();
    return new DelegationView(
        entry.id(),
        terms.kind(),
        terms.principal(),
        terms.names(),
        terms.need(),
        terms.notBefore(),
        terms.until(),
        terms.keys(),
        terms.count(),
        usedUp && state.equals(DelegationView.ACTIVE) ? DelegationView.USED_UP : state,
        text(terms.principal(), Optional.of(terms), terms.names()),
        entry.certificate());
  }

  private static String state(DelegationBook.Entry entry, Ring ring, Instant now) {
    DelegationCertificate terms = entry.terms();
    if (!entry.revocation().isEmpty()
        || ring.policy().delegations().revoked().contains(entry.id())) {
      return DelegationView.REVOKED;
    }
    long cards =
        terms.names().stream().filter(one -> Authority.namesCard(terms, one, ring)).count();
    if (cards < terms.need()
        || entry.objection(ring, Instant.ofEpochSecond(terms.until())).isPresent()) {
      return DelegationView.VOID;
    }
    return entry.objection(ring, now).isEmpty() ? DelegationView.ACTIVE : DelegationView.PENDING;
  }

  private static DelegationView of(Delegations.Role role, Ring ring) {
    List<String> holders = role.holders().stream().filter(name -> !ring.revokes(name)).toList();
    return new DelegationView(
        "",
        DelegationView.ROLE,
        role.name(),
        holders,
        1,
        0,
        0,
        List.of(),
        0,
        holders.isEmpty() ? DelegationView.VOID : DelegationView.ACTIVE,
        text(role.name(), Optional.empty(), holders),
        "");
  }

  /**
   * Returns words such as {@code 2 of ben, cy, di for ada, until 6 January 2027}.
   *
   * @param terms empty for a role
   */
  public static String text(
      String principal, Optional<DelegationCertificate> terms, List<String> people) {
    int need = terms.map(DelegationCertificate::need).orElse(1);
    String who =
        need > 1 && need < people.size()
            ? need + " of " + String.join(", ", people)
            : String.join(need == 1 ? " or " : " and ", people);
    return (people.isEmpty() ? "nobody" : who) + new Acting(principal, terms, List.of()).text();
  }
}
