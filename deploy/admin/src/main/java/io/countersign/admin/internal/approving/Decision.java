package io.countersign.admin.internal.approving;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.countersign.admin.Listener;
import io.countersign.agent.internal.delegation.DelegationCalls;
import io.countersign.sheets.internal.SafeText;
import java.util.Map;

/**
 * The result of an approval, a refusal or a withdrawal.
 *
 * @param sheet the request with its latest state
 * @param signing what the card or the node signed, or which delegates it still waits for
 */
public record Decision(Sheet sheet, DelegationCalls.Outcome signing) {
  private static final int LONGEST_NOTE = 600;

  /** Returns true if more delegates must sign before the decision counts. */
  public boolean isPending() {
    return signing.missing() > 0;
  }

  public ObjectNode json() {
    return isPending()
        ? sheet
            .json()
            .putPOJO(
                "delegates",
                Map.of(
                    "signed",
                    signing.signers(),
                    "missing",
                    signing.missing(),
                    "others",
                    signing.others()))
        : sheet.json();
  }

  static void reportNotes(DelegationCalls.Outcome signing, Listener listener) {
    signing.notes().forEach(note -> listener.progress(SafeText.line(note, LONGEST_NOTE)));
  }
}
