package io.countersign.admin.internal.approving;

import io.countersign.admin.AdminException;
import io.countersign.admin.AdminException.Reason;
import io.countersign.protocol.evidence.AccessPolicy;
import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.evidence.internal.request.Mandate;
import io.countersign.protocol.evidence.internal.request.RequestKind;
import io.countersign.protocol.internal.policy.BareHash;
import io.countersign.protocol.internal.policy.BatchRule;
import io.countersign.protocol.internal.subject.SignedPath;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.sheets.internal.SafeText;
import io.countersign.sheets.internal.documents.BatchSummary;
import io.countersign.sheets.internal.documents.CopyComparison;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Makes sure that {@code approve --document} signs only what was compared with the approver's own
 * copies of the files. A person who names copies relies on that comparison, and may not read the
 * request's description (its <em>sheet</em>). So anything that a copy cannot confirm is refused.
 * The console's {@code core/batch-rule.js} has the same rules.
 */
final class ComparedOnly {
  private static final String WITHOUT_COPIES = "to decide by the sheet, leave out --document";

  private ComparedOnly() {}

  /**
   * Refuses a request that does more than sign a file, even if the approver has a file with the
   * request's exact bytes.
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
   * Refuses a certificate or a licence that is approved together with other requests, if the
   * approver's copy confirms only a part of it.
   *
   * @throws AdminException that says to approve it alone
   */
  static void requireWhole(SigningRequest request, CopyComparison match) {
    if (!RequestKind.of(request).signsFiles() && !match.format().equals("raw")) {
      throw new AdminException(
          Reason.LOCAL,
          "'%s' is not signed, because it has the purpose %s and your copy confirms only a part of it: approve it alone, and read its sheet"
              .formatted(SafeText.line(request.name()), SafeText.line(request.purpose())));
    }
  }

  /**
   * Refuses a batch unless each entry matches a copy. An entry that is not a file passes only if
   * the batch has no files and a copy equals it byte for byte.
   *
   * @param confirmed the matches with the approver's copies, by the entry's index
   * @param limits the limits of the batch's key
   * @throws AdminException that names the entries that do not pass
   */
  static void requireEntries(
      Mandate batch, Map<Integer, CopyComparison> confirmed, AccessPolicy.Limits limits) {
    boolean forFiles = BatchRule.isForFiles(batch);
    List<String> notFiles = new ArrayList<>();
    List<String> withoutCopy = new ArrayList<>();
    for (int slot = 0; slot < batch.entries().size(); slot++) {
      SigningRequest entry = batch.entries().get(slot);
      CopyComparison match = confirmed.get(slot);
      boolean isFile = RequestKind.of(entry).signsFiles();
      String label = "entry %d, %s".formatted(slot + 1, SafeText.line(SignedPath.orName(entry)));
      if (BatchRule.isKeySignature(batch, slot) || (!isFile && forFiles)) {
        notFiles.add(label);
      } else if (match == null) {
        withoutCopy.add(label);
      } else if (!isFile && !match.format().equals("raw")) {
        notFiles.add(label);
      } else if (BareHash.mayBe(entry, match.format(), match.choices(), limits)) {
        throw new AdminException(
            Reason.INTEGRITY,
            "nothing is signed, because %s, is signed raw and has the length of a hash, so its signature could stand for other content: ask the requester to use a format such as --as sshsig, or to send it as a request of its own"
                .formatted(label));
      }
    }
    if (!notFiles.isEmpty()) {
      throw new AdminException(
          Reason.INTEGRITY,
          "nothing is signed, because these entries are not files: %s. Refuse the request, or, %s"
              .formatted(BatchSummary.some(notFiles), WITHOUT_COPIES));
    }
    if (!withoutCopy.isEmpty()) {
      throw new AdminException(
          Reason.INTEGRITY,
          "nothing is signed, because your copies lack %s: add what is missing, or, %s"
              .formatted(BatchSummary.some(withoutCopy), WITHOUT_COPIES));
    }
  }
}
