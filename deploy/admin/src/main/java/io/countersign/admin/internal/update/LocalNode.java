package io.countersign.admin.internal.update;

import io.countersign.deploy.config.NodeConfigReader;
import io.countersign.deploy.local.NodeProcess;
import io.countersign.deploy.local.RingFolder;
import io.countersign.deploy.local.internal.BuildChoice;
import io.countersign.protocol.evidence.Ring;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;

/** A node on this machine, whose supervisor or systemd unit starts it again when it ends. */
public record LocalNode(Ring.Party party, RingFolder.NodeFolder folder) {
  private static final int STOP_SECONDS = 20;

  public String name() {
    return party.name();
  }

  public BuildChoice choice() {
    return new BuildChoice(folder.config());
  }

  public Optional<ProcessHandle> process() throws IOException {
    return new NodeProcess(folder).find();
  }

  /** Returns true if the node has a process whose class path is in a build's directory. */
  public boolean runs(Path build) throws IOException {
    return process().filter(process -> runs(process, build)).isPresent();
  }

  public static boolean runs(ProcessHandle process, Path build) {
    try {
      byte[] line = Files.readAllBytes(Path.of("/proc", Long.toString(process.pid()), "cmdline"));
      return new String(line, StandardCharsets.UTF_8).contains(build + "/lib/");
    } catch (IOException ended) {
      return false;
    }
  }

  /** Ends the node's process with SIGTERM and, if that takes too long, SIGKILL. */
  public void stop() throws IOException, InterruptedException {
    NodeProcess node = new NodeProcess(folder);
    Optional<ProcessHandle> process = node.find();
    if (node.sharesProcess()) {
      node.kill();
    } else if (process.isPresent()) {
      process.get().destroy();
      try {
        process.get().onExit().get(STOP_SECONDS, TimeUnit.SECONDS);
      } catch (TimeoutException | ExecutionException e) {
        process.get().destroyForcibly();
      }
    }
    if (!node.held()) {
      node.release(); // The supervisor may have given up.
    }
  }

  /** Returns the size of the node's audit log. */
  public long logBytes() throws IOException {
    Path log = NodeConfigReader.read(folder.config()).log();
    if (!Files.isDirectory(log)) {
      return 0;
    }
    try (Stream<Path> files = Files.list(log)) {
      return files.mapToLong(file -> file.toFile().length()).sum();
    }
  }
}
