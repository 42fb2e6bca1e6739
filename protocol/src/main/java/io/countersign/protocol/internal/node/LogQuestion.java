package io.countersign.protocol.internal.node;

import io.countersign.protocol.evidence.Hex;
import io.countersign.protocol.evidence.Name;
import io.countersign.protocol.evidence.SigningRequest;
import java.util.List;

/**
 * Asks a device for one {@link LogExcerpt}. The excerpt repeats the question under the device's
 * signature, so a coordinator can neither narrow a question nor replay an answer.
 *
 * @param nonce 16 bytes in hex, chosen by the reader
 * @param requester empty for all
 * @param digests the first {@link #DIGITS} digits of the wanted digests; empty for all
 * @param since Unix seconds, like {@code until}
 */
public record LogQuestion(
    String device,
    String nonce,
    List<String> keys,
    String requester,
    List<String> digests,
    long since,
    long until,
    Position after) {
  /** The number of hex digits to which digests and the hashes of seals are shortened. */
  public static final int DIGITS = 16;

  /**
   * A place in a log, with the number, hash and time of the last seal before that place.
   *
   * @param offset in bytes
   */
  public record Position(int segment, long offset, long n, String hash, long at) {
    public static final Position START = new Position(1, 0, 0, "0".repeat(64), 0);

    public Position {
      require(
          segment > 0 && offset >= 0 && n >= 0 && Hex.spells(hash, 32) && isTime(at),
          "after is not a position in a log");
    }

    /** Parses {@link #text}. */
    public static Position of(String text) {
      require(
          text.matches("\\d{1,7}(-\\d{1,18}){2}-\\w{64}-\\d{1,12}"),
          "after must be SEGMENT-OFFSET-N-HASH-AT");
      String[] parts = text.split("-", -1);
      return new Position(
          Integer.parseInt(parts[0]),
          Long.parseLong(parts[1]),
          Long.parseLong(parts[2]),
          parts[3],
          Long.parseLong(parts[4]));
    }

    public String text() {
      return segment + "-" + offset + "-" + n + "-" + hash + "-" + at;
    }

    /** Returns the start of another segment, with the same last seal. */
    public Position startOf(int other) {
      return new Position(other, 0, n, hash, at);
    }
  }

  public LogQuestion {
    keys = List.copyOf(keys);
    digests = List.copyOf(digests);
    require(Name.isValid(device), "device must be a name");
    require(Hex.spells(nonce, 16), "nonce must be 32 hex digits");
    require(requester.isEmpty() || Name.isValid(requester), "requester must be a name");
    require(
        digests.size() <= 4 && digests.stream().allMatch(one -> Hex.spells(one, DIGITS / 2)),
        "digests must be at most 4 values of 16 hex digits");
    require(isTime(since) && isTime(until), "since and until must be seconds since 1970");
  }

  public LogQuestion withKeys(List<String> others) {
    return new LogQuestion(device, nonce, others, requester, digests, since, until, after);
  }

  /** Returns the API's query string. Several keys are left for the coordinator to fill in. */
  public String parameters() {
    return "device=%s&nonce=%s&key=%s&requester=%s&digests=%s&since=%s&until=%s&after=%s"
        .formatted(
            device,
            nonce,
            keys.size() == 1 ? keys.get(0) : "",
            requester,
            String.join("-", digests),
            since,
            until,
            after.text());
  }

  static boolean isTime(long seconds) {
    return seconds >= 0 && seconds <= SigningRequest.LAST_SECOND;
  }

  static void require(boolean holds, String problem) {
    if (!holds) {
      throw new IllegalArgumentException(problem);
    }
  }
}
