package io.countersign.deploy.bench.internal;

import io.countersign.deploy.local.JavaCommand;
import io.countersign.deploy.local.RingFolder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/**
 * Starts a local ring's nodes with the Java options and the environment that they have under
 * systemd. Both come from the package's own files, so they cannot differ from what is shipped.
 *
 * @param options those that the installed launcher gives {@code node run}
 * @param environment the variables that the systemd unit sets
 */
public record PackagedOptions(List<String> options, Map<String, String> environment)
    implements JavaCommand.Surroundings {
  private static final String CLASS_PATH = "-cp";
  private static final Pattern VARIABLE = Pattern.compile("(?m)^Environment=(\\w+)=(\\S*)$");

  /** Options that name this build's class data and the node's files, and so stay as they are. */
  private static final Pattern LOCAL =
      Pattern.compile("(-Dcountersign\\.|-XX:SharedArchiveFile=|-XX:AOTCache=).*");

  /** Runs a copy of the installed launcher with a {@code java} that only prints its arguments. */
  public static PackagedOptions read(Workspace workspace, Path sources)
      throws IOException, InterruptedException {
    Path installed = workspace.newDirectory("package");
    workspace.copySources(sources.resolve("deploy/src/dist"), installed);
    Path java = Files.createDirectories(installed.resolve("runtime/bin")).resolve("java");
    Path launcher = installed.resolve("bin/countersign");
    Files.writeString(java, "#!/bin/sh\nprintf '%s\\n' \"$@\"\n");
    for (Path script : List.of(java, launcher)) {
      Files.setPosixFilePermissions(script, PosixFilePermissions.fromString("rwx------"));
    }
    List<String> words =
        workspace
            .run(
                new Build("the package", launcher),
                workspace.newRing(),
                installed,
                List.of("node", "run", "--conf", "node.conf"))
            .successfully()
            .output()
            .lines()
            .toList();
    if (!words.contains(CLASS_PATH)) {
      throw new StepFailedException("the package's launcher did not start Java: " + words);
    }
    Map<String, String> environment = new HashMap<>();
    VARIABLE
        .matcher(Files.readString(installed.resolve("systemd/countersign@.service")))
        .results()
        .forEach(line -> environment.put(line.group(1), line.group(2)));
    return new PackagedOptions(
        words.stream()
            .takeWhile(word -> !word.equals(CLASS_PATH))
            .filter(LOCAL.asMatchPredicate().negate())
            .toList(),
        environment);
  }

  @Override
  public void prepare(RingFolder.NodeFolder node, ProcessBuilder process) {
    List<String> local = process.command();
    int classPath = local.indexOf(CLASS_PATH);
    int main = classPath + 2;
    while (local.get(main).startsWith("-")) {
      main++;
    }
    List<String> command = new ArrayList<>(List.of(local.get(0)));
    command.addAll(options);
    local.subList(0, main).stream().filter(LOCAL.asMatchPredicate()).forEach(command::add);
    command.addAll(local.subList(classPath, classPath + 2));
    command.addAll(local.subList(main, local.size()));
    process.command(command);
    process.environment().clear();
    process.environment().putAll(System.getenv());
    process.environment().putAll(environment);
  }
}
