package io.countersign.deploy.config.internal;

import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Jws;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.thresholdrsa.Octets;
import java.io.IOException;
import java.lang.ref.SoftReference;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Loads a party's configuration records, and remembers the chain that this process has verified
 * last. A command or supervisor opens every node of its machine, and each node has a copy of the
 * same chain. A copy counts as verified only if each of its texts is the same, signature included.
 * Thread-safe.
 */
public final class VerifiedRecords {
  /**
   * @param ring at the last of these records; never handed out, since a ring can advance
   * @param digests SHA-256 of each record's text, from record 0 on
   */
  private record Chain(Ring ring, List<Octets> digests) {}

  private static volatile SoftReference<Chain> last = new SoftReference<>(null);

  private VerifiedRecords() {}

  /**
   * Returns the ring at its last stored record.
   *
   * @param first the file of record 0
   * @param pin SHA-256 of that record's payload
   * @throws EvidenceException as {@link Ring#pinned} and {@link RecordFiles#apply} do
   */
  public static Ring load(Path first, Octets pin) throws IOException {
    RecordFiles files = new RecordFiles(first);
    Chain known = last.get();
    if (known == null || !known.ring().genesis().equals(pin) || !beginsWith(files, known)) {
      String text = TextFile.line(first, Jws.MAX_CHARS);
      known = new Chain(Ring.pinned(text, pin), List.of(digest(text)));
    }
    Ring ring = known.ring().snapshot();
    List<Octets> digests = new ArrayList<>(known.digests());
    files.apply(ring, next -> digests.add(digest(next.text())));
    // Each party accepts an interim coordinator for itself.
    if (ring.interimCoordinator().isEmpty()) {
      last = new SoftReference<>(new Chain(ring.snapshot(), List.copyOf(digests)));
    }
    return ring;
  }

  private static boolean beginsWith(RecordFiles files, Chain chain) throws IOException {
    // From the end, since a copy that differs is usually one that lags.
    for (int sequence = chain.digests().size() - 1; sequence >= 0; sequence--) {
      Optional<Octets> stored = files.text(sequence).map(VerifiedRecords::digest);
      if (!stored.equals(Optional.of(chain.digests().get(sequence)))) {
        return false;
      }
    }
    return true;
  }

  private static Octets digest(String text) {
    return Octets.of(text.getBytes(StandardCharsets.UTF_8)).sha256();
  }
}
