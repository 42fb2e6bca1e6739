package io.countersign.deploy.review.internal;

import io.countersign.protocol.evidence.RingRecord;
import java.util.List;

/**
 * One thing that a change makes worse.
 *
 * @param keys the keys concerned
 * @param phrase for a headline; it goes before the change if it is grave, and otherwise after
 *     "this"
 * @param text the same in a sentence, with its reason or the next step
 */
public record Loss(Kind kind, List<String> keys, String phrase, String text) {
  /** The kinds of loss, gravest first. */
  public enum Kind {
    /** A key is deleted, which the change itself says. */
    DELETION,
    /** Too few of a key's locks could be opened. */
    LOCKS,
    /** Too few of a key's devices stay in the ring. */
    DEVICES,
    /** A key has too few approvers to consent to new ones. */
    OWNERS,
    /** Too few of a key's locks are known to open afterwards. */
    DOUBT,
    /** A key does not sign until it gets approvers. */
    APPROVERS,
    /** A device's locked share could not be opened. */
    SHARE,
    /** A key signs, but would not after one more loss. */
    SPARE,
    /** A backup or standby no longer restores all that it did. */
    COPY
  }

  /** Returns true if a key is lost for good although the change does not delete it. */
  public boolean losesKey() {
    return kind == Kind.LOCKS || kind == Kind.DEVICES || kind == Kind.OWNERS;
  }

  /** Returns true if something stops working at once. */
  public boolean isGrave() {
    return kind != Kind.SPARE && kind != Kind.COPY;
  }

  /**
   * Returns the warning for a key whose fate depends on devices that say nothing of their locks.
   */
  public static Loss ofDoubt(String key, List<String> unknown) {
    String phrase = "perhaps lose %s for good".formatted(KeyNames.of(key));
    return new Loss(
        Kind.DOUBT,
        List.of(key),
        phrase,
        "This will %s: it then depends on %s, where no locked share is known to open. To lose nothing, first cure what 'countersign status' finds."
            .formatted(phrase, String.join(", ", unknown)));
  }

  static Loss ofKey(Kind kind, String key, String why) {
    String phrase = "lose %s for good".formatted(KeyNames.of(key));
    String ring = key.equals(RingRecord.SWA) ? " The ring could never be changed again." : "";
    return new Loss(kind, List.of(key), phrase, "This will %s: %s.%s".formatted(phrase, why, ring));
  }
}
