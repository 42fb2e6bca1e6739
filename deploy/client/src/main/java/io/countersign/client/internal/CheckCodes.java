package io.countersign.client.internal;

import io.countersign.client.ClientException;
import io.countersign.client.RequestStatus;
import io.countersign.deploy.tls.PinningException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The codes of failed checks ({@code docs/reference/codes.md}), by which callers tell failures
 * apart.
 */
public final class CheckCodes {
  /** Every release sends a refusal as {@code CODE: explanation}. */
  private static final Pattern REFUSAL = Pattern.compile("([a-z][a-z0-9:-]*): ");

  private static final int REFUSED = 422;

  private CheckCodes() {}

  /** Returns the code of a refused request; empty if it has none. */
  public static String of(RequestStatus status) {
    return ofRefusal(status.reason());
  }

  /** Returns the code with which the ring refused a call; empty for any other failure. */
  public static String of(ClientException failure) {
    return failure.status() == REFUSED ? ofRefusal(String.valueOf(failure.getMessage())) : "";
  }

  /** Returns the code with which this side rejected a certificate; empty for any other failure. */
  public static String ofTls(Throwable failure) {
    for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
      if (cause instanceof PinningException rejected) {
        return rejected.check();
      }
    }
    return "";
  }

  /** Returns the code of a refusal as it was sent; empty if it has none. */
  public static String ofRefusal(String refusal) {
    Matcher code = REFUSAL.matcher(refusal);
    return code.lookingAt() ? code.group(1) : "";
  }
}
