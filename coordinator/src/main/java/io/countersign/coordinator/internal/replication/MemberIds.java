package io.countersign.coordinator.internal.replication;

import java.security.SecureRandom;
import java.util.HexFormat;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Creates and parses the ids of the Raft group's members. An id is a coordinator's name, a dot, and
 * random digits that are new for each {@link MemberFolder}.
 */
final class MemberIds {
  private static final Pattern ID = Pattern.compile("([a-z0-9-]{1,64})\\.[0-9a-f]{16}");

  private MemberIds() {}

  static String create(String coordinator) {
    return coordinator + "." + HexFormat.of().toHexDigits(new SecureRandom().nextLong());
  }

  /** Returns the coordinator that an id belongs to, or an empty string if the id is malformed. */
  static String coordinatorOf(String id) {
    Matcher parts = ID.matcher(id);
    return parts.matches() ? parts.group(1) : "";
  }

  /** Returns true if a text has the form of a group's id, which is a UUID. */
  static boolean isGroup(String group) {
    return group.matches("[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}");
  }
}
