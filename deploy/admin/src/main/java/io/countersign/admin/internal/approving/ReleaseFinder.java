package io.countersign.admin.internal.approving;

import io.countersign.admin.AdminException;
import io.countersign.admin.AdminException.Reason;
import io.countersign.admin.internal.session.RequestIds;
import io.countersign.agent.internal.delegation.Authority;
import io.countersign.client.internal.CheckCodes;
import io.countersign.coordinator.internal.request.ReleaseView;
import io.countersign.deploy.client.ApiException;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.evidence.internal.oidc.JobFacts;
import io.countersign.protocol.internal.policy.ReleasePart;
import io.countersign.sheets.internal.SafeText;
import io.countersign.sheets.internal.documents.ReleaseGroup;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Fetches a request and the other batches of its release, and verifies that they belong together. A
 * release is a set of files that are approved together, with one batch request for each key.
 */
record ReleaseFinder(Approver person, Fetch fetch) {
  private static final int NOT_FOUND = 404;

  /** Fetches and verifies one request, and may set in whose name the approver acts on it. */
  @FunctionalInterface
  interface Fetch {
    Approver.VerifiedRequest request(Approver seat, String typed) throws InterruptedException;
  }

  Selection select(String typed) throws InterruptedException {
    Approver.VerifiedRequest named = namedOrSibling(typed);
    Optional<ReleaseView> offered = offered(person, named.signed());
    if (offered.isEmpty()) {
      return new Selection.Single(named, Optional.empty());
    }
    try {
      return batches(named, offered.get());
    } catch (EvidenceException e) {
      return new Selection.Single(named, Optional.of(defect(e)));
    }
  }

  /** Returns the coordinator's account of the release that a request claims, if any. */
  static Optional<ReleaseView> offered(Approver person, SignedRequest signed)
      throws InterruptedException {
    return ReleasePart.of(signed.request()).isEmpty()
        ? Optional.empty()
        : person.inbox().release(signed.id().hex());
  }

  static List<SignedRequest> parse(List<String> requests) {
    return requests.stream().map(JobFacts::unverified).toList();
  }

  static String defect(EvidenceException e) {
    return SafeText.line(String.valueOf(e.getMessage()).replace(ReleaseGroup.CHECK + ": ", ""));
  }

  /**
   * A release is passed around by the id of its first batch, whose key may not be this person's.
   */
  private Approver.VerifiedRequest namedOrSibling(String typed) throws InterruptedException {
    try {
      return fetch.request(person, typed);
    } catch (ApiException | AdminException e) {
      if (!isHidden(e)) {
        throw e;
      }
      return sibling(RequestIds.digits(typed)).orElseThrow(() -> e);
    }
  }

  private Optional<Approver.VerifiedRequest> sibling(String prefix) throws InterruptedException {
    List<SignedRequest> offered =
        parse(person.inbox().release(prefix).map(ReleaseView::parts).orElse(List.of()));
    List<SignedRequest> parts =
        offered.stream()
            .filter(one -> one.id().hex().startsWith(prefix))
            .findFirst()
            .map(named -> ReleaseGroup.of(named, offered).parts())
            .orElse(List.of());
    for (SignedRequest part : parts) {
      Optional<Approver.VerifiedRequest> found = visible(person, part);
      if (found.isPresent()) {
        return found;
      }
    }
    return Optional.empty();
  }

  private ReleaseBatches batches(Approver.VerifiedRequest named, ReleaseView offered)
      throws InterruptedException {
    ReleaseGroup release = ReleaseGroup.of(named.signed(), parse(offered.parts()));
    List<ReleaseBatches.Part> parts = new ArrayList<>();
    List<SignedRequest> verified = new ArrayList<>();
    for (SignedRequest part : release.parts()) {
      boolean isNamed = part.id().equals(named.signed().id());
      Approver seat = isNamed ? person : person.again();
      Optional<Approver.VerifiedRequest> asked = isNamed ? Optional.of(named) : visible(seat, part);
      if (asked.isEmpty()
          && seat.principal().equals(seat.name())
          && Authority.isEntitled(seat.ring(), seat.name(), part.request())) {
        throw new EvidenceException(
            ReleaseGroup.CHECK,
            "the coordinator withholds the release's batch for key " + part.request().key());
      }
      asked.ifPresent(one -> parts.add(new ReleaseBatches.Part(seat, one)));
      verified.add(asked.map(Approver.VerifiedRequest::signed).orElse(part));
    }
    // An id does not cover the job's token, so the verified requests are compared again.
    return new ReleaseBatches(
        new ReleaseGroup(ReleasePart.whole(verified), release.warnings()),
        parts,
        parse(offered.previous()));
  }

  /** Returns a batch, unless its key is outside the person's rights. */
  Optional<Approver.VerifiedRequest> visible(Approver seat, SignedRequest part)
      throws InterruptedException {
    try {
      return Optional.of(fetch.request(seat, part.id().hex()));
    } catch (ApiException | AdminException e) {
      if (isHidden(e)) {
        return Optional.empty();
      }
      throw e;
    }
  }

  /** Returns true if the request is not in the inbox, or the delegation does not reach its key. */
  private static boolean isHidden(RuntimeException failure) {
    return failure instanceof ApiException api
        ? api.status() == NOT_FOUND
            || CheckCodes.ofRefusal(String.valueOf(api.getMessage())).equals("delegation:none")
        : failure instanceof AdminException admin
            && (admin.reason() == Reason.REMOTE || admin.reason() == Reason.REFUSED);
  }
}
