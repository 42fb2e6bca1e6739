package io.countersign.sheets.internal.documents;

import io.countersign.protocol.evidence.Custody;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.evidence.internal.form.Feature;
import io.countersign.protocol.internal.unlock.UnlockDocument;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.sheets.internal.Page;
import io.countersign.sheets.internal.Review;
import java.util.List;

/** Reviews a request that opens locked shares and signs nothing. */
public final class UnlockReview {
  private UnlockReview() {}

  public static Review of(Ring ring, SigningRequest request, Octets content, Page page) {
    UnlockDocument document = UnlockDocument.read(request, content);
    page.field("devices", String.join(", ", document.devices()));
    switch (document.opensBriefly(ring)
        ? Custody.Storage.REQUEST
        : ring.policy().custody().unlock(document.key())) {
      case Custody.Storage.ARMING ->
          page.note(
              "Each keeps its share open until it stops or disarms. Signing still needs approvals.");
      case Custody.Storage.REQUEST ->
          page.note(
              "Each opens its share only for a pending resharing or changed cards, for at most an hour"
                  + (Feature.HOLDS_FOR_NEW_DEVICES.in(ring.formatVersion())
                      ? ", or three days if the resharing has a new device."
                      : "."));
      default -> page.note("Each then stores its share under its passphrase, as the record says.");
    }
    if (!document.order().isEmpty()) {
      page.field("order", document.order());
    }
    return page.finish(
        "unlock", "unlocks the shares of key " + document.key() + "; nothing is signed", List.of());
  }
}
