package io.countersign.deploy.byzantine;

import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.testing.TestRing;
import io.countersign.protocol.thresholdrsa.InsecureTestPrimes;
import io.countersign.protocol.thresholdrsa.Threshold;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Runs requests in both modes on rings with lying devices until a given number of wrong values have
 * been sent. Arguments: the seed, the number of wrong values, how many of them use real key sizes,
 * and the time limit in seconds for the first part.
 */
public final class ByzantineRun {
  private static final int THREADS = Runtime.getRuntime().availableProcessors();
  private static final int MOST_FAULTS_SHOWN = 20;
  private static final int FOLLOWED = 50;
  private static final long HOUR = 3600;

  private final List<Stage> stages;
  private final int followed;
  private final Map<Way, Tally> tallies = new EnumMap<>(Way.class);
  private final List<String> faults = new ArrayList<>();
  private final AtomicLong next;
  private long values;
  private long requests;
  private long signed;

  /** The counts for one kind of misbehaviour. */
  private static final class Tally {
    private long lies;
    private long requests;
    private long slowestMillis;
    private int mostAttempts;
  }

  /**
   * Creates a run in which one in {@code followed} requests runs from start to end; the others run
   * from the votes until an attempt ends.
   */
  ByzantineRun(List<Stage> stages, int followed, long seed) {
    this.followed = followed;
    this.stages = stages;
    this.next = new AtomicLong(seed);
  }

  public static void main(String[] args) throws InterruptedException {
    long seed = Long.parseLong(args[0]);
    TestRing three = TestRing.of(3, 5, 2, 2);
    Threshold ofThree = new Threshold(3, 5);
    TestRing two = TestRing.of(2, 4, 2, 2);
    Threshold ofTwo = new Threshold(2, 4);
    List<Stage> small =
        List.of(
            Stage.small(three, ofThree),
            Stage.small(two, ofTwo),
            Stage.reshared(three, ofTwo, ofThree, InsecureTestPrimes.small()),
            Stage.reshared(two, ofThree, ofTwo, InsecureTestPrimes.small()));
    boolean good =
        new ByzantineRun(small, FOLLOWED, seed)
            .run("512 bits", Long.parseLong(args[1]), Long.parseLong(args[3]));
    long real = Long.parseLong(args[2]);
    if (real > 0) {
      Map<String, Stage> large = new LinkedHashMap<>();
      large.put("2048 bits", Stage.real(three, ofThree));
      large.put("imported", Stage.plain(two, ofTwo));
      large.put("reshared", Stage.reshared(three, ofTwo, ofThree, InsecureTestPrimes.third()));
      for (Map.Entry<String, Stage> one : large.entrySet()) {
        good &=
            new ByzantineRun(List.of(one.getValue()), FOLLOWED, seed).run(one.getKey(), real, HOUR);
      }
    }
    System.exit(good ? 0 : 1);
  }

  /**
   * Runs trials on every core until enough wrong values were sent or time is up, and prints the
   * results.
   */
  boolean run(String what, long wanted, long mostSeconds) throws InterruptedException {
    long start = System.nanoTime();
    long end = start + mostSeconds * 1_000_000_000;
    List<Thread> threads = new ArrayList<>();
    for (int i = 0; i < THREADS; i++) {
      Thread thread = new Thread(() -> work(wanted, end), "byzantine-" + i);
      thread.start();
      threads.add(thread);
    }
    for (Thread thread : threads) {
      thread.join();
    }
    System.out.printf(
        "   %s: %d wrong values in %d requests, %d signed, %d faults, %d s%n",
        what, values, requests, signed, faults.size(), (System.nanoTime() - start) / 1_000_000_000);
    tallies.forEach((way, tally) ->
        System.out.printf(
            "   %-16s %7d values %7d requests, at most %2d attempts, %6d ms%n",
            way, tally.lies, tally.requests, tally.mostAttempts, tally.slowestMillis));
    faults.stream().limit(MOST_FAULTS_SHOWN).forEach(fault -> System.out.println("   " + fault));
    return faults.isEmpty() && values >= wanted;
  }

  private void work(long wanted, long end) {
    boolean more = wanted > 0;
    while (more && System.nanoTime() < end) {
      long seed = next.getAndIncrement();
      try {
        more = count(seed, one(seed)) < wanted;
      } catch (RuntimeException e) {
        StackTraceElement[] frames = e.getStackTrace();
        fault("seed " + seed + ": THROWN " + e + (frames.length == 0 ? "" : " in " + frames[0]));
      }
    }
  }

  private synchronized void fault(String text) {
    faults.add(text);
    if (faults.size() > 1000) {
      throw new IllegalStateException("too many faults: " + faults.get(0));
    }
  }

  /** A trial and its liars. */
  record Played(Trial.Outcome outcome, Map<String, Liar> liars) {}

  /** Runs the trial for a seed, deterministically. */
  Played one(long seed) {
    Random random = new Random(seed * 0x9E3779B97F4A7C15L);
    Stage stage = stages.get(random.nextInt(stages.size()));
    String mode = !stage.signsSerially() || random.nextBoolean() ? "parallel" : "serial";
    int number = random.nextInt(Stage.REQUESTS);
    return random.nextInt(followed) == 0
        ? whole(stage, mode, number, random)
        : attempt(stage.voted(mode, number), stage, random);
  }

  private static Played whole(Stage stage, String mode, int number, Random random) {
    int spare = stage.devices().size() - stage.threshold.t();
    int bad = random.nextInt(20) == 0 ? spare + 1 : 1 + random.nextInt(spare);
    Map<String, Liar> liars = liars(stage, stage.devices(), bad, Way.values().length, random);
    SignedRequest request = stage.request(mode, number);
    Opening opening = Opening.submitted(stage, request);
    Trial trial = new Trial(stage, opening, liars, ask -> stage.honest(request, ask), random);
    return new Played(trial.run(), liars);
  }

  /** Runs one attempt after all votes are in, with at least one signer sending wrong values. */
  private static Played attempt(Opening opening, Stage stage, Random random) {
    List<String> signers = List.copyOf(opening.votes().keySet());
    int bad = 1 + random.nextInt(signers.size());
    Map<String, Liar> liars =
        liars(stage, signers, bad, List.of(Way.values()).indexOf(Way.FALSE_VOTE), random);
    Trial trial = new Trial(stage, opening, liars, ask -> List.of(), random);
    return new Played(trial.run(1), liars);
  }

  private static Map<String, Liar> liars(
      Stage stage, List<String> devices, int bad, int ways, Random random) {
    List<String> shuffled = new ArrayList<>(devices);
    Collections.shuffle(shuffled, random);
    Map<String, Liar> liars = new HashMap<>();
    for (String device : shuffled.subList(0, bad)) {
      Way way = List.of(Way.values()).get(random.nextInt(ways));
      Forger forger = new Forger(stage.ring(), device, stage.people.identity(device));
      liars.put(device, new Liar(way, forger, stage.loot, new Random(random.nextLong())));
    }
    return liars;
  }

  private synchronized long count(long seed, Played played) {
    Trial.Outcome outcome = played.outcome();
    requests++;
    signed += outcome.signed() ? 1 : 0;
    for (Liar liar : played.liars().values()) {
      values += liar.lies();
      Tally tally = tallies.computeIfAbsent(liar.way(), way -> new Tally());
      tally.lies += liar.lies();
      tally.requests++;
      tally.slowestMillis = Math.max(tally.slowestMillis, outcome.took().toMillis());
      tally.mostAttempts = Math.max(tally.mostAttempts, outcome.attempts());
    }
    for (String fault : outcome.faults()) {
      Map<String, Way> ways = new HashMap<>();
      played.liars().forEach((device, liar) -> ways.put(device, liar.way()));
      fault("seed " + seed + ", liars " + ways + ": " + fault);
    }
    return values;
  }
}
