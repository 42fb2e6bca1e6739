package io.countersign.device.internal.ledger;

import io.countersign.device.DeviceLimits;
import io.countersign.protocol.thresholdrsa.Octets;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Supplier;

/**
 * A compact index of finished but unexpired requests. It keeps each one's highest attempt number,
 * so that no attempt number is reused with another header. An entry takes 16 bytes, because a busy
 * ring signs a million requests a day.
 *
 * <p>Immutable. Entries are kept in sorted runs, and trailing runs of similar size are merged, so
 * that an insertion copies little.
 *
 * <pre>
 *   first 11 bytes of the id | hour of expiry, 20 bits | highest attempt number, 20 bits
 * </pre>
 */
public final class FinishedRequests {
  private static final int NUMBER_BITS = 20;
  private static final int HOUR_BITS = 20;

  /** Largest attempt number that fits; above the default {@link DeviceLimits#largestAttempt}. */
  static final int HIGHEST = (1 << NUMBER_BITS) - 1;

  static final FinishedRequests NONE = new FinishedRequests(List.of(), 0);

  private static final int HOUR = 3_600;
  private static final int LARGEST_RUN = 2 * 65_536;

  /** Two longs for each request. */
  private final List<long[]> runs;

  private final int size;

  private FinishedRequests(List<long[]> runs, int size) {
    this.runs = List.copyOf(runs);
    this.size = size;
  }

  /** Returns the number of entries. A request that finished twice may count twice. */
  int size() {
    return size;
  }

  /** Returns the request's highest attempt number, or 0 if the request is unknown. */
  public int highest(Octets id) {
    ByteBuffer octets = ByteBuffer.wrap(id.toByteArray());
    long first = octets.getLong();
    int second = octets.getInt() >> Byte.SIZE;
    int highest = 0;
    for (long[] run : runs) {
      int at = find(run, first, second);
      highest = at < 0 ? highest : Math.max(highest, number(run[2 * at + 1]));
    }
    return highest;
  }

  /**
   * Adds a request.
   *
   * @param notAfter its expiry, in epoch seconds
   * @param highest its highest attempt number, 1 to {@link #HIGHEST}
   */
  public FinishedRequests with(Octets id, long notAfter, int highest) {
    ByteBuffer octets = ByteBuffer.wrap(id.toByteArray());
    long first = octets.getLong();
    long hour = Math.min(notAfter / HOUR, (1 << HOUR_BITS) - 1);
    return with(
        new long[] {first, second(octets.getInt() >> Byte.SIZE, hour, Math.min(highest, HIGHEST))});
  }

  private FinishedRequests with(long[] added) {
    long[] run = added;
    List<long[]> more = new ArrayList<>(runs);
    int merged = size + added.length / 2;
    while (!more.isEmpty() && isMerged(more.get(more.size() - 1), run)) {
      long[] before = more.remove(more.size() - 1);
      merged -= (before.length + run.length) / 2;
      run = merged(before, run);
      merged += run.length / 2;
    }
    more.add(run);
    return new FinishedRequests(more, merged);
  }

  /** Serializes the entries lazily, in chunks of at most {@code most} requests. */
  public List<Supplier<Octets>> pieces(int most) {
    List<Supplier<Octets>> pieces = new ArrayList<>();
    int step = 2 * most;
    for (long[] run : runs) {
      for (int from = 0; from < run.length; from += step) {
        int begin = from;
        pieces.add(() -> piece(run, begin, Math.min(run.length, begin + step)));
      }
    }
    return pieces;
  }

  private static Octets piece(long[] run, int from, int to) {
    ByteBuffer octets = ByteBuffer.allocate((to - from) * Long.BYTES);
    octets.asLongBuffer().put(run, from, to - from);
    return Octets.of(octets.array());
  }

  /**
   * Adds the entries of a chunk from {@link #pieces}.
   *
   * @throws IllegalArgumentException if its length is invalid
   */
  public FinishedRequests with(Octets piece) {
    if (piece.length() == 0 || piece.length() % (2 * Long.BYTES) != 0) {
      throw new IllegalArgumentException(
          piece.length() + " bytes are not a valid list of finished requests");
    }
    long[] run = new long[piece.length() / Long.BYTES];
    ByteBuffer.wrap(piece.toByteArray()).asLongBuffer().get(run);
    return with(run);
  }

  /**
   * Counts the requests that expire after a time, given in epoch seconds.
   *
   * @param few returns 0 without counting if there are no more entries than this
   */
  int endingAfter(long time, int few) {
    long hour = time / HOUR;
    int later = 0;
    if (size > few) {
      for (long[] run : runs) {
        for (int i = 1; i < run.length; i += 2) {
          later += hour(run[i]) > hour ? 1 : 0;
        }
      }
    }
    return later;
  }

  /** Drops the requests that expired before the current hour. */
  FinishedRequests keep(long now) {
    long hour = now / HOUR;
    if (runs.stream().allMatch(run -> earliest(run) >= hour)) {
      return this;
    }
    List<long[]> kept = new ArrayList<>();
    int left = 0;
    for (long[] run : runs) {
      long[] rest = keep(run, hour);
      left += rest.length / 2;
      if (rest.length > 0) {
        kept.add(rest);
      }
    }
    return new FinishedRequests(kept, left);
  }

  private static long[] keep(long[] run, long hour) {
    long[] kept = new long[run.length];
    int length = 0;
    for (int i = 0; i < run.length; i += 2) {
      if (hour(run[i + 1]) >= hour) {
        kept[length++] = run[i];
        kept[length++] = run[i + 1];
      }
    }
    return length == run.length ? run : Arrays.copyOf(kept, length);
  }

  private static long earliest(long[] run) {
    long earliest = Long.MAX_VALUE;
    for (int i = 1; i < run.length; i += 2) {
      earliest = Math.min(earliest, hour(run[i]));
    }
    return earliest;
  }

  private static boolean isMerged(long[] before, long[] run) {
    return before.length <= run.length && before.length + run.length <= LARGEST_RUN;
  }

  private static long[] merged(long[] one, long[] other) {
    long[] all = new long[one.length + other.length];
    int length = 0;
    int i = 0;
    int j = 0;
    while (i < one.length || j < other.length) {
      int order =
          i == one.length
              ? 1
              : j == other.length
                  ? -1
                  : compare(one[i], id(one[i + 1]), other[j], id(other[j + 1]));
      long second =
          order < 0 ? one[i + 1] : order > 0 ? other[j + 1] : larger(one[i + 1], other[j + 1]);
      all[length++] = order <= 0 ? one[i] : other[j];
      all[length++] = second;
      i += order <= 0 ? 2 : 0;
      j += order >= 0 ? 2 : 0;
    }
    return length == all.length ? all : Arrays.copyOf(all, length);
  }

  private static int find(long[] run, long first, int second) {
    int low = 0;
    int high = run.length / 2 - 1;
    while (low <= high) {
      int middle = (low + high) >>> 1;
      int order = compare(run[2 * middle], id(run[2 * middle + 1]), first, second);
      if (order == 0) {
        return middle;
      }
      low = order < 0 ? middle + 1 : low;
      high = order < 0 ? high : middle - 1;
    }
    return -1;
  }

  private static int compare(long first, int second, long otherFirst, int otherSecond) {
    int order = Long.compare(first, otherFirst);
    return order == 0 ? Integer.compare(second, otherSecond) : order;
  }

  /** Merges two entries with the same id prefix, keeping the later expiry and the higher number. */
  private static long larger(long one, long other) {
    return second(id(one), Math.max(hour(one), hour(other)), Math.max(number(one), number(other)));
  }

  private static long second(int id, long hour, int number) {
    return (long) id << (HOUR_BITS + NUMBER_BITS) | hour << NUMBER_BITS | number;
  }

  private static int id(long second) {
    return (int) (second >> (HOUR_BITS + NUMBER_BITS));
  }

  private static long hour(long second) {
    return second >>> NUMBER_BITS & ((1 << HOUR_BITS) - 1);
  }

  private static int number(long second) {
    return (int) (second & HIGHEST);
  }
}
