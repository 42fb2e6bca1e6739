package io.countersign.protocol.engine.internal.token;

import io.countersign.protocol.internal.io.DurableFiles;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Reads and writes a node's secret files, whether or not a PKCS#11 token protects them. Each file
 * names the key that opens it, so a node can start halfway through a move to another token. Writing
 * needs only the public key, and never calls the token. Callers wipe the secrets.
 */
public final class ProtectedFiles {
  /** The name of the one file that needs the token at every reading. */
  public static final String PASSPHRASE = "shares.passphrase";

  /** Precedes each former passphrase in that file, while shares may still be under it. */
  public static final String FORMER = " countersign-former:";

  /**
   * A TLS key store is left out: its random passphrase is protected, and its renewal needs no
   * token.
   */
  private static final Pattern SECRET =
      Pattern.compile(
          "keys/((identity|agreement)\\.pem|[^/]+\\.(passphrase|pin|card)|(?!tls[-.])[^/]+\\.p12)|shares/[^/]+\\.continuity");

  private ProtectedFiles() {}

  /** Returns true for the usual name of a secret, relative to the node's directory. */
  public static boolean isSecret(String name) {
    return SECRET.matcher(name).matches();
  }

  /** As {@link DurableFiles#create}, encrypted if a token governs the file. */
  public static void create(Path file, byte[] secret) throws IOException {
    DurableFiles.create(file, stored(file, secret));
  }

  /** As {@link DurableFiles#replace}, encrypted if a token governs the file. */
  public static void replace(Path file, byte[] secret) throws IOException {
    DurableFiles.replace(file, stored(file, secret));
  }

  /** Encrypts a file that other code has written, if a token governs it. */
  public static void encryptInPlace(Path file) throws IOException {
    if (Protection.governing(file).isPresent() && !isEncrypted(file)) {
      byte[] secret = Files.readAllBytes(file);
      try {
        replace(file, secret);
      } finally {
        Arrays.fill(secret, (byte) 0);
      }
    }
  }

  private static byte[] stored(Path file, byte[] secret) throws IOException {
    Optional<Protection> protection = Protection.governing(file);
    return protection.isPresent() ? protection.get().encrypt(file, secret) : secret;
  }

  /** Returns true if a file's content, up to the buffer's limit, needs a token. */
  public static boolean isEncrypted(ByteBuffer content) {
    return Envelope.begins(content);
  }

  /** Returns true if a regular file needs a token. */
  public static boolean isEncrypted(Path file) throws IOException {
    if (!Files.isRegularFile(file)) {
      return false;
    }
    try (InputStream in = Files.newInputStream(file)) {
      return isEncrypted(ByteBuffer.wrap(in.readNBytes(Envelope.MAGIC_BYTES)));
    } catch (NoSuchFileException deletedMeanwhile) {
      return false;
    }
  }

  /** Returns the {@link TokenKey#id} that a file is under, or empty for a plain file. */
  public static Optional<String> keyId(Path file) throws IOException {
    return isEncrypted(file)
        ? Optional.of(new Envelope(Files.readAllBytes(file)).keyId())
        : Optional.empty();
  }

  /**
   * Returns the secret in a file's content, which is the same array for a plain file.
   *
   * @throws TokenException if the token does not open it
   */
  public static byte[] open(Path file, byte[] content) throws IOException {
    if (!isEncrypted(ByteBuffer.wrap(content))) {
      return content;
    }
    Envelope envelope = new Envelope(content);
    Optional<Protection> protection = Protection.governing(file);
    for (TokenKey key : protection.map(Protection::keys).orElse(List.of())) {
      if (key.id().equals(envelope.keyId())) {
        return WrappingKeys.open(
            envelope, new TokenLogin(protection.orElseThrow().directory(), key));
      }
    }
    throw new IOException(
        "it opens only with a token that the node's token.json does not name: repeat 'countersign node protect' with that token");
  }

  /** Makes the next reading of every file call its token, as in a new process. */
  public static void forget() {
    WrappingKeys.forget();
  }
}
