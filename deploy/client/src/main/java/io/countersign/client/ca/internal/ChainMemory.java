package io.countersign.client.ca.internal;

import io.countersign.client.ClientException;
import io.countersign.client.internal.StagedFile;
import io.countersign.protocol.internal.chain.KeyChain;
import io.countersign.protocol.internal.text.Causes;
import io.countersign.protocol.thresholdrsa.Octets;
import java.io.IOException;
import java.nio.BufferUnderflowException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.PublicKey;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The last chain that a client accepted for each CA key. Without it, a coordinator could go back to
 * an earlier chain, or pass its own off as one from before chains were approved. Thread-safe.
 */
public final class ChainMemory {
  private final Optional<Path> folder;

  /** The chains that are in no file. */
  private final Map<String, KeyChain> unwritten = new ConcurrentHashMap<>();

  /**
   * @param requester the requester's directory; without one, the memory ends with the process
   */
  public ChainMemory(Optional<Path> requester) {
    this.folder = requester.map(directory -> directory.resolve("chains"));
  }

  /**
   * @throws ClientException if the key's file is unreadable or damaged
   */
  public Optional<KeyChain> last(PublicKey key) {
    KeyChain known = unwritten.get(nameOf(key));
    Optional<Path> file = file(key).filter(Files::exists);
    if (known != null || file.isEmpty()) {
      return Optional.ofNullable(known);
    }
    try {
      return Optional.of(KeyChain.decode(Octets.of(Files.readAllBytes(file.get()))));
    } catch (IOException
        | BufferUnderflowException
        | IndexOutOfBoundsException
        | ArithmeticException e) {
      throw new ClientException(
          "bad-signature",
          200,
          "cannot read the last chain of this CA from %s (%s): delete the file, and check the root that 'countersign ca chain' then prints"
              .formatted(file.get(), Causes.of(e)));
    }
  }

  public void keep(PublicKey key, KeyChain chain) {
    if (folder.isEmpty() || !write(folder.get(), nameOf(key), chain)) {
      unwritten.put(nameOf(key), chain);
    } else {
      unwritten.remove(nameOf(key));
    }
  }

  /** Returns false if it fails: a requester's directory may be read-only. */
  private static boolean write(Path folder, String name, KeyChain chain) {
    try (StagedFile staged = StagedFile.beside(Files.createDirectories(folder).resolve(name))) {
      Files.write(staged.path(), chain.encode().toByteArray());
      staged.replace();
      return true;
    } catch (IOException e) {
      return false;
    }
  }

  /** Returns the step that makes the client forget a key's chain. */
  public String howToForget(PublicKey key) {
    return file(key).map(file -> "delete " + file).orElse("restart the console");
  }

  private Optional<Path> file(PublicKey key) {
    return folder.map(all -> all.resolve(nameOf(key)));
  }

  private static String nameOf(PublicKey key) {
    return Octets.of(key.getEncoded()).sha256().hex();
  }
}
