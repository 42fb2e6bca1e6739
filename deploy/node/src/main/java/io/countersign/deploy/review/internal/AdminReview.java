package io.countersign.deploy.review.internal;

import io.countersign.protocol.evidence.AdminDocument;
import io.countersign.protocol.evidence.Configuration;
import io.countersign.protocol.evidence.Custody;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.evidence.Jws;
import io.countersign.protocol.evidence.KeyRecord;
import io.countersign.protocol.evidence.KeyRevision;
import io.countersign.protocol.evidence.OwnerConsent;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingRecord;
import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.evidence.internal.AutomaticRecord;
import io.countersign.protocol.evidence.internal.CustodyEffects;
import io.countersign.protocol.evidence.internal.LocalChange;
import io.countersign.protocol.evidence.internal.Renewal;
import io.countersign.protocol.evidence.internal.SmallestSets;
import java.nio.charset.StandardCharsets;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/** Reviews the documents that change a ring: records, key revisions and owners' consents. */
final class AdminReview {
  /** The headline leads with so many, and leaves room for the change itself. */
  private static final int MOST_LOSSES = 3;

  private AdminReview() {}

  static Review of(Ring ring, SigningRequest request, byte[] bytes, Page page) {
    try {
      if (request.key().equals(RingRecord.SWA)) {
        return record(ring, request, bytes, page);
      }
      return OwnerConsent.isConsent(bytes)
          ? consent(ring, request, bytes, page)
          : revision(ring, request, bytes, page);
    } catch (EvidenceException e) {
      page.field("reason", String.valueOf(e.getMessage()));
      return page.finish(
          "unseen",
          "a change that does not apply to the ring as it is now; if it was made, see admin"
              + " history",
          List.of());
    }
  }

  private static Review record(Ring ring, SigningRequest request, byte[] bytes, Page page) {
    Configuration after = AdminDocument.proposedConfiguration(bytes, ring);
    String title = "record " + after.record().sequence() + " of ring " + ring.name();
    Optional<AdminDocument.Part> part = AdminDocument.part(bytes, ring);
    if (part.isPresent() && !part.get().isLast()) {
      AdminDocument.Part early = part.get();
      page.note(
          "It carries bytes %s to %s of %s, and changes nothing yet."
              .formatted(early.from(), early.to(), early.length()));
      page.headline(
          Headline.RING_CHANGE,
          "store part " + early.number() + " of a longer change, which has no effect yet");
      page.note("The last part shows the whole change, and needs approvals of its own.");
      return page.finish(
          "record", title + ", part " + early.number() + " of a longer change", List.of());
    }
    LocalChange.declared(ring, request)
        .ifPresent(
            managed ->
                page.note(
                    "Asked as a local change of class %s: %s people of %s decide it alone."
                        .formatted(managed.name(), managed.quorum(), managed.device())));
    if (AutomaticRecord.isDeclared(ring, request)) {
      page.note("Asked by a coordinator: it carries out earlier records, and takes no approvals.");
    }
    if (Renewal.resumes(request)) {
      page.note(
          "This is no renewal. It finishes a change that was approved and signed in part, without"
              + " which devices sign no other. Expired cards count.");
    }
    String whole = part.isPresent() ? ", the last part of a longer change; all of it is shown" : "";
    List<LockLoss> losses = LockLoss.between(ring.configuration(), after);
    losses.forEach(loss -> page.note(loss.text()));
    List<Change> changes = changes(ring, after, page);
    page.headline(
        Headline.RING_CHANGE,
        losses.stream()
                .sorted(Comparator.comparing(loss -> !loss.losesKey()))
                .limit(MOST_LOSSES)
                .map(loss -> loss.phrase() + "; ")
                .collect(Collectors.joining())
            + ChangeSentence.of(changes));
    return page.finish("record", title + whole, changes);
  }

  private static Review consent(Ring ring, SigningRequest request, byte[] bytes, Page page) {
    OwnerConsent consent = OwnerConsent.read(bytes, ring);
    consent.reasons().forEach(reason -> page.note("Needs your consent: " + reason));
    List<Change> changes = changes(ring, consent.configuration(), page);
    page.headline("Owners' consent", ChangeSentence.of(changes));
    return page.finish(
        "consent",
        "the consent of the owners of key " + request.key() + " to this change",
        changes);
  }

  private static Review revision(Ring ring, SigningRequest request, byte[] bytes, Page page) {
    Ring.KeySet key =
        ring.key(request.key())
            .orElseThrow(() -> new EvidenceException("request:key", "no key " + request.key()));
    KeyRevision.requireRequest(key, request, bytes);
    // The parser requires a signature.
    String text = new String(bytes, StandardCharsets.US_ASCII) + ".AA";
    Jws jws = Jws.parse(text, KeyRecord.TYPE, KeyRecord.MAX_CHARS);
    KeyRecord next = Json.read("key-record", jws.payload().toByteArray(), KeyRecord.class);
    String change =
        "change purposes of key %s: %s (was %s)"
            .formatted(key.name(), purposes(next), purposes(key.record()));
    page.headline(Headline.KEY_CHANGE, change);
    return page.finish(
        "key-revision",
        "version " + next.version() + " of the metadata of key " + key.name(),
        List.of(new Change("change", "key", List.of(key.name()), change, List.of())));
  }

  private static String purposes(KeyRecord key) {
    return key.purposes() + (key.signsAnything() ? ", and any bytes unseen" : "");
  }

  /** Returns the changes, and notes each key for which they alter how few could sign. */
  private static List<Change> changes(Ring ring, Configuration after, Page page) {
    for (RingRecord.KeyEntry entry : after.record().keys()) {
      if (!entry.deleted()) {
        String key = entry.metadata().name();
        SmallestSets next = SmallestSets.of(after, key);
        if (!next.isAsSmallAs(SmallestSets.of(ring, key))) {
          page.note("Afterwards, for key " + key + ": " + next.textWithExamples());
        }
      }
    }
    for (Custody.Reshare order : after.policy().custody().reshares()) {
      if (!ring.policy().custody().reshares().contains(order)) {
        page.note(
            "Once key %s is reshared: %s"
                .formatted(
                    order.key(),
                    SmallestSets.of(CustodyEffects.projected(after, order), order.key())
                        .textWithExamples()));
      }
    }
    return ConfigurationDiff.between(ring.configuration(), after).changes();
  }
}
