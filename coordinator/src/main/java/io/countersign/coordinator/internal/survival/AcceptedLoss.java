package io.countersign.coordinator.internal.survival;

import io.countersign.protocol.evidence.SigningRequest;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Reads the keys that a configuration change may leave unable to sign, as its proposer accepted
 * with {@code --lose-key}. In a ring whose nodes may not read {@link SigningRequest#loseKeys}, they
 * are listed at the start of the request's note.
 */
public final class AcceptedLoss {
  private static final Pattern IN_NOTE = Pattern.compile("May lose for good: ([\\w,-]+)\\.");

  private AcceptedLoss() {}

  /** Returns the keys whose survival need not be proven before the record is signed. */
  public static List<String> of(SigningRequest request) {
    return request.loseKeys().isEmpty() ? List.of() : List.of(request.loseKeys().split(",", -1));
  }

  /**
   * Returns the keys to show to approvers as possibly lost, from the field or else from the note.
   */
  public static List<String> shown(SigningRequest request) {
    Matcher noted = IN_NOTE.matcher(request.note());
    return request.loseKeys().isEmpty() && noted.lookingAt()
        ? List.of(noted.group(1).split(",", -1))
        : of(request);
  }

  /** Returns a note that begins with the keys, which are separated by commas. */
  public static String inNote(String keys, String note) {
    return "May lose for good: %s. %s".formatted(keys, note).strip();
  }
}
