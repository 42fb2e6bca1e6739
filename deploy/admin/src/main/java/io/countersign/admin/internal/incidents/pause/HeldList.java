package io.countersign.admin.internal.incidents.pause;

import io.countersign.admin.AdminException;
import io.countersign.admin.AdminException.Reason;
import io.countersign.coordinator.internal.pause.HeldRequests;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Hex;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.evidence.internal.request.Grant;
import io.countersign.protocol.evidence.internal.request.Mandate;
import io.countersign.protocol.evidence.internal.request.RequestKind;
import io.countersign.protocol.internal.pause.Resume;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.sheets.internal.SafeText;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * Lists the requests that a pause of signing holds back, so that the person who resumes signing can
 * choose which to keep; the others end. Each is described from the text that its requester signed,
 * because a dishonest coordinator could pass off a grant of many signatures as a harmless document.
 *
 * @param unlisted how many more the coordinator says it holds back
 */
record HeldList(List<Item> items, int unlisted) {
  private static final int ID_BYTES = 32;

  /** One request, with a description only if it is verified. */
  record Item(String id, Optional<String> description) {}

  /** Fetches and verifies the requests of one pause's target, or else of all pauses. */
  static HeldList fetch(CardHolder person, Optional<String> pause) throws InterruptedException {
    HeldRequests held = person.calls().held(pause);
    return new HeldList(
        held.requests().stream()
            .filter(entry -> Hex.spells(entry.id(), ID_BYTES))
            .limit(Resume.MAX_REQUESTS)
            .map(entry -> new Item(entry.id(), describe(person.ring(), entry)))
            .toList(),
        held.unlisted());
  }

  private static Optional<String> describe(Ring ring, HeldRequests.Entry entry) {
    try {
      SignedRequest signed = SignedRequest.verified(entry.request(), ring);
      if (!signed.id().hex().equals(entry.id())) {
        return Optional.empty();
      }
      SigningRequest request = signed.request();
      String name = request.name();
      if (RequestKind.of(request) == RequestKind.GRANT) {
        Grant grant = (Grant) Mandate.of(signed, Octets.ofHex(entry.grant())).terms();
        name =
            "up to %d signatures (%s): %s"
                .formatted(grant.count(), String.join(", ", grant.purposes()), name);
      }
      return Optional.of(
          "%s of %s, key %s, until %s: %s"
              .formatted(
                  request.purpose(),
                  request.requester(),
                  request.key(),
                  Instant.ofEpochSecond(request.notAfter()),
                  name));
    } catch (EvidenceException | IllegalArgumentException unverifiable) {
      return Optional.empty();
    }
  }

  /**
   * Returns the ids that the prefixes after {@code --keep} name, or all ids if there is no prefix.
   * An unverified request must be named by its whole id.
   */
  List<String> kept(List<String> typed) {
    List<String> prefixes =
        typed.stream().map(prefix -> prefix.strip().toLowerCase(Locale.ROOT)).toList();
    List<Item> kept = prefixes.isEmpty() ? items : prefixes.stream().map(this::withPrefix).toList();
    for (Item item : kept) {
      if (item.description().isEmpty() && !prefixes.contains(item.id())) {
        throw new AdminException(
            Reason.LOCAL,
            "request %.12s cannot be verified: name only the others after --keep, or get its whole id from its requester"
                .formatted(item.id()));
      }
    }
    return kept.stream().map(Item::id).distinct().toList();
  }

  private Item withPrefix(String prefix) {
    List<Item> found =
        items.stream().filter(item -> !prefix.isEmpty() && item.id().startsWith(prefix)).toList();
    if (found.size() != 1) {
      throw new AdminException(
          Reason.LOCAL,
          "'%s' names %d of the paused requests: give an id from 'countersign request list --state open'"
              .formatted(SafeText.line(prefix), found.size()));
    }
    return found.get(0);
  }

  /** Returns the ids of the requests that are not kept. */
  List<String> ended(List<String> kept) {
    return items.stream().map(Item::id).filter(id -> !kept.contains(id)).toList();
  }

  List<String> lines(List<String> kept) {
    List<String> lines = new ArrayList<>();
    lines.add(
        items.isEmpty()
            ? "It holds back no grant or request."
            : "It holds back these. Each ends, unless everyone who resumes keeps it with --keep:");
    for (Item item : items) {
      lines.add(
          SafeText.line(
              "  %s  %.12s  %s"
                  .formatted(
                      kept.contains(item.id()) ? "keep" : "end ",
                      item.id(),
                      item.description().orElse("cannot be verified"))));
    }
    lines.add(
        "The coordinator says that %d more are not listed. Devices end unlisted ones that are dated over 2 minutes before the pause; the coordinator is trusted to end later ones."
            .formatted(unlisted));
    return lines;
  }
}
