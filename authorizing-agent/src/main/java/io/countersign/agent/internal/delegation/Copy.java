package io.countersign.agent.internal.delegation;

import io.countersign.agent.ApproverCard;
import io.countersign.agent.internal.delegation.DelegationCalls.Outcome;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Hex;
import io.countersign.protocol.evidence.Name;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.internal.delegation.DelegationCertificate;
import io.countersign.protocol.evidence.internal.form.ReadsUpTo;
import io.countersign.protocol.internal.unlock.SealedBox;
import io.countersign.protocol.thresholdrsa.Octets;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The stored key of one substitution certificate or role.
 *
 * @param certificate compact JWS; empty for a role
 * @param enrolment compact JWS; empty for a certificate
 * @param used the ids of the approved requests, if the certificate has a count
 * @param ended the reason why the key was destroyed, or empty
 * @param last the answer to the last permitted use, which can no longer be computed again
 */
@ReadsUpTo(Copy.VERSION)
record Copy(
    int v,
    String principal,
    String serial,
    String certificate,
    String enrolment,
    Wrapping key,
    List<String> used,
    String ended,
    Outcome last) {
  static final int VERSION = 2;

  // A file with such damage must fail as it is read, where the sweep can skip it.
  Copy {
    Name.require("principal", principal);
    if (!Hex.spells(serial, 16)) {
      throw new EvidenceException(
          "delegation:stored", "a copy's serial must be 16 bytes in lower-case hex");
    }
    if (!certificate.isEmpty()) {
      var _ = DelegationCertificate.read(certificate);
    }
  }

  /**
   * @param boxes encrypted to each delegate's card: the key-encrypting key, or their part of it
   * @param digests SHA-256 of each delegate's part; empty if the key-encrypting key is not split
   */
  record Wrapping(Octets wrapped, Map<String, SealedBox> boxes, Map<String, Octets> digests) {
    static final Wrapping NONE = new Wrapping(Octets.EMPTY, Map.of(), Map.of());

    boolean isSplit() {
      return !digests.isEmpty();
    }
  }

  /** The stored form of a copy that is not split. */
  record Version1(
      int v,
      String principal,
      String serial,
      String certificate,
      String enrolment,
      Whole key,
      List<String> used,
      String ended,
      Outcome last) {
    record Whole(Octets wrapped, Map<String, SealedBox> boxes) {}

    Copy copy() {
      Wrapping whole = new Wrapping(key.wrapped(), key.boxes(), Map.of());
      return new Copy(VERSION, principal, serial, certificate, enrolment, whole, used, ended, last);
    }
  }

  /** Returns the value to store, in the earliest version that can hold it. */
  Object stored() {
    Version1.Whole whole = new Version1.Whole(key.wrapped(), key.boxes());
    return key.isSplit()
        ? this
        : new Version1(1, principal, serial, certificate, enrolment, whole, used, ended, last);
  }

  /** Returns a copy that is still to be given its key. */
  static Copy of(ApproverCard card, String certificate, String enrolment) {
    return new Copy(
        VERSION,
        card.name(),
        card.serial(),
        certificate,
        enrolment,
        Wrapping.NONE,
        List.of(),
        "",
        Outcome.NOTHING);
  }

  Optional<DelegationCertificate> terms() {
    return certificate.isEmpty()
        ? Optional.empty()
        : Optional.of(DelegationCertificate.read(certificate));
  }

  String id() {
    return DelegationCalls.copyId(principal, terms().map(DelegationCertificate::id).orElse(""));
  }

  /** Returns the number of people who must act together. */
  int need() {
    return terms().map(DelegationCertificate::need).orElse(1);
  }

  /** Returns all delegates that the certificate names; none for a role. */
  List<String> delegates() {
    return terms().map(DelegationCertificate::names).orElse(List.of());
  }

  boolean hasEnded() {
    return !ended.isEmpty();
  }

  /** Returns the delegates or holders whom the record still accepts. */
  List<String> people(Ring ring) {
    Predicate<String> inForce =
        name -> ring.agent(name).filter(one -> !ring.revokes(one)).isPresent();
    return terms()
        .map(terms ->
            terms.names().stream()
                .filter(inForce)
                .filter(name ->
                    terms.delegates().contains(DelegationCertificate.Delegate.of(ring, name))))
        .orElseGet(() ->
            ring.policy().delegations().role(principal).stream()
                .flatMap(role -> role.holders().stream())
                .filter(inForce))
        .toList();
  }

  /** Returns the reason why the time or the record calls for the key's destruction. */
  Optional<String> due(Ring ring, Instant now) {
    if (ring.agent(principal)
        .filter(one -> one.revoked() || !one.serial().equals(serial))
        .isPresent()) {
      return Optional.of("ended when a record revoked or replaced the card");
    }
    if (ring.policy().delegations().revoked().contains(id())) {
      return Optional.of("is revoked");
    }
    return terms()
        .filter(terms -> now.getEpochSecond() > terms.until())
        .map(terms -> "ended at " + Instant.ofEpochSecond(terms.until()));
  }

  Copy with(Wrapping next) {
    return new Copy(v, principal, serial, certificate, enrolment, next, used, ended, last);
  }

  /** Counts an approved request, once. */
  Copy counting(String request) {
    if (used.contains(request) || count() == 0) {
      return this;
    }
    List<String> all = Stream.concat(used.stream(), Stream.of(request)).toList();
    return new Copy(v, principal, serial, certificate, enrolment, key, all, ended, last);
  }

  /** Returns the id of the request that {@link #last} answers. */
  String lastRequest() {
    return used.isEmpty() ? "" : used.get(used.size() - 1);
  }

  boolean isUsedUp() {
    return count() > 0 && used.size() >= count();
  }

  private int count() {
    return terms().map(DelegationCertificate::count).orElse(0);
  }

  Copy ending(String reason, Outcome answer) {
    return new Copy(
        v, principal, serial, certificate, enrolment, Wrapping.NONE, used, reason, answer);
  }

  /** Returns the fields of a log entry about this copy, in a map that may be changed. */
  Map<String, Object> logFields(Map<String, Object> more) {
    Map<String, Object> all = new HashMap<>(more);
    all.putAll(Map.of("agent", principal(), "serial", serial(), "delegation", id()));
    return all;
  }
}
