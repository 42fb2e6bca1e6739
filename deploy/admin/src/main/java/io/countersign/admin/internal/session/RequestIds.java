package io.countersign.admin.internal.session;

import io.countersign.admin.AdminException;
import io.countersign.admin.AdminException.Reason;
import io.countersign.deploy.client.ApiClient;
import io.countersign.deploy.client.ApiException;
import io.countersign.deploy.client.Inbox;
import io.countersign.protocol.evidence.Name;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Collectors;

/** Request ids as people type them: whole or a unique prefix, in either letter case. */
public final class RequestIds {
  private static final int DIGITS = 64;
  private static final int FEWEST_DIGITS = 4;
  private static final int MATCHES_SHOWN = 5;
  private static final int NOT_FOUND = 404;

  private RequestIds() {}

  /** A call to the coordinator. */
  @FunctionalInterface
  interface Call<T> {
    T get() throws InterruptedException;
  }

  /**
   * Returns the lower-case digits of an id or a prefix.
   *
   * @throws AdminException if it is neither
   */
  public static String digits(String typed) {
    String digits = typed.strip().toLowerCase(Locale.ROOT);
    if (!digits.matches("[0-9a-f]{" + FEWEST_DIGITS + "," + DIGITS + "}")) {
      throw new AdminException(
          Reason.LOCAL,
          "'%s' is not a request id: give %d to %d of its hex digits, from the start"
              .formatted(Name.printable(typed), FEWEST_DIGITS, DIGITS));
    }
    return digits;
  }

  /** Returns the full id of one of the requester's requests. */
  public static String resolve(String typed, ApiClient api) throws InterruptedException {
    String prefix = digits(typed);
    return resolve(prefix, () -> api.show(prefix, Duration.ZERO).id());
  }

  /** Returns the full id of a request in an approver's inbox. */
  public static String resolve(String typed, Inbox inbox) throws InterruptedException {
    String prefix = digits(typed);
    return resolve(prefix, () -> inbox.show(prefix, Duration.ZERO).view().id());
  }

  /**
   * Completes a prefix.
   *
   * @param lookup asks the coordinator for the prefix
   */
  public static String resolve(String prefix, Call<String> lookup) throws InterruptedException {
    if (prefix.length() == DIGITS) {
      return prefix;
    }
    String id;
    try {
      id = lookup.get();
    } catch (ApiException e) {
      if (e.code().equals("ambiguous-id")) {
        throw new AdminException(Reason.LOCAL, String.valueOf(e.getMessage()));
      }
      if (e.status() != NOT_FOUND) {
        throw e;
      }
      throw new AdminException(
          Reason.REMOTE,
          "no request of yours has an id that starts with "
              + prefix
              + ": see countersign status or inbox, or give the whole id");
    }
    if (id.length() != DIGITS || !id.startsWith(prefix) || !id.matches("[0-9a-f]+")) {
      throw new AdminException(
          Reason.INTEGRITY, "the coordinator answered with another request than " + prefix);
    }
    return id;
  }

  /**
   * Returns the one id that starts with a prefix, if there is any.
   *
   * @throws AdminException if there are several
   */
  public static Optional<String> unique(String prefix, Collection<String> ids) {
    List<String> matches = ids.stream().filter(id -> id.startsWith(prefix)).distinct().toList();
    if (matches.size() > 1) {
      throw new AdminException(
          Reason.LOCAL,
          "%d requests have an id that starts with %s: give more digits%s"
              .formatted(
                  matches.size(),
                  prefix,
                  matches.stream()
                      .limit(MATCHES_SHOWN)
                      .map(id -> "\n  " + id)
                      .collect(Collectors.joining())));
    }
    return matches.stream().findFirst();
  }
}
