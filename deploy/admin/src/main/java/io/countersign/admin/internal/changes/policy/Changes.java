package io.countersign.admin.internal.changes.policy;

import io.countersign.protocol.ceremony.Laptop;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingChange;
import io.countersign.protocol.evidence.RingRecord;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.stream.Stream;

/**
 * Idempotent forms of the {@code admin} commands' changes. Whatever already holds is left out, and
 * {@link RingUpdater} reports an empty change as done.
 */
public final class Changes {
  private Changes() {}

  /** Revokes a member. A laptop's holder takes that laptop's requester along. */
  public static RingChange revoke(Ring ring, String name) {
    RingChange change = RingChange.of(ring);
    Stream<String> requesters =
        Laptop.in(ring).stream()
            .filter(laptop -> laptop.holder().equals(name))
            .map(Laptop::requester);
    Stream.concat(Stream.of(name), requesters)
        .filter(one -> !revoked(ring).contains(one))
        .forEach(change::revoke);
    return change;
  }

  /**
   * Replaces a party's TLS certificate.
   *
   * @param keepFormer as in {@link RingChange#renew}
   */
  public static RingChange renew(
      Ring ring, String name, X509Certificate certificate, boolean keepFormer) {
    boolean done =
        ring.party(name)
            .filter(party -> !party.revoked() && party.tls().equals(certificate))
            .filter(party -> keepFormer || party.formerTls().isEmpty())
            .isPresent();
    RingChange change = RingChange.of(ring);
    return done ? change : change.renew(name, certificate, keepFormer);
  }

  /**
   * Extends the cards that expire before {@code until}.
   *
   * @param agents the approvers, or empty for all who are not revoked
   */
  public static RingChange extend(Ring ring, List<String> agents, Instant until) {
    RingRecord record = ring.record();
    Collection<String> whose = agents.isEmpty() ? record.cards().keySet() : agents;
    RingChange change = RingChange.of(ring);
    whose.stream()
        .distinct()
        .filter(agent -> record.cards().getOrDefault(agent, 0L) < until.getEpochSecond())
        .forEach(agent -> change.extend(agent, until));
    return change;
  }

  public static RingChange deleteKey(Ring ring, String name) {
    RingChange change = RingChange.of(ring);
    return ring.key(name).filter(Ring.KeySet::deleted).isPresent()
        ? change
        : change.deleteKey(name);
  }

  /** Returns the names of all revoked parties and approvers. */
  public static List<String> revoked(Ring ring) {
    List<String> names = new ArrayList<>();
    ring.record().parties().stream()
        .filter(RingRecord.PartyEntry::revoked)
        .map(RingRecord.PartyEntry::name)
        .forEach(names::add);
    ring.record().agents().stream()
        .filter(RingRecord.AgentEntry::revoked)
        .map(RingRecord.AgentEntry::name)
        .distinct()
        .forEach(names::add);
    return names;
  }
}
