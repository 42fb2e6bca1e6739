package io.countersign.admin.internal.approving;

import io.countersign.admin.AdminException;
import io.countersign.admin.AdminException.Reason;
import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.sheets.internal.Review;

/**
 * The check of a digest that the approver was told, for a request whose requester has no document
 * either.
 */
final class SpokenDigest {
  /** A tool such as sbsign sends the digest of a structure, which no copy has. */
  static final String ADVICE =
      "ask the requester for the digest, and give it with --digest HEX. --document FILE works only if their tool hashed the file as it is";

  private SpokenDigest() {}

  /** Returns true if the requester stated neither content nor size. */
  static boolean suits(SigningRequest asked) {
    return asked.size() == SigningRequest.SIZE_UNKNOWN;
  }

  /**
   * Checks the digest against the request, and returns what the sheet says in place of a document.
   */
  static Review confirm(String digest, SigningRequest asked, boolean hasOwnCopy) {
    if (hasOwnCopy) {
      throw new AdminException(Reason.LOCAL, "give either --document or --digest");
    }
    if (!suits(asked)) {
      throw new AdminException(
          Reason.LOCAL,
          "this request has a document: leave out --digest, and name your own copy with --document"
              + " FILE if it is not enclosed");
    }
    if (!digest.replaceAll("[\\s\\h:]", "").equalsIgnoreCase(asked.digest())) {
      throw new AdminException(
          Reason.INTEGRITY,
          "--digest is not the whole digest of the request: nothing is signed; ask the requester"
              + " for it again");
    }
    return Review.unseen(
        "not seen: only the digest matches, so you rely on whoever gave it to you");
  }
}
