package io.countersign.protocol.thresholdrsa;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.math.BigInteger;
import java.security.SecureRandom;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongConsumer;
import org.junit.jupiter.api.Test;

/** Tests which primes the search keeps, on one thread and from chosen starting points. */
class SafePrimeSearchTest {
  private static final int PRIME_BITS = 130;
  private static final BigInteger E = BigInteger.valueOf(Dealer.PUBLIC_EXPONENT);

  /** The half p' of a safe prime 2p' + 1. */
  private static final BigInteger FIRST = new BigInteger("180000000000000000000000000002d89", 16);

  /** Another half, whose prime differs from the first by 30 bits, the most that is too near. */
  private static final BigInteger NEAR = new BigInteger("180000000000000000000000010002f95", 16);

  /** Another half, whose prime differs from the first by 31 bits. */
  private static final BigInteger FAR = new BigInteger("180000000000000000000000020002eb3", 16);

  /** The largest start. It is composite, and all later candidates are one bit too long. */
  private static final BigInteger LAST =
      BigInteger.ONE.shiftLeft(PRIME_BITS - 1).subtract(BigInteger.ONE);

  private final AtomicLong tested = new AtomicLong();

  @Test
  void skipsAPrimeThatIsNearTheFirst() throws InterruptedException {
    SafePrimes primes = search(E, tested::set, FIRST, NEAR, FAR);

    assertHalves(primes, FIRST, FAR);
    assertThat(tested).hasValue(3);
  }

  @Test
  void skipsAPrimeThatIsOneModuloTheExponent() throws InterruptedException {
    assertHalves(search(NEAR, tested::set, NEAR, FIRST, FAR), FIRST, FAR);
  }

  @Test
  void drawsAnotherStartRatherThanExceedTheLength() throws InterruptedException {
    assertHalves(search(E, tested::set, LAST, FIRST, FAR), FIRST, FAR);
  }

  @Test
  void testsNoFurtherCandidateAfterAnInterruption() throws InterruptedException {
    Thread caller = Thread.currentThread();
    CompletableFuture<Thread> worker = new CompletableFuture<>();
    CompletableFuture<Boolean> returned = new CompletableFuture<>();
    LongConsumer interrupting =
        count -> {
          tested.set(count);
          if (worker.complete(Thread.currentThread())) {
            caller.interrupt();
            returned.join();
          }
        };

    try {
      assertThatThrownBy(() -> search(E, interrupting, LAST))
          .isInstanceOf(InterruptedException.class);
    } finally {
      returned.complete(true);
    }
    worker.join().join();

    assertThat(tested).hasValue(1);
  }

  private static SafePrimes search(BigInteger e, LongConsumer progress, BigInteger... starts)
      throws InterruptedException {
    return new SafePrimeSearch(PRIME_BITS, e, ModularPower.JAVA, new Starts(starts), progress)
        .run(1);
  }

  private static void assertHalves(SafePrimes primes, BigInteger first, BigInteger second) {
    assertThat(primes.p()).isEqualTo(first.shiftLeft(1).setBit(0));
    assertThat(primes.q()).isEqualTo(second.shiftLeft(1).setBit(0));
  }

  /**
   * A source of the given starts, which have 17 bytes, and of seeded 16-byte Miller-Rabin bases.
   */
  @SuppressWarnings("serial")
  private static final class Starts extends SecureRandom {
    private static final int START_BYTES = 17;

    private final Deque<BigInteger> starts;
    private final Random bases = new Random(1);

    Starts(BigInteger... starts) {
      this.starts = new ArrayDeque<>(List.of(starts));
    }

    @Override
    public void nextBytes(byte[] bytes) {
      if (bytes.length == START_BYTES) {
        System.arraycopy(BigEndian.encode(starts.remove(), START_BYTES), 0, bytes, 0, START_BYTES);
      } else {
        bases.nextBytes(bytes);
      }
    }
  }
}
