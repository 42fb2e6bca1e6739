package io.countersign.protocol.wire;

import io.countersign.protocol.evidence.Name;

/**
 * The reason for refusing a message, classified by what the receiver can do about it. Its strings
 * are shown, logged and stored, so they are truncated and cleared of control characters.
 *
 * @param code the category
 * @param check the failed check, such as {@code approval:signature} or {@code hop:release}
 * @param detail one sentence that says what was found, expected or missing
 * @param have for {@code NOT_AUTHORIZED}, the number of valid approvals; otherwise 0
 * @param need for {@code NOT_AUTHORIZED}, the number of required approvals; otherwise 0
 * @param retryAfterMillis for {@code BUSY}, the delay before a retry; otherwise 0
 */
public record Refusal(
    Code code, String check, String detail, int have, int need, long retryAfterMillis) {
  /** Maximum length of a check name, in characters. */
  public static final int MAX_CHECK = 64;

  /** Maximum length of the detail, in characters. */
  public static final int MAX_DETAIL = 512;

  /** Truncates and sanitizes both strings. */
  public Refusal {
    check = shown(check, MAX_CHECK);
    detail = shown(detail, MAX_DETAIL);
  }

  /** Categories of refusal. */
  public enum Code {
    /** The message is invalid; resending it cannot succeed. */
    BAD_REQUEST,
    /** Too few valid approvals, or the key's policy forbids it. */
    NOT_AUTHORIZED,
    /** The queue is full; ask again later. */
    BUSY,
    /** This attempt can no longer be answered; plan a new one. */
    ATTEMPT_USED,
    /** The request is outside its validity. */
    EXPIRED,
    /** Another party's contribution does not verify. The detail names the party. */
    BAD_CONTRIBUTION,
    /** The device cannot act now: it has no share, cannot write its log, or is disarmed. */
    NOT_READY
  }

  public static Refusal of(Code code, String check, String detail) {
    return new Refusal(code, check, detail, 0, 0, 0);
  }

  public static Refusal notAuthorized(String check, String detail, int have, int need) {
    return new Refusal(Code.NOT_AUTHORIZED, check, detail, have, need, 0);
  }

  public static Refusal busy(String detail, long retryAfterMillis) {
    return new Refusal(Code.BUSY, "busy", detail, 0, 0, retryAfterMillis);
  }

  /**
   * Sanitizes untrusted text for storage and display: truncates it, and replaces control
   * characters, line separators, direction marks and lone surrogates with '?'.
   *
   * @param most maximum length, in characters
   */
  public static String shown(String text, int most) {
    String cut = text.length() > most ? text.substring(0, most) : text;
    return cut.codePoints()
        .map(c -> Name.isControl(c) ? '?' : c)
        .collect(StringBuilder::new, StringBuilder::appendCodePoint, StringBuilder::append)
        .toString();
  }
}
