package io.countersign.protocol.engine.internal.token;

import java.util.Map;

/**
 * The location of an RSA key on a PKCS#11 token, and the settings needed to reach it.
 *
 * @param module the absolute path of the token's library
 * @param selector values for {@code token}, {@code serial}, {@code manufacturer} or {@code model},
 *     and the key's {@code id} in hex
 * @param object the key's label, which may be empty if it has an id
 * @param environment the variables that the library needs
 */
public record Token(
    String module, Map<String, String> selector, String object, Map<String, String> environment) {
  public Token {
    selector = Map.copyOf(selector);
    environment = Map.copyOf(environment);
  }
}
