package io.countersign.admin.internal.signing.openpgp;

import io.countersign.admin.AdminException;
import io.countersign.admin.AdminException.Reason;
import io.countersign.protocol.engine.AgreementKey;
import io.countersign.protocol.engine.P256KeyPair;
import io.countersign.protocol.engine.P256Keys;
import io.countersign.protocol.evidence.Seal;
import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.internal.io.DurableFiles;
import io.countersign.protocol.thresholdrsa.Octets;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Holds the private key of a request's {@link Seal}. With this key, any copy of the request's
 * evidence gives the signature. So it stays in memory, and is written to a file only if the command
 * ends, or gets a signal, while its pending file still exists.
 *
 * <p>Secrets: the key, until it is erased or closed. Thread-safe.
 */
final class SealKey implements AutoCloseable {
  private static final int MAX_BYTES = 4096;

  private final Path pending;
  private final Path file;
  private final Thread atExit = new Thread(this::keepAtExit, "keep-seal-key");
  private byte[] pem = new byte[0];
  private @Nullable AgreementKey key;

  private SealKey(Path pending) {
    this.pending = pending;
    this.file = pending.resolveSibling(pending.getFileName() + "-key");
  }

  /** Loads the key that an earlier command kept beside this pending file, if there is one. */
  static SealKey beside(Path pending) throws IOException {
    SealKey kept = new SealKey(pending);
    if (Files.exists(pending) && Files.exists(kept.file)) {
      try (InputStream in = Files.newInputStream(kept.file)) {
        kept.take(in.readNBytes(MAX_BYTES));
      } catch (IllegalArgumentException damaged) {
        throw new AdminException(
            Reason.LOCAL, kept.file + " is damaged: restore it, or delete it to ask again");
      }
    }
    Runtime.getRuntime().addShutdownHook(kept.atExit);
    return kept;
  }

  private synchronized void take(byte[] encoded) {
    key = AgreementKey.fromPem(encoded);
    pem = encoded;
  }

  Path file() {
    return file;
  }

  /** Replaces the key by a new one, and returns its public half. */
  synchronized Octets draw() throws IOException {
    erase();
    try (P256KeyPair pair = P256Keys.generate()) {
      take(pair.pkcs8Pem());
      return Octets.of(pair.spki());
    }
  }

  /** Returns true if the request is sealed to this key. */
  synchronized boolean opens(SigningRequest request) {
    Seal seal = request.seal();
    return key != null && seal != null && seal.recipient().equals(Octets.of(key.spki()));
  }

  /** Returns the key, which must have been drawn or loaded. */
  synchronized AgreementKey get() {
    return Objects.requireNonNull(key);
  }

  /** Erases the key from memory and from the disk. */
  synchronized void erase() throws IOException {
    wipe();
    var _ = DurableFiles.erase(file);
  }

  private synchronized void wipe() {
    Arrays.fill(pem, (byte) 0);
    if (key != null) {
      key.close();
      key = null;
    }
  }

  /** Writes the key to its file if the request can still be resumed, and otherwise erases it. */
  private synchronized void keepIfPending() throws IOException {
    if (!Files.exists(pending)) {
      erase();
    } else if (key != null && !Files.exists(file, LinkOption.NOFOLLOW_LINKS)) {
      DurableFiles.create(file, pem);
      DurableFiles.syncParent(file);
    }
  }

  private void keepAtExit() {
    try {
      keepIfPending();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public synchronized void close() throws IOException {
    try {
      keepIfPending();
    } finally {
      wipe();
      try {
        Runtime.getRuntime().removeShutdownHook(atExit);
      } catch (IllegalStateException shuttingDown) {
        // The hook has run, or will find no key.
      }
    }
  }
}
