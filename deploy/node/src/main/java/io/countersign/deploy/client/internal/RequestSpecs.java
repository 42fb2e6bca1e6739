package io.countersign.deploy.client.internal;

import io.countersign.client.SigningOptions;
import io.countersign.client.internal.PendingRequests;
import io.countersign.deploy.client.Document;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.internal.policy.LargeContent;
import io.countersign.protocol.internal.policy.RequestAdvice;
import io.countersign.protocol.thresholdrsa.SignatureAlgorithm;
import java.time.Duration;

/** The parameters of a request to sign a {@link Document}. */
public final class RequestSpecs {
  private RequestSpecs() {}

  /** Encloses the document if a request of that purpose can. Approvers see the name. */
  public static PendingRequests.Spec of(
      Document document,
      String name,
      Ring.KeySet key,
      SignatureAlgorithm algorithm,
      String mode,
      Duration validity,
      String purpose) {
    return new PendingRequests.Spec(
        name,
        document.size(),
        document.digest(algorithm),
        document.content().filter(bytes -> bytes.length() <= LargeContent.limit(purpose)),
        key,
        algorithm,
        mode,
        validity,
        purpose);
  }

  /** Uses the purpose of the key that fits the document. */
  public static PendingRequests.Spec of(
      Document document,
      String name,
      Ring.KeySet key,
      SignatureAlgorithm algorithm,
      String mode,
      Duration validity) {
    return of(
        document,
        name,
        key,
        algorithm,
        mode,
        validity,
        RequestAdvice.purposeFor(key.record(), document.content()));
  }

  /** Uses the default validity. */
  public static PendingRequests.Spec of(
      Document document, String name, Ring.KeySet key, SignatureAlgorithm algorithm, String mode) {
    return of(document, name, key, algorithm, mode, SigningOptions.DEFAULT.validity());
  }
}
