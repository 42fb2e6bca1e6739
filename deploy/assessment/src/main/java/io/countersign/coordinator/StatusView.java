package io.countersign.coordinator;

import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * The ring's status as this coordinator sees it; the JSON of {@code GET /v1/status}.
 *
 * @param ring name of the ring
 * @param record sequence number of the current configuration record
 * @param coordinator name of the answering coordinator
 * @param halted why the coordinator is halted, such as {@code its log cannot be written (No space
 *     left on device)}; empty otherwise
 * @param time seconds since 1970
 * @param open number of open requests, or {@link #UNKNOWN} while the coordinator reads its journal
 * @param requests the caller's requests, newest first, at most 100
 */
@NullMarked
public record StatusView(
    String ring,
    long record,
    String coordinator,
    String halted,
    long time,
    List<DeviceView> devices,
    List<AgentView> agents,
    List<KeyView> keys,
    int open,
    List<RequestView> requests) {
  /** The value of a number that the coordinator does not know yet. */
  public static final int UNKNOWN = -1;

  /** Returns a copy that reports the coordinator as halted. */
  public StatusView halted(String reason) {
    return new StatusView(
        ring, record, coordinator, reason, time, devices, agents, keys, open, requests);
  }

  /** Copies the lists. */
  public StatusView {
    devices = List.copyOf(devices);
    agents = List.copyOf(agents);
    keys = List.copyOf(keys);
    requests = List.copyOf(requests);
  }

  /**
   * The status of a signing device.
   *
   * @param state {@code up}, {@code down}, {@code halted}, {@code no-shares}, {@code
   *     record-differs} or {@code revoked}
   * @param reason why it is halted, such as {@code its log cannot be written (No space left on
   *     device)}, or how its record differs; else empty
   * @param keys {@code name/family} of each share it could use now
   * @param eraseGuarantee false is shown as "no erase guarantee"
   * @param lastAnswerMillis milliseconds since its last answer, -1 when it never answered
   * @param lockedOut senders that it has locked out
   * @param alarms alarms raised since its process started
   */
  public record DeviceView(
      String name,
      String state,
      String reason,
      List<String> keys,
      String engine,
      boolean eraseGuarantee,
      long logRecords,
      String logHead,
      int inFlight,
      int capacity,
      long residentBytes,
      long lastAnswerMillis,
      List<LockedOutView> lockedOut,
      List<AlarmView> alarms) {
    /** Copies the lists. */
    public DeviceView {
      keys = List.copyOf(keys);
      lockedOut = List.copyOf(lockedOut);
      alarms = List.copyOf(alarms);
    }
  }

  /**
   * An alarm that a device raised.
   *
   * @param event what happened
   * @param severity {@code notice}, {@code warning} or {@code critical}
   * @param count how often since the device's process began
   */
  public record AlarmView(String event, String severity, long count) {}

  /**
   * A sender that a device or its message server has locked out.
   *
   * @param times number of lock-outs so far
   * @param leftMillis remaining duration of this lock-out
   */
  public record LockedOutView(String sender, int times, long leftMillis) {}

  /**
   * The status of an approver.
   *
   * @param state {@code up}, {@code down}, {@code halted} (their node is halted), {@code locked}
   *     (their node is up, but their card is locked), {@code lost} (no node has a person's held key
   *     or account any more), {@code revoked} or {@code expired}
   * @param reason why their node is halted, or their held key or account is not known to be usable;
   *     otherwise empty
   * @param policy {@code ask} for a person, whose node is empty; else the policy that their node
   *     reports, such as {@code auto}; empty if unknown
   * @param keys the keys that they may approve for
   */
  public record AgentView(
      String name,
      String device,
      String node,
      String state,
      String reason,
      String policy,
      List<String> keys) {
    /** Copies the list. */
    public AgentView {
      keys = List.copyOf(keys);
    }
  }

  /**
   * The status of a key.
   *
   * @param usable devices that could sign with this key now
   * @param imported whether the key existed whole before it was dealt
   * @param text such as {@code devices 3 of 5 (down: cobalt)}
   */
  public record KeyView(
      String name,
      String purpose,
      int bits,
      int threshold,
      int of,
      int usable,
      boolean imported,
      String text) {}
}
