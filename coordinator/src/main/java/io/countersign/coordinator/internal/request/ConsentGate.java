package io.countersign.coordinator.internal.request;

import io.countersign.coordinator.internal.event.RequestEvent;
import io.countersign.coordinator.internal.event.RequestState;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.OwnerConsent;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.internal.form.AttachedConsents;
import io.countersign.protocol.internal.x509.MessageVerifier;
import io.countersign.protocol.thresholdrsa.Octets;
import java.util.List;
import java.util.Optional;

/**
 * Delays the signing of a configuration record until its {@link AttachedConsents} are signed. It
 * stores each with the record's request, and fails that request if a key's owners refuse.
 */
final class ConsentGate {
  private ConsentGate() {}

  /** Returns whose consent is missing, or empty if the record may be signed. */
  static Optional<String> whyHeld(RequestState stored, Ring ring) {
    List<OwnerConsent> needed =
        stored.isOpen() ? stored.resolved().attachedConsents(ring) : List.of();
    List<String> keys =
        needed.stream().filter(one -> lacks(stored, needed, one)).map(OwnerConsent::key).toList();
    return keys.isEmpty()
        ? Optional.empty()
        : Optional.of(
            "the approvers of key %s must also approve its consent, a request of its own"
                .formatted(String.join(", ", keys)));
  }

  private static boolean lacks(RequestState stored, List<OwnerConsent> needed, OwnerConsent one) {
    return !stored.history().consents().containsKey(needed.indexOf(one));
  }

  /** Stores the consents that have been given since the last step, or fails the request. */
  static void collect(TransitionBuilder step) {
    List<OwnerConsent> needed = step.resolved().attachedConsents(step.ring());
    for (OwnerConsent consent : needed) {
      if (step.isOpen() && lacks(step.stored(), needed, consent)) {
        int index = needed.indexOf(consent);
        Octets digest =
            MessageVerifier.digest(consent.algorithm(), Octets.of(consent.unsigned().octets()));
        List<ConsentBook.Entry> asked =
            step.context().consents().requestsFor(consent.key(), digest);
        Optional<Octets> proof =
            asked.stream()
                .flatMap(one -> one.proof().stream())
                .findFirst()
                .or(() -> keptByDevices(step, needed).map(all -> all.get(index)));
        if (proof.isPresent()) {
          step.emit(new RequestEvent.Consented(index, proof.get(), step.seconds()));
        } else {
          failIfRefused(step, consent, asked);
        }
      }
    }
  }

  /**
   * Returns the consents that a device stored with its vote. With these, a record that is signed in
   * part can be finished without the keys' owners, also after the journal is lost.
   */
  private static Optional<List<Octets>> keptByDevices(
      TransitionBuilder step, List<OwnerConsent> needed) {
    return step.context().consents().promises().stream()
        .flatMap(text -> verified(step.ring(), needed, text).stream())
        .findFirst();
  }

  private static Optional<List<Octets>> verified(
      Ring ring, List<OwnerConsent> needed, String text) {
    try {
      return Optional.of(AttachedConsents.require(ring, needed, text));
    } catch (EvidenceException forgedOrForAnotherChange) {
      return Optional.empty();
    }
  }

  /** Counts only the proposer's own requests, or any requester could end another's change. */
  private static void failIfRefused(
      TransitionBuilder step, OwnerConsent consent, List<ConsentBook.Entry> asked) {
    String proposer = step.resolved().request().requester();
    List<Optional<String>> failures =
        asked.stream()
            .filter(one -> one.request().requester().equals(proposer))
            .map(ConsentBook.Entry::failure)
            .toList();
    if (step.context().order().read()
        && !failures.isEmpty()
        && failures.stream().allMatch(Optional::isPresent)) {
      String reason = failures.get(failures.size() - 1).orElseThrow();
      step.emit(
          new RequestEvent.Failed(
              "key " + consent.key() + " has not consented: " + reason, step.seconds()));
    }
  }
}
