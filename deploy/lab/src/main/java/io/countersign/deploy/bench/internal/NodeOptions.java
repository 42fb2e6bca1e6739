package io.countersign.deploy.bench.internal;

import io.countersign.deploy.local.NodeProcess;
import io.countersign.deploy.local.RingFolder;
import io.countersign.protocol.evidence.Role;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Reads the Java options of running nodes from their command lines. */
public final class NodeOptions {
  private NodeOptions() {}

  /** Returns the virtual machine's options for one node of each role. Empty without /proc. */
  public static Map<String, List<String>> byRole(RingFolder folder) throws IOException {
    Map<String, List<String>> options = new TreeMap<>();
    for (String name : folder.nodeNames()) {
      Optional<Role> role = folder.node(name).role();
      Optional<Path> file =
          new NodeProcess(folder.node(name))
              .alive()
              .map(process -> Path.of("/proc/" + process.pid() + "/cmdline"))
              .filter(Files::isReadable);
      if (role.isPresent() && file.isPresent()) {
        String line = new String(Files.readAllBytes(file.get()), StandardCharsets.UTF_8);
        options.putIfAbsent(
            role.get().label(),
            Arrays.stream(line.split("\0", -1))
                .filter(word -> word.startsWith("-X") || word.startsWith("@"))
                .toList());
      }
    }
    return options;
  }
}
