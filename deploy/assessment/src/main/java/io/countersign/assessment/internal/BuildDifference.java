package io.countersign.assessment.internal;

import io.countersign.coordinator.RequestView;
import java.util.List;
import java.util.regex.Pattern;

/**
 * A request whose file differs from a site's own build, for {@code status}. The report comes from a
 * rebuilder: a machine approver that approves only files that its site has built too.
 *
 * @param devices the devices whose rebuilders found other bytes
 * @param ended seconds since 1970, or 0 while the request is open
 */
public record BuildDifference(
    String request, String key, List<String> devices, String state, long ended) {
  /** Recognizes such a refusal by its text, because the journal does not store its check code. */
  private static final Pattern REASON = Pattern.compile("its site's build of .* differs: ");

  /** Returns the words with which a rebuilder declines a file that differs. */
  public static String reason(String file, String how) {
    return "its site's build of %s differs: %s".formatted(file, how);
  }

  /** Returns the refusals of a request that report a differing build. */
  public static List<RequestView.DeclinedView> reports(RequestView view) {
    return view.people().declined().stream()
        .filter(no -> REASON.matcher(no.reason()).lookingAt())
        .toList();
  }
}
