package io.countersign.sheets.internal.changes;

import io.countersign.coordinator.internal.survival.AcceptedLoss;
import io.countersign.protocol.evidence.AdminDocument;
import io.countersign.protocol.evidence.Configuration;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.evidence.Jws;
import io.countersign.protocol.evidence.KeyRecord;
import io.countersign.protocol.evidence.KeyRevision;
import io.countersign.protocol.evidence.OwnerConsent;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingRecord;
import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.evidence.internal.change.LocalChange;
import io.countersign.protocol.evidence.internal.change.Renewal;
import io.countersign.protocol.evidence.internal.custody.AutomaticRecord;
import io.countersign.protocol.evidence.internal.form.Versions;
import io.countersign.protocol.internal.chain.ChainApproval;
import io.countersign.protocol.internal.chain.KeyChain;
import io.countersign.sheets.internal.Change;
import io.countersign.sheets.internal.Headline;
import io.countersign.sheets.internal.KeyNames;
import io.countersign.sheets.internal.Page;
import io.countersign.sheets.internal.Review;
import io.countersign.sheets.internal.certificates.ChainReview;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;

/** Reviews the documents that change a ring: records, key revisions, consents and CA chains. */
public final class AdminReview {

  /** So many of the longest names fit into a warning. */
  private static final int KEYS_PER_WARNING = 10;

  private AdminReview() {}

  public static Review of(Ring ring, SigningRequest request, byte[] bytes, Page page) {
    acceptedLoss(ring, request, page);
    try {
      if (request.key().equals(RingRecord.SWA)) {
        return record(ring, request, bytes, page);
      }
      if (ChainApproval.isClaimed(bytes)) {
        Ring.KeySet key = key(ring, request);
        ChainApproval approval = ChainApproval.requireRequest(key, request, bytes);
        new KeyChain(approval.chain()).requireOf(key);
        return ChainReview.of(request.key(), approval, page);
      }
      return OwnerConsent.isConsent(bytes)
          ? consent(ring, request, bytes, page)
          : revision(ring, request, bytes, page);
    } catch (EvidenceException e) {
      page.field("reason", String.valueOf(e.getMessage()));
      return page.finish(
          "unseen",
          "a change that does not apply to the ring as it is now; if it was made, see"
              + " 'countersign ring history'",
          List.of());
    }
  }

  /** Leaves out names that are no keys, which could only crowd out the real ones. */
  private static void acceptedLoss(Ring ring, SigningRequest request, Page page) {
    List<String> keys =
        AcceptedLoss.shown(request).stream()
            .distinct()
            .filter(key -> ring.key(key).isPresent())
            .toList();
    page.leadWith(Headline.acceptedLoss(keys));
    for (int from = 0; from < keys.size(); from += KEYS_PER_WARNING) {
      List<String> some = keys.subList(from, Math.min(keys.size(), from + KEYS_PER_WARNING));
      page.warn("This request accepts losing %s for good.".formatted(KeyNames.of(some)));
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
        .ifPresent(managed ->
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
    List<Change> changes =
        changes(
            Headline.RING_CHANGE, ring, after, AdminDocument.proposedVersion(bytes, ring), page);
    return page.finish("record", title + whole, changes);
  }

  private static Review consent(Ring ring, SigningRequest request, byte[] bytes, Page page) {
    OwnerConsent consent = OwnerConsent.read(bytes, ring);
    consent.reasons().forEach(reason -> page.note("Needs your consent: " + reason));
    int version =
        consent.configuration().hasSameContent(ring.configuration())
            ? Versions.RECORDS
            : ring.formatVersion();
    List<Change> changes = changes("Owners' consent", ring, consent.configuration(), version, page);
    return page.finish(
        "consent",
        "the consent of the owners of key " + request.key() + " to this change",
        changes);
  }

  private static Ring.KeySet key(Ring ring, SigningRequest request) {
    return ring.key(request.key())
        .orElseThrow(() -> new EvidenceException("request:key", "no key " + request.key()));
  }

  private static Review revision(Ring ring, SigningRequest request, byte[] bytes, Page page) {
    Ring.KeySet key = key(ring, request);
    KeyRevision.requireRequest(key, request, bytes);
    // The parser requires a signature.
    String text = new String(bytes, StandardCharsets.US_ASCII) + ".AA";
    Jws jws = Jws.parse(text, KeyRecord.TYPE, KeyRecord.MAX_CHARS);
    KeyRecord next = Json.read("key-record", jws.payload().toByteArray(), KeyRecord.class);
    String change =
        "change purposes of key %s: %s (was %s)"
            .formatted(key.name(), purposes(ring, next), purposes(ring, key.record()));
    page.headline(Headline.KEY_CHANGE, change);
    return page.finish(
        "key-revision",
        "version " + next.version() + " of the metadata of key " + key.name(),
        List.of(new Change("change", "key", List.of(key.name()), change, List.of())));
  }

  private static String purposes(Ring ring, KeyRecord key) {
    if (key.signsAnything() && !Entries.signsUnseen(key, ring.policy())) {
      return key.purposes() + ", and digests of compared files";
    }
    return key.purposes() + (key.signsAnything() ? ", and any bytes unseen" : "");
  }

  /** Returns the changes, and puts their headline and what gets worse on the page. */
  private static List<Change> changes(
      String kind, Ring ring, Configuration after, int version, Page page) {
    Configuration before = ring.configuration();
    List<Loss> losses = Costs.of(ring, after);
    losses.forEach(loss -> page.warn(loss.text()));
    SoleSigners.lines(before, after).forEach(page::note);
    List<Change> changes =
        ConfigurationDiff.between(before, after)
            .withVersion(ring.formatVersion(), version)
            .changes();
    page.headline(kind, ChangeSentence.of(before, after, changes, losses));
    return changes;
  }
}
