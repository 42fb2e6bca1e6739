package io.countersign.device;

import java.util.Arrays;
import java.util.Optional;

/** A kind of suspicious event that a device's guard counts. */
public enum ThreatEvent {
  /** An authenticated sender made a malformed or unauthorized request. */
  REFUSED("refused", Severity.NOTICE),
  /** A signature on a message, approval, vote, request or configuration record was invalid. */
  WRONG_SIGNATURE("wrong-signature", Severity.WARNING),
  /**
   * A message was not sealed for this device by a listed sender. Replays are counted separately.
   */
  BAD_MESSAGE("bad-message", Severity.NOTICE),
  /** A message was repeated or out of order. A few are normal after a restart. */
  REPLAY("replay", Severity.NOTICE),
  /** A sender was locked out. */
  LOCKED_OUT("locked-out", Severity.WARNING),
  /** A datagram did not come from one of this device's heartbeat sources or satellites. */
  FORGED_BEAT("forged-beat", Severity.NOTICE),
  /** An armed device heard too few heartbeat sources. */
  MISSING_BEATS("missing-beats", Severity.CRITICAL),
  /** An armed device lost the permission of its satellites, or they switched it off. */
  SWITCHED_OFF("switched-off", Severity.CRITICAL),
  /** A heartbeat source expects other software than this device runs. */
  WRONG_SOFTWARE("wrong-software", Severity.CRITICAL),
  /** The log cannot be written. */
  LOG_UNWRITABLE("log-unwritable", Severity.CRITICAL),
  /** Heartbeats resumed after a gap of at least a day, or of at least erase-after. */
  LONG_ABSENCE("long-absence", Severity.WARNING);

  private static final String SIGNATURE = ":signature";

  private final String label;
  private final Severity severity;

  ThreatEvent(String label, Severity severity) {
    this.label = label;
    this.severity = severity;
  }

  /** Returns the severity of one occurrence. */
  public Severity severity() {
    return severity;
  }

  /** Returns the name used in node.conf and in the log. */
  public String label() {
    return label;
  }

  /** Returns the event with the given label. */
  public static Optional<ThreatEvent> labelled(String label) {
    return Arrays.stream(values()).filter(event -> event.label.equals(label)).findFirst();
  }

  /** Classifies a rejected envelope or configuration record by its check code. */
  static ThreatEvent ofMessage(String check) {
    if (check.endsWith(SIGNATURE)) {
      return WRONG_SIGNATURE;
    }
    return check.equals("envelope:replay") || check.equals("envelope:expired")
        ? REPLAY
        : BAD_MESSAGE;
  }

  /** Classifies a refusal sent to an authenticated sender by its check code. */
  static ThreatEvent ofRefusal(String check) {
    return check.endsWith(SIGNATURE) ? WRONG_SIGNATURE : REFUSED;
  }

  /** Classifies a rejected heartbeat. A late or repeated one is no threat. */
  static Optional<ThreatEvent> ofBeat(String check) {
    return switch (check) {
      case "beat:software" -> Optional.of(WRONG_SOFTWARE);
      case "beat:form",
          "beat:source",
          "beat:seal",
          "beat:signature",
          "satellite:form",
          "satellite:source",
          "satellite:seal",
          "satellite:signature" ->
          Optional.of(FORGED_BEAT);
      default -> Optional.empty();
    };
  }
}
