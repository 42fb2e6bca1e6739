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
 * The copies of one key's OpenPGP certificate that a requester (a client that asks for signatures)
 * keeps on its own disk. The coordinator serves the certificate, but is not trusted and may lose it
 * or leave out a part. So {@link KeyCertificates} reads these copies whenever it fetches the
 * certificate, to fill in what is missing, and then writes the result back. An offline audit reads
 * them to find a key by its fingerprint. Writes are skipped if the directory is read-only.
 *
 * @param directory the requester's; a CI job has none
 */
public record KeptCopies(Optional<Path> directory, PublicKey key) {
  /**
   * Names the two files that are kept for a key. They are separate because the first may hold a
   * coordinator's unchecked answer.
   */
  public enum Kind {
    /**
     * Holds the self-signed packets. Readers filter it again, because early releases stored
     * unchecked packets in it.
     */
    SELF_SIGNED(".pgp"),
    /**
     * Holds the whole certificate, if it has more than the self-signed packets. It is written only
     * from trusted sources.
     */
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
      try {
        Files.write(temporary, certificate.toByteArray(), StandardOpenOption.SYNC);
        DurableFiles.move(temporary, file(kind));
      } finally {
        Files.deleteIfExists(temporary);
      }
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
