package io.countersign.protocol.internal.record;

import io.countersign.protocol.evidence.AccessPolicy;
import io.countersign.protocol.evidence.Configuration;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.KeyRecord;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingChange;
import io.countersign.protocol.evidence.RingRecord;
import io.countersign.protocol.evidence.internal.access.Roster;
import io.countersign.protocol.evidence.internal.form.Feature;
import io.countersign.protocol.evidence.internal.oidc.JobCredential;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * Finds which of a new ring's safe defaults a ring lacks, such as bound CI tokens and an operator
 * linked to a person. Also turns the admin key's self-approval on when too few approvers remain.
 */
public final class SafeDefaults {
  /** The requester that a ring of sites starts with. */
  public static final String OPERATOR = "operator";

  /**
   * The approvers beyond its quorum that an admin key without self-approval needs: one who asks,
   * and one whose card is lost.
   */
  public static final int SPARE = 2;

  private SafeDefaults() {}

  /**
   * Returns true if the client itself fetches this issuer's tokens, and so can have them name its
   * key: on github.com, GHE.com and GitHub Enterprise Server.
   */
  public static boolean canBindKey(String issuer) {
    return issuer.matches(
        "https://(token\\.actions\\.(githubusercontent|[^/]+\\.ghe)\\.com|[^/]+/_services/token)(/.*)?");
  }

  /** Returns the requesters whose tokens could be bound to a job's key, and are not. */
  public static List<AccessPolicy.Requester> unbound(Ring ring) {
    return ring.policy().requesters().stream()
        .filter(one -> !ring.revokes(one.name()))
        .filter(one ->
            one.oidc() != null
                && canBindKey(one.oidc().issuer())
                && !JobCredential.bindsKey(one.oidc(), ring.genesis()))
        .toList();
  }

  /**
   * Returns the person to suggest as the owner of the requester {@code operator}: the first in the
   * record, who usually set the ring up. Empty if the operator is already linked, or its keys could
   * not sign without that person.
   */
  public static Optional<String> likelyOperator(Ring ring) {
    return ring.policy()
        .requester(OPERATOR)
        .filter(rights -> rights.person().isEmpty() && !ring.revokes(OPERATOR))
        .flatMap(rights ->
            ring.record().agents().stream()
                .filter(agent -> !agent.revoked() && ring.policy().person(agent.name()).isPresent())
                .map(RingRecord.AgentEntry::name)
                .findFirst()
                .filter(person ->
                    ring.keys().stream()
                        .filter(key -> !key.deleted() && rights.keys().contains(key.name()))
                        .allMatch(key -> signsWithout(ring, key, person))));
  }

  /** Returns true if the admin key has {@link #SPARE} approvers at enough devices. */
  public static boolean hasSpare(Configuration content) {
    KeyRecord swa = content.key(RingRecord.SWA).orElseThrow();
    Roster roster = Roster.of(content);
    List<RingRecord.AgentEntry> able = roster.able(RingRecord.SWA);
    return roster.devices(swa).stream()
            .filter(device -> roster.at(device, able) >= content.quorum(swa, device) + SPARE)
            .count()
        >= swa.threshold();
  }

  /** Sets whether people count for their own changes of the ring. */
  public static RingChange withSelfApproval(RingChange change, Ring ring, boolean on) {
    return change.policy(policy -> {
      AccessPolicy.Key old = policy.key(RingRecord.SWA).orElse(ring.settings(RingRecord.SWA));
      return policy.with(
          new AccessPolicy.Key(
              old.name(), old.quorums(), on, old.veto(), old.chained(), old.ownerConsent()));
    });
  }

  /**
   * Returns the configuration after a change. If the change takes away the admin key's spare
   * approvers, self-approval is turned on too; otherwise one lost card would block all further
   * changes.
   */
  public static Configuration survivable(RingChange change, Ring ring, Instant now) {
    Configuration plain = change.configuration(now);
    if (!Feature.SAFE_DEFAULTS.in(ring.formatVersion())
        || plain.policy().selfApproval(RingRecord.SWA)
        || !hasSpare(ring.configuration())
        || hasSpare(plain)) {
      return plain;
    }
    try {
      return withSelfApproval(change, ring, true).configuration(now);
    } catch (EvidenceException e) {
      // Leave self-approval off: only a revocation that changes nothing else may take another key
      // below its quorum, and a revocation is urgent.
      return plain;
    }
  }

  private static boolean signsWithout(Ring ring, Ring.KeySet key, String person) {
    Roster roster = Roster.of(ring.configuration());
    List<RingRecord.AgentEntry> others =
        roster.able(key.name()).stream().filter(one -> !one.name().equals(person)).toList();
    return ring.settings(key.name()).selfApproval()
        || roster.devices(key.record()).stream()
            .allMatch(device -> roster.at(device, others) >= ring.quorum(key, device));
  }
}
