package io.countersign.sheets.internal.changes;

import io.countersign.coordinator.internal.survival.Risk;
import io.countersign.protocol.evidence.RingRecord;
import io.countersign.sheets.internal.KeyNames;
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
    /** Too few of a key's shares or cards remain. */
    KEY,
    /** A key then depends on devices that have not shown their shares. */
    DOUBT,
    /** A key does not sign until it gets approvers. */
    APPROVERS,
    /** A device's locked share could not be opened. */
    SHARE,
    /** A key then depends on cards that nobody checks. */
    UNPROVEN,
    /** A key signs, but would not after one more loss. */
    SPARE,
    /** A backup or standby no longer restores all that it did. */
    COPY
  }

  /** Returns true if a key is lost for good although the change does not delete it. */
  public boolean losesKey() {
    return kind == Kind.KEY;
  }

  /** Returns true if something stops working at once. */
  public boolean isGrave() {
    return kind.compareTo(Kind.UNPROVEN) < 0;
  }

  /** Returns the warning for a key that is not shown to survive. */
  public static Loss of(Risk risk) {
    String key = risk.key();
    String phrase =
        (risk.certain() ? "" : "perhaps ") + "lose %s for good".formatted(KeyNames.of(key));
    String ring = key.equals(RingRecord.SWA) ? " The ring could never be changed again." : "";
    return new Loss(
        risk.certain() ? Kind.KEY : Kind.DOUBT,
        List.of(key),
        phrase,
        "This will %s: %s.%s"
            .formatted(
                phrase,
                risk.why(),
                risk.certain()
                    ? ring
                    : " To lose nothing, first cure what 'countersign status' finds."));
  }
}
