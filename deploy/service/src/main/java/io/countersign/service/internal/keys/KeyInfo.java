package io.countersign.service.internal.keys;

import java.time.Instant;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The public attributes of one version of a label.
 *
 * @param uid the label, a colon, the version, a hyphen and 16 hexadecimal digits
 */
public record KeyInfo(
    String uid,
    String label,
    int version,
    State state,
    String mechanism,
    KeyType type,
    Instant created,
    boolean imported) {
  private static final Pattern UID =
      Pattern.compile("(" + Label.NAME + "):[1-9][0-9]{0,8}-[0-9a-f]{16}");

  /**
   * A version's place in the rollover. Versions in every state decrypt and verify, unless retired.
   */
  public enum State {
    /** Stored and being handed to all servers. */
    NEW,
    /** Used for new data. */
    CURRENT,
    /** Replaced. */
    OLD
  }

  /** Returns the version in a well-formed UID. */
  public static int numberOf(String uid) {
    return Integer.parseInt(uid.substring(uid.indexOf(':') + 1, uid.lastIndexOf('-')));
  }

  /** Returns the label in a UID, or empty if the text is not a UID. Reads no key. */
  public static Optional<String> labelOf(String uid) {
    Matcher matcher = UID.matcher(uid);
    return matcher.matches() ? Optional.of(matcher.group(1)) : Optional.empty();
  }
}
