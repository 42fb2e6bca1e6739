package io.countersign.protocol.engine.internal.token;

import io.countersign.protocol.engine.internal.Cryptoki;
import io.countersign.protocol.internal.text.Printable;
import java.util.stream.Stream;
import javax.security.auth.login.LoginException;
import org.jspecify.annotations.Nullable;

/** Turns a token's return code into the cause and the next step. */
public final class TokenFailure {
  /** Creates the exception by which a caller reports failures of its token. */
  public interface Factory<E extends RuntimeException> {
    E of(String message, @Nullable Throwable cause);

    default E of(String message) {
      return of(message, null);
    }
  }

  private TokenFailure() {}

  /**
   * Explains a failure. SunPKCS11 gives the code only as the message of the root cause.
   *
   * @param token the token's state after the failure
   */
  public static <E extends RuntimeException> E of(
      Cryptoki.Token token, Throwable failure, Factory<E> errors) {
    Throwable root = failure;
    boolean atLogin = false;
    while (root.getCause() != null) {
      atLogin |= root instanceof LoginException;
      root = root.getCause();
    }
    String code = String.valueOf(root.getMessage());
    if (atLogin && code.matches(".*CKR_(ARGUMENTS_BAD|DATA_LEN_RANGE).*")) {
      code = "CKR_PIN_LEN_RANGE";
    }
    return errors.of(
        "token '" + Printable.of(token.label()) + "' " + explain(token, code), failure);
  }

  private static String explain(Cryptoki.Token token, String code) {
    if (token.isLocked() || code.contains("CKR_PIN_LOCKED")) {
      return "is locked after too many wrong PINs: have its security officer unblock it, or enrol"
          + " a new card with 'countersign member replace-card'";
    }
    if (code.contains("CKR_PIN_INCORRECT")) {
      return "refused a wrong PIN. "
          + (token.isFinalTry() ? "One more locks it" : "Too many of them lock it");
    }
    if (code.contains("CKR_PIN_EXPIRED")) {
      return "has an expired PIN: change it with 'countersign card pin'";
    }
    if (code.contains("CKR_PIN_LEN_RANGE")) {
      return "refused a PIN of the wrong length: type it again. A PIV token's has 6 to 8 bytes";
    }
    if (code.contains("CKR_PIN_")) {
      return "does not accept a PIN with these characters: see its manual";
    }
    if (code.contains("CKR_USER_NOT_LOGGED_IN")) {
      return "did not allow the use of its key: run the command again, and touch the token if it blinks";
    }
    if (code.contains("CKR_KEY_FUNCTION_NOT_PERMITTED")) {
      return "forbids this use of its key: choose an RSA key that may sign, and a P-256 key that may derive";
    }
    if (Stream.of("REMOVED", "removed", "NOT_PRESENT", "HANDLE_INVALID", "SESSION_CLOSED")
        .anyMatch(code::contains)) {
      return "was removed: insert it and run the command again. If a smart card is still inserted, on Linux start pcscd";
    }
    return "failed (" + Printable.of(code) + "): check that it is inserted, and try again";
  }
}
