package io.countersign.deploy.simulate;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongConsumer;
import java.util.function.LongFunction;

/**
 * The result of simulating a range of seeds.
 *
 * @param from the first seed
 * @param seeds the number of seeds run
 * @param signed the total number of documents signed
 * @param broken the runs that violated an invariant, sorted by seed
 * @param millis the elapsed time
 */
public record Runs(long from, long seeds, long signed, List<Outcome> broken, long millis) {
  /** Copies the list. */
  public Runs {
    broken = List.copyOf(broken);
  }

  /**
   * Runs seeds on several threads until all are done, the time is up, or too many have failed.
   *
   * @param simulation runs one seed
   * @param mostBroken the number of failed seeds after which no more are started
   * @param done receives the number of finished seeds, from any thread
   */
  public static Runs of(
      LongFunction<Outcome> simulation,
      long from,
      long seeds,
      int threads,
      Duration most,
      int mostBroken,
      LongConsumer done)
      throws InterruptedException {
    long begin = System.nanoTime();
    AtomicLong next = new AtomicLong(from);
    AtomicLong signed = new AtomicLong();
    AtomicLong ran = new AtomicLong();
    ExecutorService workers = Executors.newFixedThreadPool(threads);
    List<Outcome> broken = new ArrayList<>();
    List<Future<?>> all = new ArrayList<>();
    try {
      for (int i = 0; i < threads; i++) {
        all.add(
            workers.submit(() -> {
              while (System.nanoTime() - begin < most.toNanos()) {
                long seed = next.getAndIncrement();
                if (seed >= from + seeds || size(broken) >= mostBroken) {
                  return;
                }
                Outcome outcome = simulation.apply(seed);
                signed.addAndGet(outcome.signed());
                done.accept(ran.incrementAndGet());
                if (outcome.broken().isPresent()) {
                  add(broken, outcome);
                }
              }
            }));
      }
      for (Future<?> one : all) {
        one.get();
      }
    } catch (ExecutionException e) {
      throw new IllegalStateException("the simulator itself failed", e.getCause());
    } finally {
      workers.shutdownNow();
    }
    broken.sort(Comparator.comparingLong(Outcome::seed));
    return new Runs(from, ran.get(), signed.get(), broken, (System.nanoTime() - begin) / 1_000_000);
  }

  private static int size(List<Outcome> list) {
    synchronized (list) {
      return list.size();
    }
  }

  private static void add(List<Outcome> list, Outcome outcome) {
    synchronized (list) {
      list.add(outcome);
    }
  }
}
