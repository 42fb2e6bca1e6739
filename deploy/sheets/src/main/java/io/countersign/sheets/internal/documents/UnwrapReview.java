package io.countersign.sheets.internal.documents;

import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.internal.unwrap.UnwrapDocument;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.sheets.internal.Page;
import io.countersign.sheets.internal.Review;
import java.util.List;

/** Reviews a request that gives its requester a secret and signs nothing. */
public final class UnwrapReview {
  private UnwrapReview() {}

  public static Review of(Ring ring, SigningRequest request, Octets content, Page page) {
    UnwrapDocument document = UnwrapDocument.read(request, content);
    ring.key(request.key()).ifPresent(key -> document.verify(ring, key, request.requester()));
    page.field("secret", document.what());
    page.field("goes to", request.requester());
    if (!document.without().isEmpty()) {
      page.field("without", String.join(", ", document.without()));
      page.warn("the requester says that the devices it leaves out gave it wrong values");
    }
    page.note(
        "Anyone with the requester's identity key can ask for this, and would get the secret.");
    page.note("Approve only if the requester's operator gives you the same request id.");
    return page.finish(
        "unwrap", request.requester() + " asks to unseal a secret; nothing is signed", List.of());
  }
}
