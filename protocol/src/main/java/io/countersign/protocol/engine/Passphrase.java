package io.countersign.protocol.engine;

import io.countersign.protocol.engine.internal.token.ProtectedFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;

/**
 * The passphrase of a share vault, held only while the vault key is derived, or while a device with
 * a token is armed. It is read from its file straight into off-heap memory, secure memory if
 * libcrypto is available, because the garbage collector may copy a heap array before it is wiped
 * (I1).
 *
 * <p>Erased on close. Not thread-safe.
 */
public final class Passphrase implements AutoCloseable {
  private final @Nullable SecureBuffer secure;
  private final ByteBuffer bytes;
  private int length;

  private Passphrase(int capacity) {
    secure = Libcrypto.usable() ? new SecureBuffer(Math.max(1, capacity)) : null;
    bytes = secure == null ? ByteBuffer.allocateDirect(capacity) : secure.view();
    length = capacity;
  }

  /**
   * Reads the first line of a file, without its line ending.
   *
   * @throws IOException if the file cannot be read, is empty or is longer than 4096 bytes
   */
  public static Passphrase read(Path file) throws IOException {
    Passphrase passphrase = new Passphrase(SecretFile.workspace(SecretFile.MAX_LINE_BYTES));
    boolean read = false;
    try {
      passphrase.length = SecretFile.firstLine(file, passphrase.bytes);
      if (passphrase.length == 0) {
        throw new IOException("it is empty: write the passphrase as its first line");
      }
      read = true;
      return passphrase;
    } finally {
      if (!read) {
        passphrase.close();
      }
    }
  }

  /** Copies a passphrase that is already on the heap; the caller wipes the array. */
  public static Passphrase of(byte[] passphrase) {
    Passphrase copy = new Passphrase(passphrase.length);
    copy.bytes.put(0, passphrase);
    return copy;
  }

  /**
   * Lets a source write the passphrase to the start of a direct buffer.
   *
   * @param source returns the length
   */
  public static Passphrase filled(ToIntFunction<ByteBuffer> source) {
    Passphrase passphrase = new Passphrase(SecretFile.MAX_LINE_BYTES);
    try {
      passphrase.length = source.applyAsInt(passphrase.bytes);
      return passphrase;
    } catch (RuntimeException e) {
      passphrase.close();
      throw e;
    }
  }

  /** Returns true if it has no bytes. */
  public boolean isEmpty() {
    return length == 0;
  }

  /** Returns the present passphrase and then each former one, as copies that the caller closes. */
  List<Passphrase> parts() {
    ByteBuffer mark = StandardCharsets.US_ASCII.encode(ProtectedFiles.FORMER);
    List<Passphrase> parts = new ArrayList<>();
    int start = 0;
    for (int at = 1; at + mark.limit() < length; at++) {
      if (at > start && bytes.slice(at, mark.limit()).equals(mark)) {
        parts.add(part(start, at));
        start = at + mark.limit();
      }
    }
    parts.add(part(start, length));
    return parts;
  }

  private Passphrase part(int start, int end) {
    Passphrase part = new Passphrase(end - start);
    part.bytes.put(0, bytes, start, end - start);
    return part;
  }

  int length() {
    return length;
  }

  /** Returns the passphrase's address in secure memory. Requires libcrypto. */
  long address() {
    if (secure == null) {
      throw new IllegalStateException("without libcrypto a passphrase is not in its memory");
    }
    return secure.address();
  }

  /** Returns a copy outside the heap; the caller closes it. */
  public Passphrase duplicate() {
    return part(0, length);
  }

  /** Returns a copy on the heap; the caller wipes it. */
  public byte[] copy() {
    byte[] copy = new byte[length];
    bytes.get(0, copy);
    return copy;
  }

  @Override
  public void close() {
    if (secure != null) {
      secure.close();
    } else {
      for (int i = 0; i < bytes.capacity(); i++) {
        bytes.put(i, (byte) 0);
      }
    }
    length = 0;
  }

  @Override
  public String toString() {
    return "Passphrase[redacted]";
  }
}
