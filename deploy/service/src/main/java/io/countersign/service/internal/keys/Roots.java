package io.countersign.service.internal.keys;

import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.service.internal.storage.Storage;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.IntSupplier;

/**
 * All versions of a domain's root key. The last one seals the store and derives new keys. It also
 * seals a row with the earlier ones, so that an unsealing usually asks the ring only for the last.
 */
public final class Roots implements AutoCloseable {
  private static final String EARLIER = "root/before-";

  private final List<MasterKey> versions;
  private final IntSupplier minVersion;
  private final boolean askedForEarlier;

  /**
   * @param versions 32 bytes each, from version 1; they are copied
   * @param minVersion gives the lowest version that is not retired
   * @param askedForEarlier true if approvers gave out an earlier version for this unsealing
   */
  public Roots(List<byte[]> versions, IntSupplier minVersion, boolean askedForEarlier) {
    this.askedForEarlier = askedForEarlier;
    this.versions = versions.stream().map(bytes -> new MasterKey(bytes.clone())).toList();
    this.minVersion = minVersion;
  }

  /**
   * Returns the versions before this one, from 1, or none if the store lacks them. The caller wipes
   * them.
   */
  public static List<byte[]> before(int version, byte[] root, Domain domain, Storage storage) {
    try (MasterKey key = new MasterKey(root.clone())) {
      ByteBuffer all =
          new SealedRows(storage, key, domain, EARLIER)
              .get(Integer.toString(version))
              .map(Storage.Row::value)
              .orElse(Octets.EMPTY)
              .asBuffer();
      if (all.hasRemaining() && all.remaining() != (version - 1) * MasterKey.LENGTH) {
        throw KeyException.damaged("row " + EARLIER + version + " has the wrong length");
      }
      List<byte[]> earlier = new ArrayList<>();
      while (all.hasRemaining()) {
        byte[] one = new byte[MasterKey.LENGTH];
        all.get(one);
        earlier.add(one);
      }
      return earlier;
    }
  }

  int version() {
    return versions.size();
  }

  /** Returns the key that tags UIDs, and wraps base keys inside their sealed rows. */
  MasterKey first() {
    return versions.get(0);
  }

  MasterKey current() {
    return versions.get(version() - 1);
  }

  List<MasterKey> earlier() {
    return versions.subList(0, version() - 1);
  }

  /** Returns the earlier versions that are not retired. */
  List<MasterKey> accepted() {
    return version() == 1
        ? List.of()
        : versions.subList(Math.min(minVersion.getAsInt(), version()) - 1, version() - 1);
  }

  List<MasterKey> retired() {
    return versions.subList(0, Math.min(minVersion.getAsInt(), version()) - 1);
  }

  /**
   * Returns the versions whose rows are sealed again. A restored store may be under a retired one.
   */
  List<MasterKey> movable() {
    return askedForEarlier ? earlier() : accepted();
  }

  /** Returns true if the store has not finished its move to the current version. */
  boolean isAheadOf(Storage storage) {
    return version() > 1 && storage.get(EARLIER + version()).isEmpty();
  }

  /** Ends that move. */
  void keepIn(Storage storage, Domain domain) {
    ByteBuffer all = ByteBuffer.allocate(earlier().size() * MasterKey.LENGTH);
    earlier().forEach(key -> all.put(key.as("AES").getEncoded()));
    try {
      new SealedRows(storage, current(), domain, EARLIER)
          .put(Integer.toString(version()), 0, all.array());
    } finally {
      Arrays.fill(all.array(), (byte) 0);
    }
  }

  @Override
  public void close() {
    versions.forEach(MasterKey::close);
  }
}
