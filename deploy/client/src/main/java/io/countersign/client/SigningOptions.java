package io.countersign.client;

import java.time.Duration;
import java.util.Optional;

/**
 * How a signature is requested.
 *
 * @param mode {@code parallel}, {@code serial} or {@code any}
 * @param validity the time that approvers have to decide
 * @param grant the id of an approved grant that stands in for approvals of this request
 */
public record SigningOptions(String mode, Duration validity, Optional<String> grant) {
  /** Parallel mode, valid for a day, without a grant. */
  public static final SigningOptions DEFAULT =
      new SigningOptions("parallel", Duration.ofDays(1), Optional.empty());

  public SigningOptions withMode(String other) {
    return new SigningOptions(other, validity, grant);
  }

  public SigningOptions withValidity(Duration other) {
    return new SigningOptions(mode, other, grant);
  }

  public SigningOptions withGrant(String id) {
    return new SigningOptions(mode, validity, Optional.of(id));
  }
}
