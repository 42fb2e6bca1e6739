package io.countersign.protocol.engine.internal.token;

import io.countersign.protocol.internal.io.DurableFiles;
import io.countersign.protocol.internal.io.FileAccess;
import io.countersign.protocol.internal.text.Printable;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** The PKCS#11 token and PIN that an operator chose for a node's secrets. Secrets: the PIN. */
public final class TokenChoice {
  /** CKR_ARGUMENTS_BAD, CKR_MECHANISM_INVALID and CKR_MECHANISM_PARAM_INVALID. */
  private static final Set<Long> UNKNOWN_HASH = Set.of(0x7L, 0x70L, 0x71L);

  /** The working directory of a node's unit. A trial runs there, to find the same settings. */
  private static final File UNIT_DIRECTORY = new File("/");

  private final Token token;
  private final byte[] pin;
  private final Consumer<String> say;
  private final TokenProcess.Starter starter;

  /** The description of the token that is meant if the URI matches several. */
  private volatile String recorded = "";

  /** The ids of the keys that are meant if the URI matches several, the latest first. */
  private volatile List<String> recordedKeys = List.of();

  /**
   * Takes ownership of the PIN. The label of the key may be empty.
   *
   * @param say tells the operator of a key that was made
   */
  public TokenChoice(Token token, byte[] pin, Consumer<String> say) {
    this(token, pin, say, named -> TokenProcess.start(named, UNIT_DIRECTORY));
  }

  TokenChoice(Token token, byte[] pin, Consumer<String> say, TokenProcess.Starter starter) {
    this.say = say;
    this.starter = starter;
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
    TokenProcess calls = new TokenProcess(starter, named, pin, recorded, "");
    TokenKey key = key(calls, named.object(), generate);
    prefer(key);
    // One failure does not rule out the hash, unless its code is about the mechanism.
    for (int tries = 0; tries < 2 && !UNKNOWN_HASH.contains(calls.code()); tries++) {
      try {
        calls.open(Envelope.probe(key));
        return key;
      } catch (TokenException e) {
        if (e.problem() != TokenProblem.FAILED) {
          throw e;
        }
      }
    }
    // SoftHSM has OAEP only with SHA-1, whose collisions do not weaken OAEP.
    TokenKey older = new TokenKey(named, key.description(), TokenKey.SHA1, key.publicKey());
    calls.open(Envelope.probe(older));
    return older;
  }

  private void prefer(TokenKey key) {
    recorded = key.description();
    recordedKeys = Stream.concat(Stream.of(key.id()), recordedKeys.stream()).distinct().toList();
  }

  private void preferKeysOf(Path directory) throws IOException {
    List<TokenKey> keys = Protection.of(directory).map(Protection::keys).orElse(List.of());
    for (int i = keys.size() - 1; i >= 0; i--) {
      prefer(keys.get(i));
    }
  }

  private TokenKey key(TokenProcess calls, String label, boolean generate) throws IOException {
    try {
      return calls.key(generate, recordedKeys.toArray(String[]::new));
    } catch (TokenException e) {
      throw e.problem() != TokenProblem.ABSENT
          ? e
          : new TokenException(
              e.problem(),
              e.detail()
                  + ". As in a node's unit, the library runs in the directory /, so name its settings with --token-env and a full path");
    } finally {
      if (calls.madeKey()) {
        say.accept(
            "made the new key '%s', since the token had none of that label%s"
                .formatted(
                    Printable.of(label),
                    token.object().isEmpty()
                        ? ""
                        : ". If you meant an existing key, run 'countersign node protect' with its label in object="));
      }
    }
  }

  /**
   * Returns a node's proved key, if the token has it. Of several tokens or keys, the directory's is
   * meant.
   */
  public Optional<TokenKey> find(Path directory, String node) throws IOException {
    preferKeysOf(directory);
    try {
      return Optional.of(prove(node, /* generate= */ false));
    } catch (TokenException e) {
      if (e.problem() != TokenProblem.REPLACED) {
        throw e;
      }
      return Optional.empty();
    }
  }

  /** Finds or makes a node's key, and chooses it for a directory's new files. */
  public Protection enrol(Path directory, String node) throws IOException {
    preferKeysOf(directory);
    return adopt(directory, prove(node, /* generate= */ true));
  }

  /** Chooses a proved key for a directory's new files. Earlier keys stay listed. */
  public Protection adopt(Path directory, TokenKey key) throws IOException {
    Files.createDirectories(directory, FileAccess.privateDirectory(directory));
    DurableFiles.replace(new TokenLogin(directory, key).pinFile(), pin);
    return Protection.list(directory, List.of(key));
  }

  @Override
  public String toString() {
    return "TokenChoice[" + token + ", redacted]";
  }
}
