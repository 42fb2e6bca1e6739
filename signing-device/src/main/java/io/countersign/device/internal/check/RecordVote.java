package io.countersign.device.internal.check;

import io.countersign.device.internal.refusal.RefusalException;
import io.countersign.protocol.evidence.AccessPolicy;
import io.countersign.protocol.evidence.AdminDocument;
import io.countersign.protocol.evidence.Configuration;
import io.countersign.protocol.evidence.KeyRecord;
import io.countersign.protocol.evidence.OwnerConsent;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingRecord;
import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.evidence.internal.access.Roster;
import io.countersign.protocol.evidence.internal.change.LocalChange;
import io.countersign.protocol.evidence.internal.change.Renewal;
import io.countersign.protocol.evidence.internal.custody.AutomaticRecord;
import io.countersign.protocol.evidence.internal.custody.CustodyEffects;
import io.countersign.protocol.evidence.internal.custody.ReshareOrder;
import io.countersign.protocol.evidence.internal.form.AttachedConsents;
import io.countersign.protocol.internal.unlock.Keepers;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.wire.Refusal.Code;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.function.Predicate;

/** A device's own reasons not to vote for a valid next configuration record. */
public record RecordVote(Ring ring, String self, ShareInventory holdings) {
  /**
   * Checks a record. One that the device has voted for must stay signable, because another device
   * may be bound to it.
   *
   * @param repeated true if the device has voted for this very record before
   * @throws RefusalException {@code record:signer}, {@code record:resumed}, {@code record:consent},
   *     {@code record:lock}
   */
  public void check(SigningRequest request, Octets document, boolean repeated) {
    if (AutomaticRecord.isDeclared(ring, request)) {
      requireSigner();
    } else if (!repeated) {
      if (Renewal.resumes(request)) {
        throw refusal("record:resumed", self + " has never voted for the record to resume");
      }
      if (LocalChange.declared(ring, request).isPresent()) {
        requireResumable();
      }
      byte[] bytes = document.toByteArray();
      Configuration next = AdminDocument.proposedConfiguration(bytes, ring);
      if (AdminDocument.proposedVersion(bytes, ring) == AccessPolicy.RECORD_VERSION) {
        requireNoConsent(next);
      }
      for (KeyRecord key : next.keyRecords()) {
        holdings.lock(key.name()).ifPresent(lock -> requireOpenable(lock, key.name(), next));
      }
    }
  }

  /**
   * Returns a record followed by its verified {@link AttachedConsents}, for the device to store.
   * Without them, a partial signature would bind the device to a record that no node applies.
   *
   * @param approvals as the coordinator sent them
   * @throws io.countersign.protocol.evidence.EvidenceException {@code ring-record:consent}
   */
  public Octets withConsents(Octets document, List<String> approvals) {
    byte[] bytes = document.toByteArray();
    String text =
        new String(bytes, StandardCharsets.US_ASCII)
            + approvals.stream().filter(AttachedConsents::isSuffix).findFirst().orElse("");
    AttachedConsents.require(ring, AdminDocument.attachedConsents(bytes, ring), text);
    return Octets.of(text.getBytes(StandardCharsets.US_ASCII));
  }

  private void requireSigner() {
    List<String> signers = AutomaticRecord.signers(ring);
    if (!signers.contains(self)) {
      throw refusal(
          "record:signer", "automatic records are signed by " + String.join(", ", signers));
    }
  }

  /**
   * Once cards have expired, only a record's voters can resume it, each with its own quorum for the
   * admin key. The approvals of a local change do not show that this device has such a quorum.
   */
  private void requireResumable() {
    List<String> signers = Roster.of(ring.configuration()).administering(0);
    if (!signers.contains(self)) {
      throw refusal(
          "record:signer",
          "%s has too few approvers for key swa to finish an interrupted local change: add approvers, or let %s sign"
              .formatted(self, String.join(", ", signers)));
    }
  }

  private void requireNoConsent(Configuration next) {
    List<OwnerConsent> needed = OwnerConsent.needed(ring, next);
    if (!needed.isEmpty()) {
      throw refusal(
          "record:consent",
          "the consent of key %s needs a record of version 4: run 'countersign ring upgrade' first"
              .formatted(needed.get(0).key()));
    }
  }

  /**
   * A lock follows the record only when it is next opened, so two changes in a row can leave it
   * with too few cards in force. What revocations alone do to it is never refused.
   */
  private void requireOpenable(Keepers lock, String key, Configuration next) {
    List<String> inForce =
        lock.cards().stream()
            .filter(Keepers.of(ring, key, self).cards()::contains)
            .map(Keepers.Keeper::name)
            .filter(name -> !isRevoked(next, name))
            .toList();
    Configuration ordered =
        next.policy()
            .custody()
            .reshare(key)
            .map(order -> CustodyEffects.projected(next, order))
            .orElse(next);
    List<String> staying =
        inForce.stream().filter(stays(next, key).and(stays(ordered, key))).toList();
    // A role's card is of use only if it has a holder whose own card is not needed too.
    int before =
        Roster.of(ring.configuration()).distinct(inForce, one -> !isRevoked(next, one.name()));
    int left = Roster.of(next).distinct(staying, holder -> true);
    if (before >= lock.need() && left < lock.need()) {
      throw refusal(
          "record:lock",
          "%s could never open its share of key %s again, whose lock needs %d of %s: add approvers if needed, run 'countersign key unlock %s', then change one card at a time"
              .formatted(self, key, lock.need(), String.join(", ", inForce), key));
    }
    // The key is safe only if each of the t voters has a lock that still opens.
    if (before < lock.need()
        && !Keepers.of(ring, key, self).names().stream()
            .filter(name -> !isRevoked(next, name))
            .allMatch(stays(next, key))) {
      throw refusal(
          "record:lock",
          "%s cannot open its share of key %s, so other devices must vote for a change of that key's cards: start them, or revoke the card instead. Then replace this device, or delete the key if it is lost"
              .formatted(self, key));
    }
  }

  /** Tells whether an approver keeps their card, and their right if this device keeps the key. */
  private Predicate<String> stays(Configuration next, String key) {
    return name ->
        enrolment(next.policy(), name).equals(enrolment(ring.policy(), name))
            && ReshareOrder.holders(next, next.key(key).orElseThrow()).stream()
                .filter(holder -> holder.device().equals(self))
                .allMatch(holder -> holder.approvers().contains(name));
  }

  private boolean isRevoked(Configuration next, String name) {
    List<String> parties =
        next.record().parties().stream()
            .filter(RingRecord.PartyEntry::revoked)
            .map(RingRecord.PartyEntry::name)
            .toList();
    return parties.contains(self)
        || next.record().agents().stream()
            .filter(agent -> agent.name().equals(name))
            .anyMatch(agent -> agent.revoked() || parties.contains(agent.node()));
  }

  private static String enrolment(AccessPolicy policy, String name) {
    return policy
        .person(name)
        .map(AccessPolicy.Person::enrolment)
        .or(() -> policy.machine(name).map(AccessPolicy.Machine::enrolment))
        .orElse("");
  }

  private static RefusalException refusal(String check, String detail) {
    return new RefusalException(Code.NOT_AUTHORIZED, check, detail);
  }
}
