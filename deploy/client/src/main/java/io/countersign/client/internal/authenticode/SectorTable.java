package io.countersign.client.internal.authenticode;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.IntBuffer;
import java.util.BitSet;

/**
 * An allocation table of a compound file. No sector may be claimed twice, so chains cannot loop.
 */
final class SectorTable {
  private static final int FREE = -1;
  private static final int END_OF_CHAIN = -2;

  private final FileBytes file;
  private final IntBuffer next;
  private final long sectors;
  private final BitSet claimed = new BitSet();

  /**
   * @param sectors how many exist; the table may have more entries
   */
  SectorTable(FileBytes file, ByteBuffer table, long sectors) {
    this.file = file;
    this.next = table.order(ByteOrder.LITTLE_ENDIAN).asIntBuffer();
    this.sectors = Math.min(sectors, next.limit());
  }

  void claim(int sector) {
    file.require(sector >= 0 && sector < sectors, "a sector is missing");
    file.require(!claimed.get(sector) && next(sector) != FREE, "a sector has two uses");
    claimed.set(sector);
  }

  /** Claims all sectors of a chain, and returns their number. */
  long claimChain(int first) {
    long count = 0;
    for (int sector = first; sector != END_OF_CHAIN; sector = next(sector)) {
      claim(sector);
      count++;
    }
    return count;
  }

  boolean isClaimed(int sector) {
    return claimed.get(sector);
  }

  boolean isFree(int sector) {
    return next(sector) == FREE;
  }

  /** Returns the number of the sector after the last claimed one. */
  int end() {
    return claimed.length();
  }

  /** Returns the successor of a claimed sector. */
  int next(int sector) {
    return next.get(sector);
  }
}
