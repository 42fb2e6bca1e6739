package io.countersign.protocol.internal.node;

import io.countersign.protocol.engine.Passphrase;
import io.countersign.protocol.engine.internal.Cryptoki;
import io.countersign.protocol.engine.internal.token.TokenFailure;
import io.countersign.protocol.engine.internal.token.TokenUri;
import java.security.ProviderException;
import java.util.function.BiFunction;

/**
 * A passphrase in a private data object of a PKCS#11 token. Every method throws the caller's
 * exception with the cause and the next step. PINs are UTF-8, and callers erase them.
 */
public final class TokenSecret {
  private final TokenUri uri;

  /** Parses a {@code pkcs11:} URI, whose {@code object} is the data object's label. */
  public TokenSecret(String text, TokenFailure.Factory<?> errors) {
    if (!TokenUri.isOne(text)) {
      throw errors.of("a token needs a URI such as pkcs11:token=LABEL;object=NAME");
    }
    uri = TokenUri.parse(text, System.getenv().getOrDefault(TokenUri.MODULE_VARIABLE, ""), errors);
    if (uri.object().isEmpty()) {
      throw errors.of("add object=NAME to the PKCS#11 URI, to label the passphrase");
    }
  }

  /** Returns the passphrase, which the caller closes. */
  public Passphrase read(byte[] pin) {
    Passphrase found =
        using((module, token) ->
            Passphrase.filled(into -> module.readData(token, pin, uri.object(), into)));
    if (found.isEmpty()) {
      found.close();
      throw uri.errors()
          .of(
              "the token has no object '"
                  + uri.object()
                  + "': check the URI, or restore the device");
    }
    return found;
  }

  /** Stores a passphrase, unless an object has this label already. */
  public void create(byte[] pin, byte[] passphrase) {
    boolean _ = using((module, token) -> module.addData(token, pin, uri.object(), passphrase));
  }

  /** Deletes the object, if it exists. */
  public void destroy(byte[] pin) {
    boolean _ = using((module, token) -> module.destroyData(token, pin, uri.object()));
  }

  private <T> T using(BiFunction<Cryptoki, Cryptoki.Token, T> action) {
    Cryptoki.Token token = uri.token();
    if (token.isFinalTry()) {
      // A device that is restarted with a wrong PIN must not lock its token.
      throw uri.errors()
          .of("one more wrong PIN locks the token: log in once with the token's own tool");
    }
    try {
      return action.apply(Cryptoki.of(uri.library()), token);
    } catch (ProviderException e) {
      throw TokenFailure.of(token, e, uri.errors());
    }
  }
}
