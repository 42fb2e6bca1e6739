package io.countersign.client.internal.openpgp;

import io.countersign.protocol.internal.io.DurableFiles;
import io.countersign.protocol.thresholdrsa.Octets;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.PublicKey;
import java.util.Optional;

/**
 * Reads and writes a requester's copies of one key's OpenPGP certificate. A read-only directory
 * keeps nothing new.
 *
 * @param directory the requester's; a CI job has none
 */
public record KeptCopies(Optional<Path> directory, PublicKey key) {
  /** The two files. They are apart because the first may hold a coordinator's unchecked answer. */
  public enum Kind {
    /**
     * The self-signed packets. Early releases wrote anything there, so it is rebuilt before use.
     */
    SELF_SIGNED(".pgp"),
    /** The whole certificate, if that is more. It comes only from trusted sources. */
    WHOLE("-whole.pgp");

    private final String suffix;

    Kind(String suffix) {
      this.suffix = suffix;
    }
  }

  public Optional<Octets> read(Kind kind) throws IOException {
    try {
      return directory.isEmpty()
          ? Optional.empty()
          : Optional.of(Octets.of(Files.readAllBytes(file(kind))));
    } catch (NoSuchFileException none) {
      return Optional.empty();
    }
  }

  /**
   * Replaces a file atomically, if it differs. The temporary file has a unique name, because
   * several commands may write at once.
   */
  void write(Kind kind, Octets certificate) throws IOException {
    if (isWritable() && !read(kind).equals(Optional.of(certificate))) {
      Path temporary = Files.createTempFile(directory.orElseThrow(), "openpgp-", ".new");
      Files.write(temporary, certificate.toByteArray(), StandardOpenOption.SYNC);
      DurableFiles.move(temporary, file(kind));
    }
  }

  void delete(Kind kind) throws IOException {
    if (isWritable()) {
      Files.deleteIfExists(file(kind));
    }
  }

  private boolean isWritable() {
    return directory.filter(Files::isWritable).isPresent();
  }

  private Path file(Kind kind) {
    String hash = Octets.of(key.getEncoded()).sha256().hex();
    return directory.orElseThrow().resolve("openpgp-" + hash + kind.suffix);
  }
}
