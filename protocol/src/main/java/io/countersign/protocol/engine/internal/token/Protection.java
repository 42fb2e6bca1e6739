package io.countersign.protocol.engine.internal.token;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.countersign.protocol.internal.io.DurableFiles;
import io.countersign.protocol.internal.io.FileAccess;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Reads and writes a node directory's {@code token.json}, which lists the PKCS#11 keys that encrypt
 * ("govern") the secret files in its direct subdirectories. Also stores the tokens' PINs.
 *
 * @param keys first the key for new files, then any from which a move is unfinished
 */
public record Protection(Path directory, List<TokenKey> keys) {
  public static final String FILE = "token.json";

  /** Matches the names of the files that this class keeps in a directory. */
  public static final String OWN_FILES = "token\\.json|token-[0-9a-f]{16}\\.pin";

  private static final int VERSION = 1;
  private static final int MAX_BYTES = 256 * 1024;

  /** The content of the file. */
  record Stored(int v, List<TokenKey> keys) {
    private static final ObjectMapper MAPPER =
        new ObjectMapper().enable(DeserializationFeature.FAIL_ON_NULL_CREATOR_PROPERTIES);

    Stored {
      keys = List.copyOf(keys);
    }
  }

  /** Returns the protection of a node's directory, if it has one. */
  public static Optional<Protection> of(Path directory) throws IOException {
    Path file = directory.resolve(FILE);
    if (Files.notExists(file)) {
      return Optional.empty();
    }
    if (FileAccess.writingByOthers(file).isPresent()
        || !Files.getOwner(file).equals(Files.getOwner(directory))) {
      throw new IOException(
          file
              + " names a library to load, so only the directory's owner may change it: give it that owner and mode 0600");
    }
    String damaged =
        file + " is damaged: delete it, and repeat 'countersign node protect' with the same token";
    try (InputStream in = Files.newInputStream(file)) {
      JsonNode json = Stored.MAPPER.readTree(in.readNBytes(MAX_BYTES));
      if (json.path("v").asInt() > VERSION) {
        throw new IOException(file + " is from a newer release: upgrade Countersign");
      }
      if (json.path("keys").isEmpty()) {
        throw new IOException(damaged);
      }
      return Optional.of(
          new Protection(directory, Stored.MAPPER.treeToValue(json, Stored.class).keys()));
    } catch (JsonProcessingException e) {
      throw new IOException(damaged, e);
    }
  }

  /** Returns the protection that governs a secret file. */
  public static Optional<Protection> governing(Path file) throws IOException {
    return of(file.toAbsolutePath().resolve("../..").normalize());
  }

  /** Lists these keys first in another directory, with their PINs. */
  public void copyTo(Path other) throws IOException {
    for (TokenKey key : keys) {
      DurableFiles.replace(
          new TokenLogin(other, key).pinFile(),
          Files.readAllBytes(new TokenLogin(directory, key).pinFile()));
    }
    var _ = list(other, keys);
  }

  static Protection list(Path directory, List<TokenKey> first) throws IOException {
    Map<String, TokenKey> all = new LinkedHashMap<>();
    first.forEach(key -> all.put(key.id(), key));
    of(directory).ifPresent(known -> known.keys.forEach(key -> all.putIfAbsent(key.id(), key)));
    save(directory, List.copyOf(all.values()));
    return new Protection(directory, List.copyOf(all.values()));
  }

  private static void save(Path directory, List<TokenKey> keys) throws IOException {
    DurableFiles.replace(
        directory.resolve(FILE),
        Stored.MAPPER
            .writerWithDefaultPrettyPrinter()
            .writeValueAsBytes(new Stored(VERSION, keys)));
  }

  /** Drops all other keys of a directory, and their PINs. No file may be under them any more. */
  public static void retain(Path directory, Optional<TokenKey> key) throws IOException {
    if (key.isPresent()) {
      save(directory, List.of(key.get()));
    } else {
      Files.deleteIfExists(directory.resolve(FILE));
    }
    Optional<Path> kept = key.map(one -> new TokenLogin(directory, one).pinFile());
    try (DirectoryStream<Path> pins =
        Files.newDirectoryStream(directory, "token-????????????????.pin{,.new}")) {
      for (Path pin : pins) {
        if (!kept.equals(Optional.of(pin))) {
          Files.delete(pin);
        }
      }
    }
    DurableFiles.syncDirectory(directory);
  }

  /** Returns the key for new files. */
  public TokenKey key() {
    return keys.get(0);
  }

  /** Returns the encrypted form of a file's content, without calling the token. */
  public byte[] encrypt(Path file, byte[] secret) throws IOException {
    return WrappingKeys.seal(key(), secret, !file.endsWith(ProtectedFiles.PASSPHRASE));
  }

  /**
   * Has each key decrypt a random value.
   *
   * @throws TokenException if a token does not
   */
  public void check() throws IOException {
    for (TokenKey key : keys) {
      new TokenLogin(directory, key).open(Envelope.probe(key));
    }
  }
}
