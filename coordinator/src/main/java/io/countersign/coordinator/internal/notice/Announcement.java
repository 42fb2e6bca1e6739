package io.countersign.coordinator.internal.notice;

import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;

/**
 * A call on people to decide a request.
 *
 * @param people for each of them, in whose name they are needed: their own, a role's or a
 *     colleague's
 * @param reminder the reminder's number, from 1; 0 if this is none
 * @param mayBeRepeat whether the same call may have been made before a restart or takeover
 */
public record Announcement(Map<String, String> people, int reminder, boolean mayBeRepeat) {
  public Announcement {
    people = Collections.unmodifiableMap(new TreeMap<>(people));
  }
}
