package io.countersign.service.internal.ops;

import io.countersign.service.internal.policy.DataType;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import org.jspecify.annotations.Nullable;

/**
 * Clear data whose type is checked: at once if it fits in memory, and otherwise while it is copied.
 */
final class Plaintext {
  /** The size up to which a stream is treated as one piece. */
  static final int IN_MEMORY = DataType.MAX_CHECKED_SIZE;

  private static final int BUFFER = 48 * 1024;

  private final DataType type;
  private final byte[] start;
  private final @Nullable InputStream rest;

  private Plaintext(DataType type, byte[] start, @Nullable InputStream rest) {
    this.type = type;
    this.start = start;
    this.rest = rest;
  }

  static Plaintext of(DataType type, byte[] data) {
    type.check(data);
    return new Plaintext(type, data, null);
  }

  static Plaintext read(DataType type, InputStream in) throws IOException {
    byte[] start = in.readNBytes(IN_MEMORY + 1);
    return start.length <= IN_MEMORY || start.length > type.maxSize()
        ? of(type, start)
        : new Plaintext(type, start, in);
  }

  boolean isWhole() {
    return rest == null;
  }

  /** Returns the data, which must be {@linkplain #isWhole whole}. */
  byte[] bytes() {
    if (!isWhole()) {
      throw new IllegalStateException("the data is a stream");
    }
    return start;
  }

  /** Writes the data and returns its size. Only whole data can be written twice. */
  long copyTo(OutputStream out) throws IOException {
    out.write(start);
    long size = start.length;
    if (rest != null) {
      byte[] buffer = new byte[BUFFER];
      for (int read = rest.read(buffer); read >= 0; read = rest.read(buffer)) {
        size += read;
        if (size > type.maxSize()) {
          break;
        }
        out.write(buffer, 0, read);
      }
      type.checkSize(size);
    }
    return size;
  }
}
