package io.countersign.protocol.engine.internal;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Set;

/** Tells vaults apart by their files' headers, which needs no passphrase and no key derivation. */
public final class Vaults {
  /** A share file's magic and version, and its vault's scrypt cost, salt and check value. */
  private static final int COMMON_BYTES = 4 + 1 + 4 + 16 + 16;

  private Vaults() {}

  /**
   * Returns a value for each vault that has share files with this prefix in a directory. A
   * passphrase that opens one file of a vault opens them all.
   */
  public static Set<ByteBuffer> of(Path folder, String prefix) throws IOException {
    Set<ByteBuffer> headers = new HashSet<>();
    try (DirectoryStream<Path> files = Files.newDirectoryStream(folder, prefix + "*.share")) {
      for (Path file : files) {
        try (InputStream in = Files.newInputStream(file)) {
          headers.add(ByteBuffer.wrap(in.readNBytes(COMMON_BYTES)));
        }
      }
    }
    return headers;
  }
}
