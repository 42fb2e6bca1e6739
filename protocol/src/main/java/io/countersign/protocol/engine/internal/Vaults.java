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

  /** Returns true if a passphrase that opens one share file of a directory opens them all. */
  public static boolean hasOnlyOne(Path folder) throws IOException {
    Set<ByteBuffer> headers = new HashSet<>();
    try (DirectoryStream<Path> files = Files.newDirectoryStream(folder, "*.share")) {
      for (Path file : files) {
        try (InputStream in = Files.newInputStream(file)) {
          headers.add(ByteBuffer.wrap(in.readNBytes(COMMON_BYTES)));
        }
      }
    }
    return headers.size() == 1;
  }
}
