package io.countersign.protocol.engine;

import io.countersign.protocol.engine.internal.token.ProtectedFiles;
import io.countersign.protocol.internal.io.FileTooLongException;
import io.countersign.protocol.internal.text.MarkedText;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;

/**
 * Reads files that hold a secret: keys, passphrases, PINs and passwords. A file may be a pipe. The
 * returned array is the only copy in this process, whereas the JDK's readers leave one in a cached
 * buffer outside the heap (I1). {@link #read} and {@link #firstLine} also open a file that a token
 * protects.
 */
public final class SecretFile {
  /** Longest file of a passphrase, PIN or password, in bytes. */
  static final int MAX_LINE_BYTES = 4096;

  private static final int MAX_BYTES = 1 << 16;

  private SecretFile() {}

  private interface Reading {
    /** Leaves the result at the start of the buffer and returns its length. */
    int into(ByteBuffer work) throws IOException;
  }

  /**
   * The whole file, which the caller wipes.
   *
   * @throws IOException if it cannot be read or has more than 65536 bytes
   */
  public static byte[] read(Path file) throws IOException {
    return copied(MAX_BYTES + 1, work -> decrypted(file, work, MAX_BYTES));
  }

  /** As {@link #read}, but text with a byte-order mark comes as UTF-8 without the mark. */
  public static byte[] readText(Path file) throws IOException {
    return copied(workspace(MAX_BYTES), work -> toUtf8(file, work, fill(file, work, MAX_BYTES)));
  }

  /**
   * The first line as {@link #readText} gives it, without its end; it may be empty. The caller
   * wipes it.
   *
   * @throws IOException if the file cannot be read or has more than 4096 bytes
   */
  public static byte[] firstLine(Path file) throws IOException {
    return copied(workspace(MAX_LINE_BYTES), work -> firstLine(file, work));
  }

  /**
   * Reads the first line into the start of a direct buffer of {@link #workspace} bytes and returns
   * its length.
   */
  static int firstLine(Path file, ByteBuffer work) throws IOException {
    int size = toUtf8(file, work, decrypted(file, work, MAX_LINE_BYTES));
    int length = 0;
    while (length < size && work.get(length) != '\n' && work.get(length) != '\r') {
      length++;
    }
    return length;
  }

  /** Room for a file of that size, and to convert it. */
  static int workspace(int maxBytes) {
    return 4 * maxBytes;
  }

  private static byte[] copied(int capacity, Reading reading) throws IOException {
    ByteBuffer work = ByteBuffer.allocateDirect(capacity);
    try {
      byte[] bytes = new byte[reading.into(work)];
      work.get(0, bytes);
      return bytes;
    } finally {
      for (int i = 0; i < capacity; i++) {
        work.put(i, (byte) 0);
      }
    }
  }

  private static int decrypted(Path file, ByteBuffer work, int maxBytes) throws IOException {
    int size = fill(file, work, maxBytes);
    if (!ProtectedFiles.isEncrypted(work.slice(0, size))) {
      return size;
    }
    byte[] stored = new byte[size];
    work.get(0, stored);
    byte[] secret = ProtectedFiles.open(file, stored);
    work.put(0, secret);
    Arrays.fill(secret, (byte) 0);
    return secret.length;
  }

  private static int fill(Path file, ByteBuffer work, int maxBytes) throws IOException {
    if (Files.isDirectory(file)) {
      throw new IOException(file + " is a folder: name a file");
    }
    ByteBuffer to = work.slice(0, maxBytes + 1);
    try (FileChannel channel = FileChannel.open(file, StandardOpenOption.READ)) {
      while (channel.read(to) >= 0) {
        if (!to.hasRemaining()) {
          throw new FileTooLongException(file, maxBytes);
        }
      }
    }
    return to.position();
  }

  private static int toUtf8(Path file, ByteBuffer work, int size) throws IOException {
    ByteBuffer utf8 =
        MarkedText.secretToUtf8(
            file.toString(), work.slice(0, size), work.slice(size, work.capacity() - size));
    for (int i = 0; i < utf8.limit(); i++) {
      work.put(i, utf8.get(i));
    }
    return utf8.limit();
  }
}
