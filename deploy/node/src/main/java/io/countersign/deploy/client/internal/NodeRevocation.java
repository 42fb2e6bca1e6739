package io.countersign.deploy.client.internal;

import io.countersign.agent.ApproverCard;
import io.countersign.agent.internal.delegation.DelegationCalls;
import io.countersign.client.ClientException;
import io.countersign.protocol.evidence.Delegations;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.evidence.internal.delegation.DelegationCertificate;
import io.countersign.protocol.evidence.internal.delegation.Revocation;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The result of revoking a substitution at every node that holds a card's key. It needs only the
 * certificate's id, and no coordinator.
 *
 * @param destroyed the verified certificate, if a node had its copy
 * @param failures one for each node that may still have a copy
 */
public record NodeRevocation(
    Optional<DelegationCertificate> destroyed, List<ClientException> failures) {
  public static final NodeRevocation NONE = new NodeRevocation(Optional.empty(), List.of());

  /** Revokes at every node, also after one has failed. */
  public static NodeRevocation run(Ring ring, ApproverCard card, String id, Instant now)
      throws InterruptedException {
    Delegations all = ring.policy().delegations();
    List<String> nodes =
        all.nodesOf(card.name()).stream().filter(node -> !ring.revokes(node)).toList();
    if (nodes.isEmpty()) {
      return NONE;
    }
    String revocation =
        new Revocation(
                Revocation.VERSION,
                ring.genesis().hex(),
                card.name(),
                id,
                SigningRequest.LAST_SECOND,
                now.getEpochSecond())
            .sign(card.serial(), card::sign);
    List<String> certificates = new ArrayList<>();
    List<ClientException> failures = new ArrayList<>();
    for (String node : nodes) {
      try {
        HeldAt at = HeldAt.of(ring, node, all.address(node).orElseThrow());
        certificates.addAll(Delegating.desk(ring, at).revoke(revocation));
      } catch (ClientException e) {
        if (!e.code().equals(DelegationCalls.UNKNOWN)) {
          failures.add(
              new ClientException(
                  e.code(),
                  e.status(),
                  node + " may still have a copy of the key: " + e.getMessage()));
        }
      }
    }
    return new NodeRevocation(
        issuedBy(card.name(), certificates, ring).stream()
            .filter(terms -> terms.id().equals(id))
            .findFirst(),
        failures);
  }

  /** Returns the certificates that this person's current card has signed, and drops all others. */
  static List<DelegationCertificate> issuedBy(String person, List<String> texts, Ring ring) {
    return texts.stream()
        .flatMap(text -> verified(text, ring).stream())
        .filter(terms -> terms.principal().equals(person))
        .distinct()
        .toList();
  }

  private static Optional<DelegationCertificate> verified(String text, Ring ring) {
    try {
      return Optional.of(DelegationCertificate.verified(text, ring));
    } catch (EvidenceException invalid) {
      return Optional.empty();
    }
  }

  /** Throws the first failure. */
  public void requireComplete() {
    if (!failures.isEmpty()) {
      throw failures.get(0);
    }
  }
}
