package io.countersign.admin.internal.meeting;

import java.util.List;
import java.util.Map;

/**
 * The message that the laptops of a meeting send each other once a second, as call and as answer.
 * The sender's TLS certificate says which laptop it is.
 *
 * @param time the sender's clock, in milliseconds since 1970
 * @param record the number of the sender's newest configuration record
 * @param laterRecords in an answer, the records that follow the caller's newest, by number
 * @param addresses the IP addresses of the other laptops that the sender hears
 * @param attendees the laptops that have taken part in this meeting, as far as the sender knows
 * @param visits the last meeting of each laptop, as far as the sender knows
 */
record Greeting(
    Stage stage,
    long time,
    long record,
    Map<Long, String> laterRecords,
    List<String> addresses,
    List<String> attendees,
    Map<String, Attendance.Visit> visits) {

  /** The steps of a meeting on one laptop, in their order. */
  enum Stage {
    /** It waits for a majority whose clocks agree. Its nodes are off. */
    GATHERING,
    /** Its nodes run, and the ring does not answer yet. */
    STARTING,
    /** The ring can sign. */
    OPEN,
    /** It cancels its open requests, and its device takes the last records. */
    CLOSING,
    /** It keeps its nodes running only until the others have closed too. */
    CLOSED;

    /** Returns true while the laptop's work needs the nodes of a majority. */
    boolean needsOthers() {
      return this != GATHERING && this != CLOSED;
    }

    boolean isEnding() {
      return this == CLOSING || this == CLOSED;
    }
  }

  /** Returns a copy that carries these records. */
  Greeting withRecords(Map<Long, String> records) {
    return new Greeting(stage, time, record, records, addresses, attendees, visits);
  }
}
