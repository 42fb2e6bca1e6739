package io.countersign.client.internal.formats;

import io.countersign.client.internal.Prepared;
import io.countersign.client.internal.minisign.MinisignFormat;
import io.countersign.protocol.internal.ed25519.Ed25519Keys;
import io.countersign.protocol.thresholdrsa.Octets;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;

/**
 * Text that the requester chose, and that verifiers show as the signer's word about a file. No copy
 * of the file confirms it.
 *
 * @param option the option of {@code sign} that sets it
 * @param text with a space for each tab, so that a person can type it
 */
public record SignedText(String option, String text) {
  private static final String DESCRIPTION = "description";

  public SignedText {
    text = text.replace('\t', ' ');
  }

  /**
   * Returns such text in a request that signs a copy.
   *
   * @param choices as in {@link SubjectCheck}
   * @param content what the request encloses
   */
  public static Optional<SignedText> of(
      Map<String, String> choices, Optional<Octets> content, Path copy) {
    byte[] signed = content.orElse(Octets.EMPTY).toByteArray();
    if (choices.equals(Prepared.COMMENT_PART) && !MinisignFormat.hasDefaultComment(signed, copy)) {
      int start = Math.min(Ed25519Keys.SIGNATURE_BYTES, signed.length);
      String comment = new String(signed, start, signed.length - start, StandardCharsets.UTF_8);
      return Optional.of(new SignedText(Prepared.COMMENT, comment));
    }
    return Optional.ofNullable(choices.get(DESCRIPTION))
        .filter(text -> !text.isEmpty())
        .map(text -> new SignedText(DESCRIPTION, text));
  }

  /** Returns its name in a sentence. */
  public String label() {
    return option.replace('-', ' ');
  }
}
