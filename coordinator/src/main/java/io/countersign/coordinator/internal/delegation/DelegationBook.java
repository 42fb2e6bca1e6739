package io.countersign.coordinator.internal.delegation;

import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.internal.delegation.DelegationCertificate;
import io.countersign.protocol.evidence.internal.delegation.Revocation;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The registered certificates and their revocations: the fold over their events. Expired ones are
 * never shown, and are dropped when the next one is registered. Immutable.
 *
 * @param usedUp the ids of the certificates whose count {@link DelegationUses} has seen reached
 */
public record DelegationBook(List<Entry> entries, Set<String> usedUp) {
  public static final DelegationBook EMPTY = new DelegationBook(List.of());

  /** Most unexpired certificates per principal, including revoked ones. */
  static final int MOST = 32;

  /**
   * A certificate.
   *
   * @param certificate compact JWS
   * @param revocation compact JWS; empty unless the principal revoked it
   */
  public record Entry(
      String id, DelegationCertificate terms, String certificate, String revocation) {
    public static Entry of(String certificate) {
      DelegationCertificate terms = DelegationCertificate.read(certificate);
      return new Entry(terms.id(), terms, certificate, "");
    }

    public Entry revokedBy(String signed) {
      return new Entry(id, terms, certificate, signed);
    }

    /** Returns the reason why it cannot be used at a time, if there is one. */
    Optional<EvidenceException> objection(Ring ring, Instant now) {
      try {
        check(
            revocation.isEmpty(),
            "delegation:revoked",
            terms.principal() + " has revoked this delegation");
        terms.requireStanding(ring);
        terms.requireValidAt(now);
        return Optional.empty();
      } catch (EvidenceException e) {
        return Optional.of(e);
      }
    }
  }

  public DelegationBook {
    entries = List.copyOf(entries);
  }

  public DelegationBook(List<Entry> entries) {
    this(entries, Set.of());
  }

  DelegationBook apply(DelegationEvent event) {
    List<Entry> left = new ArrayList<>(entries);
    if (event instanceof DelegationEvent.Registered one) {
      left.removeIf(entry -> entry.terms().until() < one.at());
      left.add(Entry.of(one.certificate()));
    } else if (event instanceof DelegationEvent.Revoked one) {
      String id = Revocation.read(one.revocation()).certificate();
      left.replaceAll(entry -> entry.id().equals(id) ? entry.revokedBy(one.revocation()) : entry);
    } else {
      throw new IllegalStateException("no handler for " + event.getClass());
    }
    return new DelegationBook(left, usedUp);
  }

  /**
   * Returns the event that registers a caller's certificate, or empty if it is registered.
   *
   * @throws EvidenceException {@code delegation} and its subcodes
   */
  Optional<DelegationEvent> register(String caller, String certificate, Ring ring, Instant now) {
    DelegationCertificate terms = DelegationCertificate.verified(certificate, ring);
    requireOwn(terms.principal(), caller);
    terms.requireAcceptable(ring, now);
    if (find(terms.id()).isPresent()) {
      requireHonoured(terms);
      return Optional.empty();
    }
    List<Entry> live = unexpired(now);
    for (Entry other : live) {
      if (other.objection(ring, Instant.ofEpochSecond(other.terms().until())).isEmpty()) {
        terms.requireNoLoop(other.terms());
      }
    }
    check(
        live.stream().filter(entry -> entry.terms().principal().equals(caller)).count() < MOST,
        "delegation:many",
        "%s has %d delegations, including revoked ones: wait until one reaches its end date"
            .formatted(caller, MOST));
    return Optional.of(new DelegationEvent.Registered(certificate, now.getEpochSecond()));
  }

  /**
   * Returns the event for a caller's revocation, or empty if the certificate is revoked already.
   *
   * @throws EvidenceException {@code delegation} and its subcodes
   */
  Optional<DelegationEvent> revoke(String caller, String signed, Ring ring, Instant now) {
    Revocation revocation = Revocation.verified(signed, ring);
    requireOwn(revocation.principal(), caller);
    Entry entry =
        find(revocation.certificate())
            .filter(one -> revocation.revokes(one.terms()))
            .orElseThrow(() ->
                new EvidenceException(
                    "delegation:unknown",
                    caller + " has no such delegation: see 'countersign card delegations'"));
    return entry.revocation().isEmpty()
        ? Optional.of(new DelegationEvent.Revoked(signed, now.getEpochSecond()))
        : Optional.empty();
  }

  public Optional<Entry> find(String id) {
    return entries.stream().filter(entry -> entry.id().equals(id)).findFirst();
  }

  /** Requires that a certificate is registered, and that its principal has not revoked it. */
  public void requireHonoured(DelegationCertificate terms) {
    Optional<Entry> entry = find(terms.id());
    check(
        entry.isPresent(),
        "delegation:unknown",
        "the coordinator does not know this delegation: %s must delegate again"
            .formatted(terms.principal()));
    check(
        entry.orElseThrow().revocation().isEmpty(),
        "delegation:revoked",
        terms.principal() + " has revoked this delegation");
  }

  /** Returns the entries that have not reached their end date, oldest first. */
  public List<Entry> unexpired(Instant now) {
    return entries.stream().filter(one -> now.getEpochSecond() <= one.terms().until()).toList();
  }

  /** Returns a principal's certificates that can be used now. */
  public List<DelegationCertificate> inForce(String principal, Ring ring, Instant now) {
    return entries.stream()
        .filter(
            entry -> entry.terms().principal().equals(principal) && !usedUp.contains(entry.id()))
        .filter(entry -> entry.objection(ring, now).isEmpty())
        .map(Entry::terms)
        .toList();
  }

  static void check(boolean holds, String check, String detail) {
    if (!holds) {
      throw new EvidenceException(check, detail);
    }
  }

  private static void requireOwn(String principal, String caller) {
    check(
        principal.equals(caller),
        "delegation:principal",
        "is signed by " + principal + ", but sent by " + caller);
  }
}
