package io.countersign.protocol.engine.internal.token;

import io.countersign.protocol.internal.io.DurableFiles;
import java.io.IOException;
import java.nio.file.Path;

/** The PKCS#11 token and PIN that an operator chose for a node's secrets. Secrets: the PIN. */
public final class TokenChoice {
  private final Token token;
  private final byte[] pin;

  /** Takes ownership of the PIN. The label of the key may be empty. */
  public TokenChoice(Token token, byte[] pin) {
    this.token = token;
    this.pin = pin;
  }

  /** Returns the token, with the node's own label for the key unless the URI names a key. */
  public Token tokenOf(String node) {
    return token.object().isEmpty() && !token.selector().containsKey("id")
        ? new Token(token.module(), token.selector(), "countersign-" + node, token.environment())
        : token;
  }

  /**
   * Finds a node's key on the token, and proves in another process that the key decrypts.
   *
   * @param generate true to make the key if the token has none of that label
   */
  public TokenKey prove(String node, boolean generate) throws IOException {
    TokenLogin.requirePlausible(pin, "the PIN's file");
    Token named = tokenOf(node);
    TokenProcess calls = new TokenProcess(named, pin, "");
    TokenKey key = calls.key(generate);
    try {
      calls.open(Envelope.probe(key));
      return key;
    } catch (TokenException e) {
      if (e.problem() != TokenProblem.FAILED) {
        throw e;
      }
    }
    // SoftHSM has OAEP only with SHA-1, whose collisions do not weaken OAEP.
    TokenKey older = new TokenKey(named, key.description(), TokenKey.SHA1, key.publicKey());
    calls.open(Envelope.probe(older));
    return older;
  }

  void savePin(Path file) throws IOException {
    DurableFiles.replace(file, pin);
  }

  @Override
  public String toString() {
    return "TokenChoice[" + token + ", redacted]";
  }
}
