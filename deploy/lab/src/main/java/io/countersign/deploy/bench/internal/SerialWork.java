package io.countersign.deploy.bench.internal;

import io.countersign.deploy.bench.Row;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Divides a coordinator's CPU time into stages, and tells the serial ones from those that more
 * cores would speed up.
 *
 * <p>The kernel gives each thread pool's CPU time. Actors share pools, so a pool's time is divided
 * by sampled stacks. A stage is parallel only if it is known to have an instance for each request
 * or connection. All others count as serial, so the result errs on the safe side.
 *
 * @param stages the milliseconds of CPU per signature, by stage
 * @param samples the number of stacks that divided the pools' time
 */
public record SerialWork(Map<String, Double> stages, int samples) {
  /** The cores of each device, and of the coordinator, in the projection. */
  private static final int CORES = 16;

  private static final int NAMED_STAGES = 6;
  private static final String COLLECTOR = "garbage collection";
  private static final String REQUESTS = "request actors";
  private static final String HTTP = "HTTP";
  private static final String CONNECTIONS = "TLS and TCP";
  private static final String WORKERS = "worker pools";
  private static final List<String> PARALLEL = List.of(REQUESTS, HTTP, CONNECTIONS, WORKERS);

  /** Threads whose work does not grow with the number of signatures. */
  private static final Pattern IGNORED =
      Pattern.compile(".*CompilerThread|Sweeper thread|Attach Listener");

  private static final Pattern WORKER_POOL =
      Pattern.compile(".*(combining|blocking-io|reading|search)-dispatcher");

  private static final Pattern SYSTEM_CALL =
      Pattern.compile("(sun\\.nio\\.ch|jdk\\.internal\\.misc)\\..*Native Method.*");

  /** The start of a frame that reveals the actor, and its stage. The first match applies. */
  private static final List<Map.Entry<String, String>> MARKS =
      List.of(
          Map.entry("io.countersign.coordinator.internal.entity.RequestEntity", REQUESTS),
          Map.entry("akka.persistence.typed.", REQUESTS),
          Map.entry("io.countersign.coordinator.http.", HTTP),
          Map.entry("org.eclipse.jetty.", HTTP),
          Map.entry("akka.persistence.", "journal actor"),
          Map.entry("akka.remote.", "cluster transport"),
          Map.entry("akka.cluster.", "cluster membership"),
          Map.entry("akka.stream.impl.io.", CONNECTIONS),
          Map.entry("akka.io.TcpConnection", CONNECTIONS));

  /**
   * Computes the stages.
   *
   * @param before the threads before a run in which none were sampled, as that costs CPU itself
   * @param after the threads after that run
   * @param signatures the number made in that run
   * @param sampled dumps taken during another run of the same kind
   */
  public static SerialWork of(
      ThreadDump before, ThreadDump after, int signatures, List<ThreadDump> sampled) {
    Map<String, Double> earlier = cpuByThread(before);
    Map<String, Double> pools = new HashMap<>();
    cpuByThread(after)
        .forEach((thread, cpu) ->
            pools.merge(pool(thread), cpu - earlier.getOrDefault(thread, 0.0), Double::sum));
    pools
        .entrySet()
        .removeIf(pool -> IGNORED.matcher(pool.getKey()).matches() || pool.getValue() <= 0);
    Map<String, List<String>> seen =
        sampled.stream()
            .flatMap(dump -> dump.threads().stream())
            .filter(thread -> isShared(pool(thread.name())) && isActing(thread))
            .collect(
                Collectors.groupingBy(
                    thread -> pool(thread.name()),
                    Collectors.mapping(SerialWork::stage, Collectors.toList())));
    Map<String, Double> stages = new HashMap<>();
    pools.forEach((pool, cpu) -> {
      List<String> parts = seen.getOrDefault(pool, List.of(stageOfPool(pool)));
      parts.forEach(part -> stages.merge(part, cpu / signatures / parts.size(), Double::sum));
    });
    return new SerialWork(stages, seen.values().stream().mapToInt(List::size).sum());
  }

  private static Map<String, Double> cpuByThread(ThreadDump dump) {
    return dump.threads().stream()
        .collect(
            Collectors.toMap(ThreadDump.Entry::name, ThreadDump.Entry::cpuMillis, Double::sum));
  }

  private static String pool(String thread) {
    return thread.replaceFirst("[-#]?\\d+$", "");
  }

  private static boolean isShared(String pool) {
    return pool.matches(".*(default|requests)-dispatcher");
  }

  /**
   * Leaves out threads in system calls. Most of them have woken another thread and lost their core
   * to it, so they are seen far more often than their CPU time warrants.
   */
  private static boolean isActing(ThreadDump.Entry thread) {
    return thread.working()
        && !thread.frames().isEmpty()
        && !SYSTEM_CALL.matcher(thread.frames().get(thread.frames().size() - 1)).matches();
  }

  private static String stageOfPool(String pool) {
    if (WORKER_POOL.matcher(pool).matches()) {
      return WORKERS;
    }
    return pool.equals("VM Thread") ? COLLECTOR : pool.substring(pool.lastIndexOf('.') + 1);
  }

  /** The outermost frame that is not Akka's general machinery names the actor. */
  private static String stage(ThreadDump.Entry thread) {
    for (String frame : thread.frames()) {
      for (Map.Entry<String, String> mark : MARKS) {
        if (frame.startsWith(mark.getKey())) {
          return mark.getValue();
        }
      }
      if (frame.startsWith("io.countersign.")) {
        return frame.replaceFirst("[a-z.]+([A-Za-z0-9]+).*", "$1");
      }
    }
    return "mailboxes and streams";
  }

  /**
   * Returns the serial share, and the rate that follows from it.
   *
   * @param devices the number of the key's devices
   * @param deviceMillis their CPU time per signature, in all
   */
  public List<Row> rows(int devices, double deviceMillis) {
    List<Map.Entry<String, Double>> serial = new ArrayList<>();
    List<Map.Entry<String, Double>> parallel = new ArrayList<>();
    stages.entrySet().stream()
        .sorted(Map.Entry.comparingByValue(Comparator.reverseOrder()))
        .forEach(stage -> (PARALLEL.contains(stage.getKey()) ? parallel : serial).add(stage));
    double serialMillis = sum(serial);
    double all = serialMillis + sum(parallel);
    // A collection stops every thread, while the other stages can overlap.
    double busiest =
        stages.getOrDefault(COLLECTOR, 0.0)
            + serial.stream()
                .filter(stage -> !stage.getKey().equals(COLLECTOR))
                .mapToDouble(Map.Entry::getValue)
                .max()
                .orElse(0);
    Function<Double, Double> rate = millis -> 1e3 / Math.max(millis, all / CORES);
    return List.of(
        Row.reported(
            "share of the coordinator's work per signature that is serial",
            100 * serialMillis / all,
            "%",
            String.format(
                Locale.ROOT,
                "%.2f of %.2f ms with agents asked, from %d stacks; serial: %s; parallel: %s",
                serialMillis,
                all,
                samples,
                list(serial),
                list(parallel))),
        Row.reported(
            "signatures at which one serving coordinator becomes the limit",
            rate.apply(serialMillis),
            "/s",
            String.format(
                Locale.ROOT,
                "on %d cores of this speed, if its serial stages never overlap; %.0f if they overlap"
                    + " fully; %d devices of %d cores allow %.0f",
                CORES,
                rate.apply(busiest),
                devices,
                CORES,
                devices * CORES * 1e3 / deviceMillis)));
  }

  private static double sum(List<Map.Entry<String, Double>> stages) {
    return stages.stream().mapToDouble(Map.Entry::getValue).sum();
  }

  private static String list(List<Map.Entry<String, Double>> stages) {
    return stages.stream()
        .limit(NAMED_STAGES)
        .map(stage -> String.format(Locale.ROOT, "%s %.2f", stage.getKey(), stage.getValue()))
        .collect(Collectors.joining(", "));
  }
}
