package io.countersign.protocol.offline;

import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.evidence.internal.form.Memo;
import io.countersign.protocol.evidence.internal.request.Refusals;
import io.countersign.protocol.log.LogRecord;
import io.countersign.protocol.thresholdrsa.Octets;
import java.time.DateTimeException;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The log entry, of kind {@link #KIND}, that a coordinator writes before it hands out a signature.
 *
 * @param coordinator name of the coordinator
 * @param at when it checked and committed the signature, by its clock
 * @param request id of the request, 64 hex digits
 * @param attempt the successful attempt
 * @param devices names, in signing order
 * @param signature SHA-256 of the signature, hex
 * @param ringRecord number of the current configuration record
 */
public record Handout(
    String coordinator,
    Instant at,
    String request,
    long attempt,
    List<String> devices,
    String signature,
    long ringRecord) {
  /** The log entry's kind. */
  public static final String KIND = "signature-released";

  /**
   * The body's field for when the signature was committed, in seconds since 1970. After a crash the
   * entry may be much later, even after the request's validity. Up to release 0.8.0 the entry came
   * first, and has no such field.
   */
  public static final String COMBINED = "combined";

  /** The entries of a slice share one statement. */
  private static final Memo<Stated, Handout> VERIFIED = new Memo<>(16, Handout::verify);

  private static final Memo<String, Optional<List<String>>> REFUSALS =
      new Memo<>(16, Handout::readRefusals);

  private record Stated(String statement, Ring ring, long sequence) {}

  /** Returns the log entry's body. */
  public static Map<String, Object> body(
      int attempt, List<String> devices, Octets signature, long ringRecord) {
    Map<String, Object> body = new HashMap<>();
    body.put("attempt", attempt);
    body.put("devices", devices);
    body.put("signature", signature.sha256().hex());
    body.put("record", ringRecord);
    return body;
  }

  /**
   * Verifies a coordinator's {@link LineStatement} and parses the handout in it.
   *
   * @throws EvidenceException {@code log:signature}, {@code log:revoked}, or {@code log} if the
   *     line is not a handout
   */
  static Handout verified(String statement, Ring ring) {
    return VERIFIED.of(new Stated(statement, ring, ring.sequence()));
  }

  private static Handout verify(Stated stated) {
    LineStatement signed = LineStatement.verified(stated.statement(), stated.ring());
    LogRecord record = signed.record();
    try {
      if (!record.kind().equals(KIND)) {
        throw new IllegalArgumentException("is of kind " + record.kind() + ", want " + KIND);
      }
      return new Handout(
          signed.node(),
          record.has(COMBINED) ? Instant.ofEpochSecond(record.number(COMBINED)) : record.at(),
          record.request().orElse(""),
          record.number("attempt"),
          record.texts("devices"),
          record.text("signature"),
          record.number("record"));
    } catch (IllegalArgumentException | DateTimeException e) {
      throw new EvidenceException(
          "log", "the log line is not a signature release: " + e.getMessage());
    }
  }

  /** Returns the refusals in a statement that {@link #verified} accepts, if it lists them. */
  static Optional<List<String>> refusals(String statement) {
    return REFUSALS.of(statement);
  }

  private static Optional<List<String>> readRefusals(String statement) {
    LogRecord record = LineStatement.unverified(statement).record();
    return record.body().get(Refusals.FIELD) instanceof List
        ? Optional.of(record.texts(Refusals.FIELD))
        : Optional.empty();
  }

  /**
   * Requires that this handout matches the request, attempt and signers.
   *
   * @throws EvidenceException {@code log:request} for another request or attempt, {@code
   *     log:devices} for other devices or another order
   */
  void requireOf(SignedRequest asked, int number, List<String> signers) {
    if (!request.equals(asked.id().hex()) || attempt != number) {
      throw new EvidenceException(
          "log:request",
          "the coordinator logged attempt %d of request %s, this is attempt %d of %s"
              .formatted(attempt, request, number, asked.id().hex()));
    }
    if (!devices.equals(signers)) {
      throw new EvidenceException(
          "log:devices", "the coordinator logged " + devices + ", this names " + signers);
    }
  }

  /**
   * Returns the signing time to use for validity checks. Devices check validity just before the
   * coordinator logs, and by other clocks, so a handout within the clock skew after expiry counts
   * as on time.
   */
  Instant judged(SigningRequest asked) {
    long late = at.getEpochSecond() - asked.notAfter();
    return late > 0 && late <= SignedRequest.CLOCK_SKEW_SECONDS
        ? Instant.ofEpochSecond(asked.notAfter())
        : at;
  }
}
