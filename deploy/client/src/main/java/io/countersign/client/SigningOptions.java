package io.countersign.client;

import io.countersign.protocol.evidence.internal.form.Remarks;
import java.time.Duration;
import java.util.Optional;

/**
 * How a signature is requested.
 *
 * @param mode {@code parallel}, {@code serial} or {@code any}
 * @param validity the time that approvers have to decide
 * @param grant the id of an approved grant that stands in for approvals of this request
 * @param note the reason, which is signed with the request and shown to approvers; empty for none
 */
public record SigningOptions(String mode, Duration validity, Optional<String> grant, String note) {
  /** Parallel mode, valid for a day, without a grant. */
  public static final SigningOptions DEFAULT =
      new SigningOptions("parallel", Duration.ofDays(1), Optional.empty());

  public SigningOptions {
    note = Remarks.typed("note", note);
  }

  /** Creates options without a note. */
  public SigningOptions(String mode, Duration validity, Optional<String> grant) {
    this(mode, validity, grant, "");
  }

  public SigningOptions withMode(String other) {
    return new SigningOptions(other, validity, grant, note);
  }

  public SigningOptions withValidity(Duration other) {
    return new SigningOptions(mode, other, grant, note);
  }

  public SigningOptions withGrant(String id) {
    return new SigningOptions(mode, validity, Optional.of(id), note);
  }

  /**
   * Returns these options with a note. Line breaks and runs of white space become single spaces.
   *
   * @throws IllegalArgumentException if it has over 256 characters, or a control character
   */
  public SigningOptions withNote(String text) {
    return new SigningOptions(mode, validity, grant, text);
  }
}
