package io.countersign.deploy.fuzz;

import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;

/**
 * Runs the mutation fuzzer. Arguments: the seed, the number of inputs per entry, the time limit per
 * entry in seconds, and entry names (all if none are given). An entry's parts share both.
 */
public final class FuzzRun {
  /** The CPU time limit for one input. */
  private static final Duration MOST = Duration.ofSeconds(2);

  private static final int SHOWN_OCTETS = 1024;
  private static final int DIFFERENT_FAULTS = 20;

  /**
   * The result of fuzzing one target.
   *
   * @param inputs the number of inputs tried
   * @param taken the number accepted
   * @param slowest the highest CPU time for one input, in milliseconds
   * @param faults each unexpected exception with an input that causes it, by throw site
   */
  record Result(long inputs, long taken, long slowest, Map<String, String> faults) {}

  private final Entry entry;
  private final Map<String, String> faults = new LinkedHashMap<>();
  private long given;
  private long taken;
  private long slowest;

  private FuzzRun(Entry entry) {
    this.entry = entry;
  }

  public static void main(String[] args) throws IOException {
    long seed = Long.parseLong(args[0]);
    long inputs = Long.parseLong(args[1]);
    Duration most = Duration.ofSeconds(Long.parseLong(args[2]));
    List<String> names = new ArrayList<>(List.of(args).subList(3, args.length));
    if (names.isEmpty()) {
      names.addAll(Entries.names());
    }
    boolean good = true;
    for (String name : names) {
      Map<String, Entry> parts = Entries.named(name);
      for (Map.Entry<String, Entry> part : parts.entrySet()) {
        long start = System.nanoTime();
        Entry entry = part.getValue();
        Result result =
            run(entry, seed, inputs / parts.size(), most.dividedBy(parts.size()), entry.most());
        System.out.printf(
            "   %-32s %8d inputs, %8d taken, slowest %4d ms, %3d s%n",
            parts.size() == 1 ? name : name + "/" + part.getKey(),
            result.inputs(),
            result.taken(),
            result.slowest(),
            (System.nanoTime() - start) / 1_000_000_000);
        result.faults().forEach((where, what) -> System.out.printf("   FAULT %s%n", what));
        good &= result.faults().isEmpty();
      }
    }
    System.exit(good ? 0 : 1);
  }

  /**
   * Tries the samples, of which at least one must be accepted (of a {@link Part}, all), then {@link
   * Extremes} of {@code longest} bytes, then mutated samples.
   */
  static Result run(Entry entry, long seed, long inputs, Duration most, int longest)
      throws IOException {
    FuzzRun run = new FuzzRun(entry);
    List<byte[]> samples = entry.samples();
    samples.forEach(run::give);
    if (entry instanceof Part part) {
      samples.forEach(sample -> run.requireTaken(part, sample));
    } else if (run.taken == 0) {
      run.faults.put("samples", "no sample is taken: this entry tries nothing");
    }
    new Extremes(longest, samples.get(0)).forEach(run::give);
    Mutation mutation = new Mutation(entry.form(), samples, new Random(seed));
    long end = System.nanoTime() + most.toNanos();
    for (long i = 0; i < inputs && System.nanoTime() < end; i++) {
      if (run.faults.size() >= DIFFERENT_FAULTS) {
        break;
      }
      run.give(mutation.next());
    }
    return new Result(run.given, run.taken, run.slowest / 1_000_000, run.faults);
  }

  private void requireTaken(Part part, byte[] sample) {
    try {
      part.parser().parse(sample);
    } catch (Exception e) {
      faults.putIfAbsent("sample " + e, "a sample is refused: " + e + " for " + shown(sample));
    }
  }

  private void give(byte[] octets) {
    ThreadMXBean threads = ManagementFactory.getThreadMXBean();
    long before = threads.getCurrentThreadCpuTime();
    given++;
    taken += isTaken(octets) ? 1 : 0;
    long took = threads.getCurrentThreadCpuTime() - before;
    slowest = Math.max(slowest, took);
    if (took > MOST.toNanos()) {
      faults.putIfAbsent("slow", took / 1_000_000 + " ms for " + shown(octets));
    }
  }

  private boolean isTaken(byte[] octets) {
    try {
      return entry.take(octets);
    } catch (IOException
        | RuntimeException
        | AssertionError
        | StackOverflowError
        | OutOfMemoryError e) {
      faults.putIfAbsent(where(e), e + " at " + where(e) + " for " + shown(octets));
      return false;
    }
  }

  /** Returns the top stack frames in this project's code. */
  private static String where(Throwable error) {
    StringBuilder where = new StringBuilder(error.getClass().getSimpleName());
    int ours = 0;
    for (StackTraceElement frame : error.getStackTrace()) {
      if (ours == 0 && where.indexOf(" ") < 0
          || frame.getClassName().startsWith("io.countersign") && ours++ < 3) {
        where.append(' ').append(frame);
      }
    }
    return where.toString();
  }

  /** Returns the input as text if it is printable, otherwise as hex. */
  static String shown(byte[] octets) {
    String text = new String(octets, java.nio.charset.StandardCharsets.ISO_8859_1);
    String cut = text.substring(0, Math.min(SHOWN_OCTETS, text.length()));
    return cut.chars().allMatch(c -> c >= ' ' && c < 127 || c == '\n')
        ? "'" + cut + "'"
        : "hex " + HexFormat.of().formatHex(octets, 0, Math.min(SHOWN_OCTETS, octets.length));
  }
}
