package io.countersign.deploy.config;

import io.countersign.deploy.tls.Secrets;
import io.countersign.deploy.tls.TlsException;
import io.countersign.protocol.engine.Passphrase;
import io.countersign.protocol.internal.node.TokenSecret;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.regex.Pattern;

/**
 * The place of the passphrase of a device's shares: a file, a systemd credential, or a PKCS#11
 * token whose PIN is in one of those. A failure to read it is a {@link TlsException}, as for a
 * file.
 *
 * @param file holds the passphrase or the token's PIN; the empty path for a credential
 * @param credential name of the systemd credential that holds it instead, or empty
 * @param token {@code pkcs11:} URI of the object that holds the passphrase, or empty
 */
public record PassphraseSource(Path file, String credential, String token) {
  /** The settings of {@code device} that describe a source. */
  public static final List<String> SETTINGS =
      List.of(
          "passphrase-file",
          "passphrase-credential",
          "passphrase-token",
          "pin-file",
          "pin-credential");

  private static final String DIRECTORY = "CREDENTIALS_DIRECTORY";
  private static final Pattern CREDENTIAL = Pattern.compile("[A-Za-z0-9_][A-Za-z0-9._@-]{0,254}");

  /** Returns true if a credential can have this name. */
  public static boolean isCredentialName(String name) {
    return CREDENTIAL.matcher(name).matches();
  }

  /** Returns the file of the passphrase itself, unless a credential or token holds it. */
  public Optional<Path> plainFile() {
    return credential.isEmpty() && token.isEmpty() ? Optional.of(file) : Optional.empty();
  }

  /** Returns false for a credential in a process to which systemd has passed none. */
  public boolean isReachable() {
    return credential.isEmpty() || !System.getenv().getOrDefault(DIRECTORY, "").isEmpty();
  }

  /** Reads the passphrase without copying it to the heap. The caller closes it. */
  public Passphrase open() {
    return token.isEmpty() ? Secrets.passphrase(secretFile()) : onToken(TokenSecret::read);
  }

  /** Returns the passphrase on the heap, for a backup or a move. The caller wipes it. */
  public byte[] bytes() {
    try (Passphrase passphrase = open()) {
      return passphrase.copy();
    }
  }

  /** Stores a passphrase on the token, unless the object exists. */
  public void storeOnToken(byte[] passphrase) {
    boolean _ =
        onToken((object, pin) -> {
          object.create(pin, passphrase);
          return true;
        });
  }

  /** Deletes the passphrase from its token, if it is on one. */
  public void destroyOnToken() {
    if (!token.isEmpty()) {
      boolean _ =
          onToken((object, pin) -> {
            object.destroy(pin);
            return true;
          });
    }
  }

  private <T> T onToken(BiFunction<TokenSecret, byte[], T> action) {
    byte[] pin = Secrets.octets(secretFile());
    try {
      return action.apply(
          new TokenSecret(
              token,
              (message, cause) ->
                  new TlsException("the token with the shares' passphrase: " + message)),
          pin);
    } finally {
      Arrays.fill(pin, (byte) 0);
    }
  }

  private Path secretFile() {
    if (!isReachable()) {
      throw new TlsException(
          "the shares need the systemd credential %s, and $%s is not set: run this with"
                  .formatted(credential, DIRECTORY)
              + " LoadCredential=, see docs/setup/installing.md");
    }
    return credential.isEmpty() ? file : Path.of(System.getenv(DIRECTORY), credential);
  }
}
