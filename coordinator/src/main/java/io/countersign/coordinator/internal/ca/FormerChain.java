package io.countersign.coordinator.internal.ca;

import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.internal.chain.KeyChain;
import io.countersign.protocol.thresholdrsa.Octets;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * A certificate chain that an import replaced.
 *
 * @param slot its place among the key's entries
 */
public record FormerChain(int slot, Instant replaced, KeyChain chain) {

  private static final int SLOTS = 64;
  private static final Duration RECENT = Duration.ofDays(14);
  private static final String ENTRY = "formerchain";

  /** Returns a key's former chains, the last replaced first. */
  static List<FormerChain> all(CaStorage storage, Ring.KeySet key) throws IOException {
    List<FormerChain> all = new ArrayList<>();
    for (int slot = 0; slot < SLOTS; slot++) {
      Optional<CaEntry> entry = CaEntry.read(storage, key.serial(), ENTRY + slot);
      if (entry.isEmpty()) {
        break;
      }
      ByteBuffer stored = entry.get().der().asBuffer();
      Instant replaced = Instant.ofEpochMilli(stored.getLong());
      byte[] chain = new byte[stored.remaining()];
      stored.get(chain);
      all.add(new FormerChain(slot, replaced, KeyChain.decode(Octets.of(chain))));
    }
    all.sort(Comparator.comparing(FormerChain::replaced).reversed());
    return all;
  }

  /** Keeps a key's present chain, unless it equals the next one or is damaged. */
  static void keep(CaStorage storage, Ring.KeySet key, Octets next, Instant now)
      throws IOException {
    Optional<Octets> present =
        storage.read(key.serial(), CopiedEntries.CHAIN).flatMap(FormerChain::intact);
    if (present.isEmpty() || present.get().equals(next)) {
      return;
    }
    ByteBuffer stored = ByteBuffer.allocate(Long.BYTES + present.get().length());
    stored.putLong(now.toEpochMilli()).put(present.get().asBuffer());
    storage.write(
        key.serial(),
        ENTRY + nextSlot(all(storage, key), now),
        new CaEntry(CaEntry.NO_REQUEST, Octets.of(stored.array())).encode());
  }

  /**
   * Returns a free slot, or else that of the oldest chain. If even that chain is recent, the middle
   * one gives way, so that a flood of imports leaves both the first and the last that it replaced.
   */
  private static int nextSlot(List<FormerChain> all, Instant now) {
    if (all.size() < SLOTS) {
      return all.size();
    }
    FormerChain oldest = all.get(SLOTS - 1);
    return (oldest.replaced.plus(RECENT).isBefore(now) ? oldest : all.get(SLOTS / 2)).slot;
  }

  private static Optional<Octets> intact(byte[] stored) {
    try {
      return Optional.of(CaEntry.decode(CopiedEntries.CHAIN, stored).der());
    } catch (IOException damaged) {
      return Optional.empty();
    }
  }
}
