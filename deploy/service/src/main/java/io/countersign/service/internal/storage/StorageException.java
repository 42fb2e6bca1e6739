package io.countersign.service.internal.storage;

import io.countersign.protocol.internal.text.Printable;
import org.jspecify.annotations.Nullable;

/** The store cannot be read or written. The message names the cause and the next step. */
public final class StorageException extends RuntimeException {
  private static final long serialVersionUID = 1;

  public StorageException(String message, @Nullable Throwable cause) {
    super(message, cause);
  }

  static void requireFits(String name, byte[] value) {
    if (value.length > Storage.MAX_VALUE) {
      throw new StorageException(
          "row %s would have %d bytes, and the limit is %d"
              .formatted(Printable.of(name), value.length, Storage.MAX_VALUE),
          null);
    }
  }
}
