package io.countersign.admin.internal.inbox;

import io.countersign.admin.AdminException;
import io.countersign.admin.AdminException.Reason;
import io.countersign.deploy.review.internal.BatchSummary;
import io.countersign.deploy.review.internal.CopyComparison;
import io.countersign.deploy.review.internal.SafeText;
import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.evidence.internal.request.Mandate;
import io.countersign.protocol.evidence.internal.request.RequestKind;
import io.countersign.protocol.internal.policy.BatchRule;
import io.countersign.protocol.internal.subject.SignedPath;
import io.countersign.protocol.thresholdrsa.Octets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Limits an approval with {@code --document} to what the approver's copies confirm. A person who
 * names copies relies on the comparison, and may not read the sheet. The console's {@code
 * core/batch-rule.js} decides the same.
 */
final class ComparedOnly {
  private static final String WITHOUT_COPIES = "to decide by the sheet, leave out --document";

  private ComparedOnly() {}

  /**
   * Refuses a request that no file can confirm, even one that holds the request's own bytes.
   *
   * @throws AdminException for a batch's list, a grant, a change, an unlock, an unwrap, or a
   *     signature over a key
   */
  static void requireFile(SigningRequest request, Optional<Octets> content) {
    RequestKind kind = RequestKind.of(request);
    if (kind == RequestKind.BATCH) {
      throw new AdminException(Reason.LOCAL, DocumentCheck.NEEDS_DIRECTORY);
    }
    if (!kind.isCoverable() || BatchRule.isKeySignature(request, content)) {
      throw new AdminException(
          Reason.LOCAL,
          "nothing is signed, because the request does more than sign a file: " + WITHOUT_COPIES);
    }
  }

  /**
   * Refuses a batch unless each entry was made from a copy. Certificates and the like pass only in
   * a batch without files, and only if a copy holds all of their bytes.
   *
   * @param confirmed by slot, the matches with the approver's copies
   * @throws AdminException that names the other entries
   */
  static void requireEntries(Mandate batch, Map<Integer, CopyComparison> confirmed) {
    boolean forFiles = BatchRule.isForFiles(batch);
    List<String> noFile = new ArrayList<>();
    List<String> noCopy = new ArrayList<>();
    for (int slot = 0; slot < batch.entries().size(); slot++) {
      SigningRequest entry = batch.entries().get(slot);
      CopyComparison match = confirmed.get(slot);
      boolean comparable =
          !BatchRule.isKeySignature(batch, slot)
              && (RequestKind.of(entry).signsFiles()
                  || (!forFiles && (match == null || match.format().equals("raw"))));
      if (!comparable || match == null) {
        (comparable ? noCopy : noFile)
            .add("entry %d, %s".formatted(slot + 1, SafeText.line(SignedPath.orName(entry))));
      }
    }
    if (!noFile.isEmpty()) {
      throw new AdminException(
          Reason.INTEGRITY,
          "nothing is signed, because more than files would be (%s): refuse it, or, %s"
              .formatted(BatchSummary.some(noFile), WITHOUT_COPIES));
    }
    if (!noCopy.isEmpty()) {
      throw new AdminException(
          Reason.INTEGRITY,
          "nothing is signed, because your copies lack %s: add what is missing, or, %s"
              .formatted(BatchSummary.some(noCopy), WITHOUT_COPIES));
    }
  }
}
