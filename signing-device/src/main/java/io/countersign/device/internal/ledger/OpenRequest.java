package io.countersign.device.internal.ledger;

import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.thresholdrsa.Octets;
import java.nio.ByteBuffer;
import java.nio.IntBuffer;
import java.time.Instant;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * An unexpired request that this device voted for.
 *
 * @param id SHA-256 of its payload
 * @param request its parsed content
 * @param attempts its attempts, by number
 * @param upTo all attempts up to this number are retired, because the request was finished earlier
 * @param retired the numbers of other retired attempts, 4 bytes each; listed one by one so that a
 *     high number does not block the lower ones
 */
public record OpenRequest(
    Octets id, SigningRequest request, Map<Integer, Attempt> attempts, int upTo, Octets retired) {
  public OpenRequest {
    attempts = Map.copyOf(attempts);
  }

  public Optional<Attempt> attempt(int number) {
    return Optional.ofNullable(attempts.get(number));
  }

  public OpenRequest with(Attempt attempt) {
    Map<Integer, Attempt> more = new HashMap<>(attempts);
    more.put(attempt.plan().attempt(), attempt);
    return new OpenRequest(id, request, more, upTo, retired);
  }

  public OpenRequest without(Collection<Attempt> over) {
    Map<Integer, Attempt> fewer = new HashMap<>(attempts);
    ByteBuffer numbers = ByteBuffer.allocate(retired.length() + over.size() * Integer.BYTES);
    numbers.put(retired.toByteArray());
    for (Attempt attempt : over) {
      fewer.remove(attempt.plan().attempt());
      numbers.putInt(attempt.plan().attempt());
    }
    return new OpenRequest(id, request, fewer, upTo, Octets.of(numbers.array()));
  }

  /** Returns true if the attempt was retired and must be refused. */
  public boolean isRetired(int number) {
    return number <= upTo || retiredNumbers().anyMatch(one -> one == number);
  }

  int retiredVotes() {
    return retired.length() / Integer.BYTES;
  }

  int highestRetired() {
    return Math.max(upTo, retiredNumbers().max().orElse(0));
  }

  /** Returns a copy with all attempts retired. */
  OpenRequest withAllRetired() {
    return without(attempts.values());
  }

  private IntStream retiredNumbers() {
    IntBuffer numbers = ByteBuffer.wrap(retired.toByteArray()).asIntBuffer();
    return IntStream.range(0, numbers.limit()).map(numbers::get);
  }

  /** Returns true if this device handed out its result in at least one attempt. */
  boolean isFinished() {
    return attempts.values().stream().anyMatch(Attempt::isHandedOut);
  }

  /**
   * Returns the attempts that {@link LedgerCapacity} may retire, live or during replay. Attempts on
   * a configuration record never qualify: if a handout follows in the log, the device must know
   * which record it was for (I3).
   */
  public Collection<Attempt> over(Instant before) {
    if (attempts.values().stream().anyMatch(attempt -> attempt.ringRecord() > 0)) {
      return List.of();
    }
    if (isFinished()) {
      boolean quiet = attempts.values().stream().allMatch(a -> a.votedAt().isBefore(before));
      return quiet ? attempts.values() : List.of();
    }
    return idle(before);
  }

  /** Returns the attempts voted for before the given time. */
  Collection<Attempt> old(Instant before) {
    return attempts.values().stream()
        .filter(attempt -> attempt.votedAt().isBefore(before))
        .toList();
  }

  /** Returns the attempts voted for before the given time that never got beyond the vote. */
  Collection<Attempt> idle(Instant before) {
    return attempts.values().stream()
        .filter(attempt -> attempt.isIdle() && attempt.votedAt().isBefore(before))
        .toList();
  }
}
