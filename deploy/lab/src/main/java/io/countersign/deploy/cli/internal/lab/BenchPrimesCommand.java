package io.countersign.deploy.cli.internal.lab;

import io.countersign.deploy.ceremony.PrimeSearch;
import io.countersign.deploy.cli.CommandFailure;
import io.countersign.deploy.cli.ExitCode;
import io.countersign.deploy.cli.internal.options.HomeOptions;
import io.countersign.deploy.cli.internal.terminal.Console;
import java.lang.management.ManagementFactory;
import java.security.SecureRandom;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.stream.DoubleStream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * {@code countersign lab bench primes}: times the search for a key's safe primes, and discards
 * them.
 */
@Command(
    name = "primes",
    description = {
      "Measure the search for a key's two safe primes.",
      "The search uses all cores. Its duration is random, so compare the medians of many" + " runs."
    },
    mixinStandardHelpOptions = true)
final class BenchPrimesCommand implements Callable<Integer> {
  private static final int MOST = 10_000;

  @Mixin private HomeOptions options = new HomeOptions();

  @Option(
      names = "--bits",
      paramLabel = "2048|3072|4096",
      defaultValue = "3072",
      description = "Size of the key (default: 3072).")
  private int bits;

  @Option(
      names = "--times",
      paramLabel = "N",
      defaultValue = "9",
      description = "Number of keys to search for (default: 9).")
  private int times;

  @Override
  public Integer call() throws InterruptedException {
    if (bits != 2048 && bits != 3072 && bits != 4096) {
      throw new CommandFailure(ExitCode.LOCAL, "--bits must be 2048, 3072 or 4096, got " + bits);
    }
    if (times < 1 || times > MOST) {
      throw new CommandFailure(ExitCode.LOCAL, "--times must be 1 to " + MOST + ", got " + times);
    }
    SecureRandom random = new SecureRandom();
    PrimeSearch search = new PrimeSearch(line -> {});
    double[] seconds = new double[times];
    double cpuBefore = cpuSeconds();
    for (int i = 0; i < times; i++) {
      long begin = System.nanoTime();
      var _ = search.find("none", bits, random);
      seconds[i] = (System.nanoTime() - begin) / 1e9;
      Console.say(String.format(Locale.ROOT, "%d: %.2f s", i + 1, seconds[i]));
    }
    double cpu = (cpuSeconds() - cpuBefore) / times;
    double[] sorted = DoubleStream.of(seconds).sorted().toArray();
    double median = (sorted[(times - 1) / 2] + sorted[times / 2]) / 2;
    int cores = Runtime.getRuntime().availableProcessors();
    if (options.json()) {
      Map<String, Object> result = new LinkedHashMap<>();
      result.put("bits", bits);
      result.put("times", times);
      result.put("cores", cores);
      result.put("medianSeconds", median);
      result.put("mostSeconds", sorted[times - 1]);
      result.put("cpuSecondsEach", cpu);
      Console.json(result);
    } else {
      Console.print(
          String.format(
              Locale.ROOT,
              "RSA-%d: median %.2f s, longest %.2f s of %d on %d cores; %.2f s of CPU each",
              bits,
              median,
              sorted[times - 1],
              times,
              cores,
              cpu));
    }
    return ExitCode.DONE.code();
  }

  private static double cpuSeconds() {
    return ManagementFactory.getOperatingSystemMXBean()
            instanceof com.sun.management.OperatingSystemMXBean process
        ? process.getProcessCpuTime() / 1e9
        : 0;
  }
}
