package io.countersign.protocol.offline;

import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.SignedApproval;
import io.countersign.protocol.evidence.SignedRequest;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Checks that a quorum of a device's agents approved a request (I2). */
final class ApprovalCheck {
  private static final Set<String> LAPSED = Set.of("approval:revoked", "approval:expired");

  private final Ring ring;
  private final Ring.KeySet key;
  private final SignedRequest request;
  private final Instant signedAt;

  /**
   * @param signedAt the time of signing
   */
  ApprovalCheck(Ring ring, Ring.KeySet key, SignedRequest request, Instant signedAt) {
    this.ring = ring;
    this.key = key;
    this.request = request;
    this.signedAt = signedAt;
  }

  /**
   * Returns the names of the valid approvers. Revoked and expired approvals are skipped, as a
   * device does; any other defect means tampering.
   *
   * @throws EvidenceException {@code quorum} if too few remain, or {@code approval:revoked} or
   *     {@code approval:expired} if that is the cause; {@code approval:twice} for a duplicate; or
   *     as {@link SignedApproval#verified}
   */
  List<String> approved(Ring.Party device, List<String> approvals) {
    List<String> names = new ArrayList<>();
    Optional<EvidenceException> lapsed = Optional.empty();
    for (String text : approvals) {
      try {
        String agent =
            SignedApproval.verified(text, request, ring, device, signedAt).approval().agent();
        if (names.contains(agent)) {
          throw new EvidenceException("approval:twice", agent + " counts once at " + device.name());
        }
        names.add(agent);
      } catch (EvidenceException e) {
        if (!LAPSED.contains(e.check())) {
          throw e;
        }
        lapsed = Optional.of(e);
      }
    }
    int need = key.record().quorums().getOrDefault(device.name(), Integer.MAX_VALUE);
    if (names.size() < need) {
      throw lapsed.orElseGet(() -> tooFew(device, names, need));
    }
    return names;
  }

  private static EvidenceException tooFew(Ring.Party device, List<String> names, int need) {
    return new EvidenceException(
        "quorum",
        "people %d of %d at %s (approved: %s)"
            .formatted(
                names.size(),
                need,
                device.name(),
                names.isEmpty() ? "nobody" : String.join(", ", names)));
  }
}
