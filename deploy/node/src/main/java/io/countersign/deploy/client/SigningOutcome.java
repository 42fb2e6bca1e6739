package io.countersign.deploy.client;

import io.countersign.coordinator.RequestView;
import io.countersign.protocol.thresholdrsa.Octets;

/**
 * The result of asking for a signature, classified by what the caller can do next.
 *
 * @deprecated use {@link io.countersign.client.SigningResult}
 */
@Deprecated
public sealed interface SigningOutcome {
  /** Returns the request's last known state. */
  RequestView view();

  /** Signed. The client has verified the signature under the key in the pinned configuration. */
  record Signed(RequestView view, Octets signature) implements SigningOutcome {}

  /** The wait is over, and the request is still open. */
  record Pending(RequestView view) implements SigningOutcome {}

  /** The wait is over, and too few devices or approvers are available. The request stays open. */
  record CannotSucceed(RequestView view) implements SigningOutcome {}

  /** The request was refused or has expired. */
  record Refused(RequestView view) implements SigningOutcome {}

  /** The coordinator returned bytes that are not a valid signature of the document. */
  record NotASignature(RequestView view) implements SigningOutcome {}
}
