package io.countersign.admin.internal.approving;

import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.evidence.internal.request.Mandate;
import io.countersign.protocol.internal.text.Plural;
import io.countersign.sheets.internal.Review;
import io.countersign.sheets.internal.SafeText;
import io.countersign.sheets.internal.documents.BatchSummary;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Tells an approver which of their own files a release does not include. That every entry matches a
 * copy does not show that the release is complete: it could sign one program twice, and omit
 * another.
 */
final class OmittedCopies {
  private OmittedCopies() {}

  /** Returns the rows to show; none if the approver named no directory, or nothing is omitted. */
  static List<String> lines(ReleaseBatches batches, DocumentCheck copies)
      throws IOException, InterruptedException {
    Optional<Path> directory = copies.directory();
    if (directory.isEmpty()) {
      return List.of();
    }
    List<SigningRequest> entries = new ArrayList<>();
    int readableBatches = 0;
    for (ReleaseBatches.Part part : batches.parts()) {
      if (part.asked().shown().content()) {
        entries.addAll(
            Mandate.of(part.asked().signed(), part.seat().content(part.asked())).entries());
        readableBatches++;
      }
    }
    List<String> omitted =
        new CopyPairing(directory.get(), Set.of(), copies.follower())
            .omittedBy(entries).stream().map(SafeText::line).toList();
    return omitted.isEmpty()
        ? List.of()
        : Review.rows(
            "omitted   %d of your files %s not in %s: %s"
                .formatted(
                    omitted.size(),
                    Plural.form(omitted.size(), "is", "are"),
                    readableBatches == batches.release().parts().size()
                        ? "this release"
                        : "the batches that you can read",
                    BatchSummary.some(omitted)));
  }
}
