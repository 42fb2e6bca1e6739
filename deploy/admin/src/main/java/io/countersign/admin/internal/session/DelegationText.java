package io.countersign.admin.internal.session;

import io.countersign.coordinator.internal.delegation.DelegationView;
import io.countersign.protocol.internal.text.Plural;
import io.countersign.sheets.internal.SafeText;
import java.time.Instant;
import java.util.StringJoiner;

/** Formats the delegations and roles that a coordinator lists. */
public final class DelegationText {
  private static final int ID_DIGITS = 12;
  private static final int LONGEST = 1000;

  private DelegationText() {}

  /** Returns one line that starts with the first digits of the certificate's id. */
  public static String line(DelegationView view) {
    StringJoiner terms = new StringJoiner("; ", " (", ")").setEmptyValue("");
    if (!view.kind().equals(DelegationView.ROLE)) {
      terms.add(view.kind());
      terms.add(
          view.keys().isEmpty()
              ? "all keys but the admin key"
              : "keys " + String.join(", ", view.keys()));
    }
    if (view.count() > 0) {
      terms.add("at most " + Plural.count(view.count(), "request"));
    }
    if (view.state().equals(DelegationView.PENDING)) {
      terms.add("starts " + Instant.ofEpochSecond(view.notBefore()));
    }
    String id =
        view.id().isEmpty()
            ? view.kind()
            : view.id().substring(0, Math.min(ID_DIGITS, view.id().length()));
    return SafeText.line(
        "%-12s  %-7s  %s%s".formatted(id, view.state(), view.text(), terms), LONGEST);
  }
}
