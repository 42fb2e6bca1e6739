package io.countersign.protocol.evidence;

import java.util.Arrays;
import java.util.Locale;

/**
 * An approver's signed statement of how they checked the bytes to be signed, weakest first. For a
 * batch it is the weakest over the entries. Nobody else can verify that it is true.
 */
public enum Seen {
  /** No copy was compared, and the content was not shown whole. */
  NOTHING,
  /** The whole content was shown. */
  SHOWN,
  /** The approver's program made every signed byte from their own copy. */
  MATCHED;

  /** Returns {@code nothing}, {@code shown} or {@code matched}. */
  public String label() {
    return name().toLowerCase(Locale.ROOT);
  }

  /** Returns the weaker of two statements. */
  public Seen weaker(Seen other) {
    return compareTo(other) <= 0 ? this : other;
  }

  /**
   * Returns the value with this {@link #label}.
   *
   * @throws RuntimeException if there is none
   */
  public static Seen of(String label) {
    return Arrays.stream(values())
        .filter(one -> one.label().equals(label))
        .findFirst()
        .orElseThrow(
            () -> new EvidenceException("approval", "seen must be matched, shown or nothing"));
  }
}
