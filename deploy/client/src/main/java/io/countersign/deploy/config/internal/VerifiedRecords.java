package io.countersign.deploy.config.internal;

import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.thresholdrsa.Octets;
import java.io.IOException;
import java.lang.ref.SoftReference;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * Loads a party's configuration records, and remembers the chains that it has verified. A command
 * or supervisor opens every node of its machine, and each node has a copy of the same chain. A copy
 * counts as verified only if each of its texts is the same, signature included. Thread-safe.
 */
public final class VerifiedRecords {
  /** Knows only what this process has verified from record 0. */
  public static final VerifiedRecords OWN = new VerifiedRecords(Optional.empty());

  private volatile SoftReference<VerifiedChain> longest;

  /** Kept apart, so that a copy that lags does not displace the longest. */
  private volatile SoftReference<VerifiedChain> shorter = new SoftReference<>(null);

  private final ChainCopies copies = new ChainCopies();

  /** Starts from a chain that the caller trusts. */
  public VerifiedRecords(Optional<VerifiedChain> trusted) {
    longest = new SoftReference<>(trusted.orElse(null));
  }

  /** As {@link #read}, by {@link #OWN}. */
  public static Ring load(Path first, Octets pin) throws IOException {
    return OWN.read(first, pin);
  }

  /**
   * Returns the ring at its last stored record.
   *
   * @param first the file of record 0
   * @param pin SHA-256 of that record's payload
   * @throws EvidenceException as {@link Ring#pinned} and {@link RecordFiles#apply} do
   */
  public Ring read(Path first, Octets pin) throws IOException {
    RecordFiles files = new RecordFiles(first);
    VerifiedChain chain = start(files, pin).continuedBy(files);
    Ring ring = chain.ring();
    // Each party accepts an interim coordinator for itself.
    if (ring.interimCoordinator().isEmpty()) {
      if (known(longest, pin).filter(one -> one.ring().sequence() > ring.sequence()).isPresent()) {
        shorter = new SoftReference<>(chain);
      } else {
        longest = new SoftReference<>(chain);
      }
    }
    return ring.snapshot();
  }

  private VerifiedChain start(RecordFiles files, Octets pin) throws IOException {
    for (Optional<VerifiedChain> chain : List.of(known(longest, pin), known(shorter, pin))) {
      if (chain.isPresent() && copies.isCopy(files, chain.get())) {
        return chain.get();
      }
    }
    return VerifiedChain.pinned(files.file(0), pin);
  }

  private static Optional<VerifiedChain> known(SoftReference<VerifiedChain> kept, Octets pin) {
    return Optional.ofNullable(kept.get()).filter(one -> one.ring().genesis().equals(pin));
  }
}
