package io.countersign.deploy.config.internal;

import io.countersign.protocol.thresholdrsa.Octets;
import java.io.IOException;
import java.io.InputStream;
import java.lang.ref.SoftReference;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Checks whether a party's record files equal a chain that is already verified. The first copy is
 * hashed, and later ones are compared with its bytes, which is faster. Thread-safe.
 */
final class ChainCopies {
  /**
   * The digest and texts of the last matching copy. Each text has its own soft reference, because a
   * whole chain may not fit into the heap.
   */
  private record Hashed(Octets digest, List<SoftReference<byte[]>> lines) {}

  private volatile @Nullable Hashed last;

  /** Gives the result of {@link VerifiedChain#isStoredIn(RecordFiles)}. */
  boolean isCopy(RecordFiles files, VerifiedChain chain) throws IOException {
    Hashed known = last;
    if (known != null && known.digest().equals(chain.texts()) && hasSameBytes(files, known)) {
      return true;
    }
    List<SoftReference<byte[]>> lines = new ArrayList<>();
    boolean same =
        chain.isStoredIn(
            files, text -> lines.add(new SoftReference<>(text.getBytes(StandardCharsets.UTF_8))));
    if (same) {
      last = new Hashed(chain.texts(), lines);
    }
    return same;
  }

  private static boolean hasSameBytes(RecordFiles files, Hashed known) {
    // From the end, where a copy that lags differs.
    for (int sequence = known.lines().size() - 1; sequence >= 0; sequence--) {
      byte[] line = known.lines().get(sequence).get();
      if (line == null || !holds(files.file(sequence), line)) {
        return false;
      }
    }
    return true;
  }

  /**
   * Returns true if the file has exactly this line. Record 0 is stored without a line end, and the
   * others with one.
   */
  private static boolean holds(Path file, byte[] line) {
    try (InputStream in = Files.newInputStream(file)) {
      byte[] found = new byte[line.length + 2];
      int more = in.readNBytes(found, 0, found.length) - line.length;
      return (more == 0 || (more == 1 && found[line.length] == '\n'))
          && Arrays.equals(line, 0, line.length, found, 0, line.length);
    } catch (IOException unreadable) {
      return false;
    }
  }
}
