package io.countersign.protocol.engine.internal.token;

import java.util.Optional;

/**
 * The result of a running device's last call of the PKCS#11 token that protects its secrets.
 *
 * @param message the problem's cause and cure, or the empty string
 */
public record TokenState(TokenKey key, Optional<TokenProblem> problem, String message) {
  /** Returns true if the call succeeded, however slowly. */
  public boolean works() {
    return problem.filter(one -> one != TokenProblem.SLOW).isEmpty();
  }
}
