package io.countersign.deploy.drill;

import io.countersign.deploy.bench.ProcessCosts;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Measures the memory of another Java process of the same user on this machine. */
final class JavaMemory {
  private static final Pattern USED =
      Pattern.compile("(?:generation|heap)\\s+total \\d+K, used (\\d+)K");
  private static final Pattern PEAK = Pattern.compile("VmHWM:\\s+(\\d+) kB");
  private static final double KIBI = 1024;

  private final ProcessHandle process;

  JavaMemory(ProcessHandle process) {
    this.process = process;
  }

  /** Forces a full garbage collection and returns the memory in use afterwards. */
  LoadReport.Memory collected() throws IOException, InterruptedException {
    Path jcmd = Path.of(System.getProperty("java.home"), "bin", "jcmd");
    double heap = -1;
    if (Files.isExecutable(jcmd)) {
      var _ = run(jcmd, "GC.run");
      heap =
          USED.matcher(run(jcmd, "GC.heap_info"))
              .results()
              .mapToDouble(found -> Long.parseLong(found.group(1)) / KIBI)
              .sum();
    }
    double resident = new ProcessCosts(List.of(process)).largestResidentMebibytes();
    return new LoadReport.Memory(heap, resident);
  }

  /** Returns the peak resident memory in MiB, or 0 if the system does not report it. */
  double peakMebibytes() throws IOException {
    Path status = Path.of("/proc", Long.toString(process.pid()), "status");
    if (!Files.isReadable(status)) {
      return 0;
    }
    Matcher peak = PEAK.matcher(Files.readString(status));
    return peak.find() ? Long.parseLong(peak.group(1)) / KIBI : 0;
  }

  private String run(Path jcmd, String command) throws IOException, InterruptedException {
    Process asked =
        new ProcessBuilder(jcmd.toString(), Long.toString(process.pid()), command)
            .redirectErrorStream(true)
            .start();
    String output = new String(asked.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    if (asked.waitFor() != 0) {
      throw new IOException("jcmd " + command + " failed: " + output.strip());
    }
    return output;
  }
}
