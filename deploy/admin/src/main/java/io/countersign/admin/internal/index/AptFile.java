package io.countersign.admin.internal.index;

import static io.countersign.admin.internal.index.IndexPaths.shown;

import java.io.IOException;
import java.io.InputStream;
import java.security.MessageDigest;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/**
 * The name, size and hashes of a file, from the lists of checksums of a {@code Release}, a {@code
 * Sources} or a {@code .dsc}.
 *
 * @param hashes in lower-case hex
 */
record AptFile(String name, long size, Map<AptHash, String> hashes) {
  /**
   * Reads a stanza's lists, each line of which has a hash, a size and a name.
   *
   * @param field names the list of each hash function
   */
  static Map<String, AptFile> in(String path, Stanza stanza, Function<AptHash, String> field) {
    Map<String, AptFile> files = new LinkedHashMap<>();
    for (AptHash hash : AptHash.ALL) {
      for (String line : stanza.value(field.apply(hash)).lines().toList()) {
        List<String> words = Stanza.words(line);
        if (words.size() != 3) {
          throw StanzaReader.malformed(path, "this is no hash, size and name: " + shown(line));
        }
        long size = size(path, words.get(1));
        String hex = hash.hex(path, words.get(0));
        AptFile file =
            files.computeIfAbsent(
                words.get(2), name -> new AptFile(name, size, new EnumMap<>(AptHash.class)));
        if (file.size != size || !file.hashes.computeIfAbsent(hash, _ -> hex).equals(hex)) {
          throw StanzaReader.malformed(path, "it has two sizes or hashes for " + shown(file.name));
        }
      }
    }
    return files;
  }

  static long size(String path, String digits) {
    boolean number = !digits.isEmpty() && digits.length() <= 18;
    for (int i = 0; number && i < digits.length(); i++) {
      number = digits.charAt(i) >= '0' && digits.charAt(i) <= '9';
    }
    if (!number) {
      throw StanzaReader.malformed(path, "a size is missing or is no number: " + shown(digits));
    }
    return Long.parseLong(digits);
  }

  /** Returns the hashes by Java's names of their functions. */
  Map<String, String> digests() {
    Map<String, String> digests = new HashMap<>();
    hashes.forEach((hash, hex) -> digests.put(hash.javaName, hex));
    return Map.copyOf(digests);
  }

  /** Returns true if the sizes are equal, and so are the hashes that both have. */
  boolean agrees(AptFile other) {
    return size == other.size
        && hashes.entrySet().stream()
            .allMatch(one ->
                other.hashes.getOrDefault(one.getKey(), one.getValue()).equals(one.getValue()));
  }

  /**
   * Returns a stream that throws an {@link IndexException} instead of ending, unless it had this
   * file's size and hashes.
   *
   * @param mismatch that exception's message
   */
  InputStream checking(InputStream in, String mismatch) {
    Map<AptHash, MessageDigest> running = new EnumMap<>(AptHash.class);
    hashes.keySet().forEach(hash -> running.put(hash, Hashes.start(hash.javaName)));
    return new InputStream() {
      private long count;
      private boolean differs;

      @Override
      public int read() throws IOException {
        byte[] one = new byte[1];
        return read(one, 0, 1) < 0 ? -1 : Byte.toUnsignedInt(one[0]);
      }

      @Override
      public int read(byte[] into, int offset, int length) throws IOException {
        int read = in.read(into, offset, length);
        if (read >= 0) {
          count += read;
          running.values().forEach(digest -> digest.update(into, offset, read));
        } else {
          running.forEach((hash, digest) ->
              differs |= !HexFormat.of().formatHex(digest.digest()).equals(hashes.get(hash)));
          running.clear();
        }
        if (differs || count > size || (read < 0 && count < size)) {
          throw new IndexException(mismatch);
        }
        return read;
      }

      @Override
      public void close() throws IOException {
        in.close();
      }
    };
  }
}
