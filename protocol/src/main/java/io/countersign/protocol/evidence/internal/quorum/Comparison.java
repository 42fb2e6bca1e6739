package io.countersign.protocol.evidence.internal.quorum;

import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.FileSubject;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.Seen;
import io.countersign.protocol.evidence.SignedApproval;
import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.evidence.internal.key.KeyType;
import io.countersign.protocol.evidence.internal.limits.FileLimits;
import io.countersign.protocol.evidence.internal.limits.FormatGroup;
import io.countersign.protocol.evidence.internal.request.Mandate;
import io.countersign.protocol.evidence.internal.request.OwnRequests;
import io.countersign.protocol.evidence.internal.request.RequestKind;
import io.countersign.protocol.thresholdrsa.Octets;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * Computes how closely an approver must have checked a request's content ({@link Seen}) for the
 * approval to count under the key's {@link FileLimits}. It uses only the request's fields; {@code
 * FormatRule} checks that the bytes fit those.
 *
 * @param document the name of the request's file, or of the entry that needs the most
 */
public record Comparison(String key, String document, Seen needed) {
  public static final String CHECK = "approval:seen";

  /** Returns the demand for a request that is itself signed. */
  public static Comparison of(Ring ring, SigningRequest request) {
    return of(ring, request, request.form().equals(SigningRequest.FORM_CONTENT));
  }

  /** Returns the strongest demand of some requests that are signed. */
  public static Comparison ofAll(Ring ring, List<SigningRequest> requests) {
    return requests.stream()
        .map(one -> of(ring, one))
        .max(Comparator.comparing(Comparison::needed))
        .orElseThrow();
  }

  /** Returns the demand for a request that is approved; for a batch, the strongest of an entry. */
  public static Comparison of(Ring ring, SignedRequest signed, Optional<Octets> content) {
    SigningRequest request = signed.request();
    if (RequestKind.of(request) != RequestKind.BATCH
        || content.isEmpty()
        || limits(ring, request).isEmpty()) {
      return of(ring, request);
    }
    // A small document is enclosed when it is signed. Devices judge each use as it comes.
    return Mandate.of(signed, content.get()).entries().stream()
        .map(entry -> of(ring, entry, entry.size() >= 0 && entry.size() <= Mandate.MAX_BYTES))
        .max(Comparator.comparing(Comparison::needed))
        .orElseThrow();
  }

  private static Comparison of(Ring ring, SigningRequest request, boolean enclosed) {
    return new Comparison(
        request.key(),
        Optional.ofNullable(request.subject()).map(FileSubject::name).orElse(request.name()),
        limits(ring, request)
            .map(limits -> demand(limits, request, enclosed))
            .orElse(Seen.NOTHING));
  }

  private static Optional<FileLimits> limits(Ring ring, SigningRequest request) {
    return FileLimits.of(ring.policy().limits(request.key()));
  }

  private static Seen demand(FileLimits limits, SigningRequest request, boolean enclosed) {
    if (OwnRequests.isClaimed(request)) {
      return limits.compare() == FileLimits.Compare.ALWAYS ? Seen.SHOWN : Seen.NOTHING;
    }
    return RequestKind.of(request).signsFiles()
            && isDemanded(limits, KeyType.of(request.algorithm()), enclosed)
        ? Seen.MATCHED
        : Seen.NOTHING;
  }

  /** Returns true if a file must be compared. Some formats enclose nothing but a hash. */
  public static boolean isDemanded(FileLimits limits, KeyType type, boolean enclosed) {
    return switch (limits.compare()) {
      case ALWAYS -> true;
      case DIGESTS ->
          !enclosed
              || limits.group() == FormatGroup.MINISIGN
              || (limits.group() == FormatGroup.OPENPGP && !type.signsDigest());
      case OPTIONAL -> false;
    };
  }

  /** Returns true if the approval counts. */
  public boolean isMetBy(SignedApproval approval) {
    return needed == Seen.NOTHING || stated(approval).compareTo(needed) >= 0;
  }

  /** Returns an approval's statement about signed bytes. Those of a grant did not exist yet. */
  public static Seen stated(SignedApproval approval) {
    return RequestKind.of(approval.approval().purpose()) == RequestKind.GRANT
        ? Seen.NOTHING
        : approval.seen().orElse(Seen.NOTHING);
  }

  /** Throws {@code approval:seen} unless the approval counts. */
  public void require(SignedApproval approval) {
    if (needed != Seen.NOTHING) {
      require(stated(approval));
    }
  }

  /** Throws {@code approval:seen} unless an approval with this statement would count. */
  public void require(Seen seen) {
    if (seen.compareTo(needed) < 0) {
      throw new EvidenceException(
          CHECK,
          (needed == Seen.MATCHED
                  ? "key %s counts only approvers who compared '%s' with their own copy: a person gives --document, and a machine needs a rule with 'rebuilt'"
                  : "key %s counts only approvers who were shown all of '%s': have people approve it")
              .formatted(key, document));
    }
  }

  /** Throws {@code content:limit} if a grant's approvals would not count. */
  public void requireGrantable() {
    if (needed != Seen.NOTHING) {
      throw new EvidenceException(
          "content:limit",
          "the approvers of key %s must check '%s' themselves: ask without the grant, or run 'countersign key limits %1$s --compare digests' ('optional' where devices see only a hash)"
              .formatted(key, document));
    }
  }
}
