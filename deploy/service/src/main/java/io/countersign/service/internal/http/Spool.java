package io.countersign.service.internal.http;

import io.countersign.protocol.internal.io.FileAccess;
import io.countersign.service.internal.ServiceException;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.GeneralSecurityException;
import java.util.Set;
import java.util.UUID;
import javax.crypto.Cipher;
import javax.crypto.CipherInputStream;
import javax.crypto.KeyGenerator;
import javax.crypto.SecretKey;
import javax.crypto.spec.IvParameterSpec;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Holds a streamed result until all of the input has been checked and the call is in the audit log.
 * The file has no name, and is encrypted under a key that exists only in this object.
 */
final class Spool implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Spool.class);
  static final int BUFFER_BYTES = 64 * 1024;

  /** The space that is left for the audit log, which may be on the same disk. */
  private static final long RESERVE_BYTES = 256L * 1024 * 1024;

  private final Path folder;
  private final SecretKey key;
  private final FileChannel file;
  private final OutputStream output;

  Spool(Path folder) {
    this.folder = folder;
    try {
      key = KeyGenerator.getInstance("AES").generateKey();
      file =
          FileChannel.open(
              folder.resolve("spool-" + UUID.randomUUID()),
              Set.of(
                  StandardOpenOption.CREATE_NEW,
                  StandardOpenOption.READ,
                  StandardOpenOption.WRITE,
                  StandardOpenOption.DELETE_ON_CLOSE),
              FileAccess.privateFile(folder));
    } catch (IOException | GeneralSecurityException e) {
      throw full(e);
    }
    output = new BufferedOutputStream(new Sink(), BUFFER_BYTES);
  }

  private final class Sink extends OutputStream {
    private final Cipher cipher = cipher(Cipher.ENCRYPT_MODE);

    @Override
    public void write(int one) {
      write(new byte[] {(byte) one}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int from, int length) {
      try {
        if (folder.toFile().getUsableSpace() < RESERVE_BYTES) {
          throw new IOException("less than " + RESERVE_BYTES + " bytes are free");
        }
        if (length > 0) {
          Channels.newOutputStream(file).write(cipher.update(bytes, from, length));
        }
      } catch (IOException e) {
        throw full(e);
      }
    }
  }

  private ServiceException full(Exception cause) {
    LOG.warn("cannot hold a result in {}: {}", folder, cause.toString());
    return new ServiceException(
        507, "no-space", "the service has no disk space for the result: tell its operator");
  }

  private Cipher cipher(int mode) {
    try {
      Cipher cipher = Cipher.getInstance("AES/CTR/NoPadding");
      cipher.init(mode, key, new IvParameterSpec(new byte[cipher.getBlockSize()]));
      return cipher;
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("this Java runtime lacks AES-CTR", e);
    }
  }

  OutputStream output() {
    return output;
  }

  /** Ends the writing, and returns the number of bytes written. */
  long finish() {
    try {
      output.flush();
      return file.size();
    } catch (IOException e) {
      throw full(e);
    }
  }

  /** Returns what was written. */
  InputStream input() throws IOException {
    return new CipherInputStream(
        new BufferedInputStream(Channels.newInputStream(file.position(0)), BUFFER_BYTES),
        cipher(Cipher.DECRYPT_MODE));
  }

  @Override
  public void close() {
    try {
      file.close();
    } catch (IOException e) {
      LOG.warn("cannot close a file in {}: {}", folder, e.toString());
    }
  }
}
