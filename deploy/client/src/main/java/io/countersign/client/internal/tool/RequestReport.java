package io.countersign.client.internal.tool;

import io.countersign.client.RequestStatus;
import io.countersign.client.SigningResult;
import io.countersign.protocol.evidence.Name;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.SignatureAlgorithm;
import io.countersign.protocol.time.internal.Durations;
import java.security.SignatureException;
import java.time.Duration;
import java.util.function.Consumer;

/** Tells the operator of a tool what one request waits for, and how it ends. */
final class RequestReport {
  private final String key;
  private final SignatureAlgorithm algorithm;
  private final Octets digest;
  private final Consumer<String> operator;
  private String last = "";
  private String open = "";

  RequestReport(
      String key, SignatureAlgorithm algorithm, Octets digest, Consumer<String> operator) {
    this.key = key;
    this.algorithm = algorithm;
    this.digest = digest;
    this.operator = operator;
  }

  /** Reports what is missing, once for each change. */
  void pending(RequestStatus status) {
    open = status.hasEnded() ? "" : status.id();
    if (status.hasEnded() || status.missing().isEmpty() || status.missing().equals(last)) {
      return;
    }
    if (last.isEmpty()) {
      // The digest is the tool's own, not the coordinator's: approvers compare it with theirs.
      operator.accept(
          safe(
              "request %s is pending: key %s, %s digest %s"
                  .formatted(status.id(), key, algorithm.hashAlgorithm(), digest.hex())));
    }
    last = status.missing();
    operator.accept(safe("request " + status.id() + " waits: " + last));
  }

  /** Reports what becomes of a request for which the tool no longer waits. */
  void abandoned() {
    if (!open.isEmpty()) {
      operator.accept(
          safe(
              "the request stays open: sign the same bytes again to resume it, or run countersign request cancel "
                  + open));
    }
  }

  /** Returns the signature, or explains why there is none after the wait. */
  Octets signature(SigningResult result, Duration waited) throws SignatureException {
    RequestStatus status = result.status();
    String request = "request " + status.id();
    if (result.signature().isPresent()) {
      operator.accept(safe(request + " is signed with key " + key));
      return result.signature().get();
    }
    if (status.hasEnded()) {
      throw new SignatureException(
          safe(request + " is " + status.state() + ": " + status.reason()));
    }
    throw new SignatureException(
        safe(
            "%s is still pending after %s (%s). Signing the same bytes again resumes it; if the tool signs the time, wait longer or use a grant"
                .formatted(request, Durations.text(waited), status.missing())));
  }

  /** Replaces control characters, because the host program prints a coordinator's text as it is. */
  static String safe(String text) {
    StringBuilder clean = new StringBuilder();
    text.codePoints()
        .map(point -> Name.isControl(point) ? '?' : point)
        .forEach(clean::appendCodePoint);
    return clean.toString();
  }
}
