package io.countersign.coordinator.internal.request;

import io.countersign.coordinator.RequestView;
import io.countersign.coordinator.internal.event.RequestState;
import io.countersign.protocol.evidence.internal.request.Grant;
import io.countersign.protocol.evidence.internal.request.RequestKind;
import java.util.Optional;
import java.util.regex.Pattern;

/** Marks a grant, and each use of one, at the end of a view's text about approvals. */
public final class GrantUses {
  /** The warning that goes with every signature under a grant. */
  public static final String UNSEEN =
      "the approvers approved the grant and did not see this document";

  private static final Pattern SUFFIX = Pattern.compile("; used (\\d{1,10} of \\d{1,10})$");

  private GrantUses() {}

  /** Returns words such as {@code 3 of 10}; empty unless the view is of a grant. */
  public static Optional<String> of(RequestView view) {
    return SUFFIX.matcher(view.people().text()).results().map(found -> found.group(1)).findFirst();
  }

  /** Returns true if the view is of a request under a grant. */
  public static boolean isUse(RequestView view) {
    return view.people().text().endsWith(UNSEEN);
  }

  static String suffix(RequestState stored) {
    if (stored
        .mandate()
        .cover()
        .filter(cover -> RequestKind.of(cover.mandate().request()) == RequestKind.GRANT)
        .isPresent()) {
      return "; " + UNSEEN;
    }
    return stored.isMandate()
            && stored.resolved().content().isPresent()
            && stored.resolved().mandate().terms() instanceof Grant grant
        ? "; used " + stored.mandate().used() + " of " + grant.count()
        : "";
  }
}
