package io.countersign.service.internal.logon;

import java.io.IOException;
import java.util.Optional;
import java.util.Set;

/** Checks the passwords of the names with one prefix. Thread-safe. */
interface PasswordModule {
  /**
   * Returns the user's groups, or empty for an unknown user or a wrong password.
   *
   * @param user the name without its prefix
   * @param password not empty
   * @throws IOException if the module cannot tell; the message is for the operator
   */
  Optional<Set<String>> check(String user, char[] password) throws IOException;
}
