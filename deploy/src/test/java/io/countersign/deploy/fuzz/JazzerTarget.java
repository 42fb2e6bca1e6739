package io.countersign.deploy.fuzz;

import io.countersign.client.internal.link.MirrorParts;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.BiPredicate;

/**
 * The Jazzer entry point for the entry named by {@code -Dcountersign.entry}. Any exception that
 * escapes is a finding. If the entry has several parts, an input's first byte selects one. See this
 * module's {@code fuzz} profile.
 */
public final class JazzerTarget {
  /** The CPU time limit for one input, which includes instrumenting the classes that it loads. */
  private static final Duration MOST = Duration.ofSeconds(20);

  /** The number of mutations that keep the structure, which Jazzer's own rarely do. */
  private static final int MUTATED = 1000;

  private static final ThreadMXBean THREADS = ManagementFactory.getThreadMXBean();
  private static final List<Entry> PARTS =
      List.copyOf(Entries.named(System.getProperty("countersign.entry", "messages")).values());

  private JazzerTarget() {}

  /**
   * Writes the first inputs to the directory {@code -Dcountersign.samples}. Keys differ in each
   * process, so samples from another one would fail at their first signature.
   */
  public static void fuzzerInitialize() throws IOException, ReflectiveOperationException {
    allowOwnServers();
    Path folder = Path.of(System.getProperty("countersign.samples"));
    for (int part = 0; part < PARTS.size(); part++) {
      List<byte[]> samples = PARTS.get(part).samples();
      List<byte[]> inputs = new ArrayList<>(samples);
      Mutation mutation = new Mutation(PARTS.get(part).form(), samples, new Random(part));
      for (int i = 0; i < MUTATED / PARTS.size(); i++) {
        inputs.add(mutation.next());
      }
      for (int i = 0; i < inputs.size(); i++) {
        byte[] input = PARTS.size() == 1 ? inputs.get(i) : Part.typed(part, inputs.get(i));
        Files.write(folder.resolve(part + "-" + i), input);
      }
    }
  }

  /**
   * Jazzer reports every connection as a finding, unless it is declared. This uses reflection
   * because only the {@code fuzz} profile has Jazzer.
   */
  private static void allowOwnServers() throws ReflectiveOperationException {
    BiPredicate<String, Integer> own = MirrorParts::listensAt;
    Class.forName("com.code_intelligence.jazzer.api.BugDetectors")
        .getMethod("allowNetworkConnections", BiPredicate.class)
        .invoke(null, own);
  }

  public static void fuzzerTestOneInput(byte[] input) throws IOException {
    long before = THREADS.getCurrentThreadCpuTime();
    if (PARTS.size() == 1) {
      PARTS.get(0).take(input);
    } else {
      Part.selected(PARTS, input).take(Part.rest(input));
    }
    if (THREADS.getCurrentThreadCpuTime() - before > MOST.toNanos()) {
      throw new IllegalStateException("one input took more than " + MOST);
    }
  }
}
