package io.countersign.deploy.keyfile;

import io.countersign.protocol.engine.SecretFile;
import io.countersign.protocol.thresholdrsa.CheckFailed;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * The passphrase of an encrypted key. Its file is read in two ways: as the visible first line, and
 * as openssl reads it, including any byte-order mark and carriage return.
 */
final class KeyPassphrase {
  private KeyPassphrase() {}

  /**
   * Returns the key that either reading of the file opens. Without a file, tries the empty
   * passphrase.
   *
   * @param opener returns the key for the right passphrase, else empty
   * @throws CheckFailed {@code import:passphrase-missing}, {@code import:passphrase}
   */
  static <T> T open(Optional<Path> file, Function<byte[], Optional<T>> opener) throws IOException {
    if (file.isEmpty()) {
      return opener
          .apply(new byte[0])
          .orElseThrow(() ->
              new CheckFailed(
                  "import:passphrase-missing",
                  "it is encrypted: name the file whose first line is its passphrase with"
                      + " --import-passphrase-file"));
    }
    List<byte[]> readings = List.of(SecretFile.firstLine(file.get()), upToLineFeed(file.get()));
    try {
      // A try can take seconds.
      int distinct = Arrays.equals(readings.get(0), readings.get(1)) ? 1 : 2;
      for (byte[] reading : readings.subList(0, distinct)) {
        Optional<T> key = opener.apply(reading);
        if (key.isPresent()) {
          return key.get();
        }
      }
      throw new CheckFailed(
          "import:passphrase", "the first line of the passphrase file does not open it");
    } finally {
      readings.forEach(reading -> Arrays.fill(reading, (byte) 0));
    }
  }

  /** Decodes the passphrase as UTF-8 or, failing that, Latin-1. The caller wipes the result. */
  static char[] characters(byte[] passphrase) {
    CharBuffer chars = CharBuffer.allocate(passphrase.length);
    ByteBuffer bytes = ByteBuffer.wrap(passphrase);
    if (StandardCharsets.UTF_8.newDecoder().decode(bytes, chars, true).isError()) {
      StandardCharsets.ISO_8859_1.newDecoder().decode(bytes.rewind(), chars.clear(), true);
    }
    char[] exact = Arrays.copyOf(chars.array(), chars.position());
    Arrays.fill(chars.array(), '\0');
    return exact;
  }

  private static byte[] upToLineFeed(Path file) throws IOException {
    byte[] bytes = SecretFile.read(file);
    int length = 0;
    while (length < bytes.length && bytes[length] != '\n') {
      length++;
    }
    byte[] line = Arrays.copyOf(bytes, length);
    Arrays.fill(bytes, (byte) 0);
    return line;
  }
}
