package io.countersign.protocol.internal.record;

import io.countersign.protocol.evidence.AdminDocument;
import io.countersign.protocol.evidence.Configuration;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.OwnerConsent;
import io.countersign.protocol.evidence.RecordKeys;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingRecord;
import io.countersign.protocol.evidence.Role;
import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.evidence.internal.access.Roster;
import io.countersign.protocol.evidence.internal.change.LocalChange;
import io.countersign.protocol.evidence.internal.change.PinnedKeys;
import io.countersign.protocol.evidence.internal.change.Renewal;
import io.countersign.protocol.evidence.internal.custody.AutomaticRecord;
import io.countersign.protocol.evidence.internal.form.Versions;
import io.countersign.protocol.evidence.internal.request.RequestKind;
import io.countersign.protocol.thresholdrsa.Octets;
import java.security.PublicKey;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The checks of a ring record that apply only before it is signed. They depend on the local clock
 * or are stricter than earlier versions were, so stored history is never held to them.
 */
public final class ProposedRecord {
  /** Name of the checks that depend on the local clock. */
  public static final String DATE = "ring-record:date";

  private static final String CHANGE = "ring-record:change";

  private final Ring ring;
  private final RingRecord last;
  private final Configuration content;
  private final RingRecord next;
  private final long now;

  /** The time at which the record's cards and certificates must still be valid. */
  private final long validAt;

  private ProposedRecord(Ring ring, Configuration content, Instant now, boolean asIssued) {
    this.ring = ring;
    this.last = ring.record();
    this.content = content;
    this.next = content.record();
    this.now = now.getEpochSecond();
    this.validAt = asIssued ? Math.min(this.now, next.issued()) : this.now;
  }

  /**
   * Checks a request whose document {@link AdminDocument#read} has accepted. For another key than
   * the admin key, it checks only that an {@link OwnerConsent} fits the current record.
   *
   * @param asIssued true to judge expiry by the record's own date. A device that gave a partial
   *     signature signs no other record of that number, so the record must stay signable however
   *     old it gets. Only a device knows whether it has voted, so all other parties pass true
   * @throws EvidenceException {@code ring-record:date}, {@code ring-record:change}
   */
  public static void check(
      SigningRequest request, @Nullable Octets document, Ring ring, Instant now, boolean asIssued) {
    if (RequestKind.of(request) != RequestKind.ADMIN) {
      require(
          !Renewal.isDeclared(request) && LocalChange.declared(ring, request).isEmpty(),
          CHANGE,
          "the request is named as a renewal or a local change, but is not for a record");
      return;
    }
    if (!request.key().equals(RingRecord.SWA)) {
      if (document != null && OwnerConsent.isConsent(document.toByteArray())) {
        var _ = OwnerConsent.read(document.toByteArray(), ring);
      }
      return;
    }
    if (document == null) {
      throw new EvidenceException(CHANGE, "the record did not come with its request");
    }
    if (AutomaticRecord.isDeclared(ring, request)) {
      long longest = AutomaticRecord.MAX_VALIDITY.toSeconds();
      require(
          request.notAfter() - request.notBefore() <= longest,
          AutomaticRecord.CHECK,
          "a request for an automatic record is valid for " + longest + " s at most");
      AutomaticRecord.check(ring, document.toByteArray());
    }
    Configuration next = AdminDocument.proposedConfiguration(document.toByteArray(), ring);
    check(next, ring, now, asIssued);
    requireBareUpgrade(document.toByteArray(), next, ring);
    require(
        !Renewal.isDeclared(request) || Renewal.resumes(request) || Renewal.onlyRenews(ring, next),
        CHANGE,
        "the request is named as a renewal, but the record does more than extend cards and"
            + " certificates");
    Optional<String> objection =
        LocalChange.declared(ring, request)
            .flatMap(managed -> LocalChange.objection(ring.configuration(), next, managed));
    if (objection.isPresent()) {
      throw new EvidenceException(
          CHANGE, "the request is named as a local change, but " + objection.get());
    }
  }

  /** Keeps an upgrade out of renewals, local changes and parts, where it would go unapproved. */
  private static void requireBareUpgrade(byte[] document, Configuration next, Ring ring) {
    if (Versions.isUpgrade(ring.formatVersion(), AdminDocument.proposedVersion(document, ring))) {
      require(
          next.hasSameContent(ring.configuration())
              && next.record().issued() == ring.record().issued()
              && AdminDocument.part(document, ring).isEmpty(),
          CHANGE,
          "a record that upgrades the ring does nothing else: run 'countersign ring upgrade' first");
    }
  }

  /**
   * Checks a record that is a valid successor of the current one, with its access policy.
   *
   * @throws EvidenceException {@code ring-record:date}, {@code ring-record:change}
   */
  public static void check(Configuration content, Ring ring, Instant now, boolean asIssued) {
    RingRecord next = content.record();
    ProposedRecord proposed = new ProposedRecord(ring, content, now, asIssued);
    if (next.sequence() != proposed.last.sequence() + 1) {
      throw new EvidenceException(
          "ring-record:sequence", "record " + next.sequence() + " is no longer the next one");
    }
    proposed.checkIssued();
    proposed.checkCards();
    proposed.checkCertificates();
    if (!proposed.isEarlyPart()) {
      proposed.checkAnotherRecordIsPossible();
    }
  }

  /**
   * Returns true for a non-final part of a change that spans several records. It has no effect yet.
   */
  private boolean isEarlyPart() {
    return content.hasSameContent(ring.configuration());
  }

  /**
   * Rejects a future date: later records cannot be dated earlier, and their cards must outlast it.
   */
  private void checkIssued() {
    require(
        next.issued() <= Math.max(last.issued(), now + SignedRequest.CLOCK_SKEW_SECONDS),
        DATE,
        "the record is dated %d s ahead of this node's clock (%s): set the clock that is wrong"
            .formatted(next.issued() - now, Instant.ofEpochSecond(now)));
  }

  private void checkCards() {
    for (int i = 0; i < next.agents().size(); i++) {
      RingRecord.AgentEntry card = next.agents().get(i);
      boolean unchanged =
          ring.agent(card.name()).filter(was -> was.notAfter() == card.notAfter()).isPresent()
              && (i >= last.agents().size()
                  || card.userKey().equals(last.agents().get(i).userKey()));
      require(
          unchanged || card.notAfter() > validAt,
          DATE,
          "it ends the card of %s in the past: give a later date, or revoke the card"
              .formatted(card.name()));
      require(
          card.notAfter() <= Instant.MAX.getEpochSecond(),
          CHANGE,
          "the end of the card of " + card.name() + " is not a date");
    }
  }

  private void checkCertificates() {
    for (int i = 0; i < next.parties().size(); i++) {
      RingRecord.PartyEntry party = next.parties().get(i);
      if (i < last.parties().size() && party.tls().equals(last.parties().get(i).tls())) {
        continue;
      }
      X509Certificate certificate = PinnedKeys.current(party);
      Instant from = certificate.getNotBefore().toInstant();
      Instant to = certificate.getNotAfter().toInstant();
      require(
          from.getEpochSecond() <= now + SignedRequest.CLOCK_SKEW_SECONDS
              && to.getEpochSecond() > validAt,
          DATE,
          "the new certificate of %s is valid from %s to %s, and it is %s: check the clocks and make"
                  .formatted(party.name(), from, to, Instant.ofEpochSecond(now))
              + " a new one");
      requireOwnKey(party, certificate.getPublicKey());
    }
  }

  private void requireOwnKey(RingRecord.PartyEntry party, PublicKey key) {
    for (RingRecord.PartyEntry other : next.parties()) {
      require(
          other.name().equals(party.name()) || !PinnedKeys.of(other).contains(key),
          CHANGE,
          "the new certificate of %s has the key of %s: give the right file"
              .formatted(party.name(), other.name()));
    }
  }

  private void checkAnotherRecordIsPossible() {
    require(
        canSign(Set.of()),
        DATE,
        "it leaves too few unexpired cards to approve another record: run 'countersign ring renew"
            + " --all'");
    Set<String> doubtful = new TreeSet<>();
    for (int i = 0; i < last.parties().size(); i++) {
      if (mayBeLockedOut(last.parties().get(i), next.parties().get(i))) {
        doubtful.add(next.parties().get(i).name());
      }
    }
    require(
        canSign(doubtful),
        CHANGE,
        "the ring cannot do without %s, and the certificate has no proof that it holds the key: make"
                .formatted(String.join(", ", doubtful))
            + " one where it runs, with 'countersign node new-certificate'");
  }

  /**
   * Returns true if the party is left with a single TLS key, with no proof that it holds that key.
   */
  private boolean mayBeLockedOut(RingRecord.PartyEntry before, RingRecord.PartyEntry after) {
    if (after.equals(before) || after.revoked() || !after.formerTls().isEmpty()) {
      return false;
    }
    X509Certificate only = PinnedKeys.current(after);
    boolean sameKeys =
        after.identity().equals(before.identity())
            && PinnedKeys.of(before).stream().allMatch(only.getPublicKey()::equals);
    return !sameKeys && !KeyProof.isIn(only, after.name(), RecordKeys.identity(after.identity()));
  }

  /** Tells whether the ring could sign a further record now, without these parties. */
  private boolean canSign(Set<String> without) {
    Roster roster = Roster.without(content, without);
    return !roster.parties(Role.COORDINATOR).isEmpty()
        && roster.administeringDevices(validAt)
            >= content.key(RingRecord.SWA).orElseThrow().threshold();
  }

  private static void require(boolean holds, String check, String detail) {
    if (!holds) {
      throw new EvidenceException(check, detail);
    }
  }
}
