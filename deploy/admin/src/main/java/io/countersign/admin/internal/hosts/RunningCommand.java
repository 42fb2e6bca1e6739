package io.countersign.admin.internal.hosts;

import io.countersign.assessment.internal.facts.TooOldNodes;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;

/** The command line of a node's process, whose class path shows the build that it runs. */
public record RunningCommand(String line) {
  private static final Pattern MAIN_JAR = Pattern.compile("/deploy-([0-9][^/:]*)\\.jar");

  /** Reads a process's command line, which is empty once it has ended. */
  public static RunningCommand of(ProcessHandle process) {
    try {
      byte[] line = Files.readAllBytes(Path.of("/proc", Long.toString(process.pid()), "cmdline"));
      return new RunningCommand(new String(line, StandardCharsets.UTF_8));
    } catch (IOException ended) {
      return new RunningCommand("");
    }
  }

  /** Returns true if the class path is in a build's directory. */
  public boolean runs(Path build) {
    return line.contains(build + "/lib/");
  }

  /** Returns true if the class path is that of a release that cannot run beside this one. */
  public boolean isTooOld() {
    return MAIN_JAR.matcher(line).results().anyMatch(jar -> TooOldNodes.isTooOld(jar.group(1)));
  }
}
