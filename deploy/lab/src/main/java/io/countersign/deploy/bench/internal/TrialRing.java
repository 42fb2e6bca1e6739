package io.countersign.deploy.bench.internal;

import io.countersign.deploy.local.LocalRing;
import io.countersign.deploy.local.NodeProcess;
import io.countersign.deploy.local.RingFolder;
import io.countersign.deploy.local.SupervisionException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A build's ring in a temporary home. Except for {@link #upInOneProcess} and {@link #ed25519Key},
 * it uses only commands that the first release has.
 */
public final class TrialRing {
  private static final List<String> UP = List.of("up", "--wait", "600");
  private static final String MACHINES = "--machines";
  private static final String PUBLIC_KEY = "main.pem";
  private static final String ED25519_KEY = "ed";
  private static final double KIBI = 1024;

  private final Workspace workspace;
  private final Build build;
  private final RingFolder folder;
  private final Path files;
  private int documents;
  private boolean hasEd25519Key;
  private String lastSigned = "";

  /**
   * The memory of the supervisor and all nodes, in MiB. A process that runs several counts once.
   *
   * @param proportional counts a page that several processes share once
   * @param resident counts such a page in each of them
   */
  record Memory(double proportional, double resident) {}

  TrialRing(Workspace workspace, Build build) throws IOException, InterruptedException {
    this.workspace = workspace;
    this.build = build;
    this.folder = workspace.newRing();
    this.files = workspace.newDirectory("files");
  }

  public RingFolder folder() {
    return folder;
  }

  /**
   * Creates a ring of machines with the given options, and does not start it. A build that lacks
   * the option for machines has them by default.
   */
  void create(List<String> options) throws IOException, InterruptedException {
    List<String> create = new ArrayList<>(List.of("ring", "create"));
    if (run(List.of("ring", "create", "--help")).output().contains(MACHINES)) {
      create.add(MACHINES);
    }
    create.addAll(options);
    run(create);
  }

  /** Starts the ring. This and the other commands return the seconds of the whole process. */
  public double up() throws IOException, InterruptedException {
    return run(UP).seconds();
  }

  double upInOneProcess() throws IOException, InterruptedException {
    List<String> up = new ArrayList<>(UP);
    up.add("--one-process");
    return run(up).seconds();
  }

  /** Signs a new file, because {@code sign} would resume the request of an earlier one. */
  double sign() throws IOException, InterruptedException {
    String name = newDocument();
    double seconds = run(List.of("sign", name)).seconds();
    lastSigned = name;
    return seconds;
  }

  /** Requests a signature that must wait for people, and returns the request's id. */
  String request() throws IOException, InterruptedException {
    Workspace.Ended asked =
        workspace.run(
            build, folder, files, List.of("sign", newDocument(), "--wait=0", "--format=json"));
    Matcher id = Pattern.compile("\"id\" ?: ?\"(\\p{XDigit}{64})\"").matcher(asked.output());
    if (!id.find()) {
      throw asked.failure();
    }
    return id.group(1);
  }

  private String newDocument() throws IOException {
    String name = "document-" + documents++;
    Files.writeString(files.resolve(name), name + "\n");
    return name;
  }

  /** Verifies the last signature of the stopped ring, which first makes one if there is none. */
  double verify() throws IOException, InterruptedException {
    if (lastSigned.isEmpty()) {
      try {
        up();
        sign();
      } finally {
        stop();
      }
    }
    if (Files.notExists(files.resolve(PUBLIC_KEY))) {
      Files.writeString(files.resolve(PUBLIC_KEY), run(List.of("key", "public", "main")).output());
    }
    return run(List.of("verify", lastSigned, lastSigned + ".sig", "--public-key", PUBLIC_KEY))
        .seconds();
  }

  /** Returns the name of an Ed25519 key, which the first call adds to the running ring. */
  String ed25519Key() throws IOException, InterruptedException {
    if (!hasEd25519Key) {
      run(List.of("key", "add", ED25519_KEY, "--type", "ed25519", "--yes", "--wait", "10m"));
      hasEd25519Key = true;
    }
    return ED25519_KEY;
  }

  double status() throws IOException, InterruptedException {
    return run(List.of("status")).seconds();
  }

  Workspace.Ended run(List<String> arguments) throws IOException, InterruptedException {
    return workspace.run(build, folder, files, arguments).successfully();
  }

  /** Stops whatever runs of the ring. */
  public void stop() throws IOException, InterruptedException {
    stop(folder);
  }

  static void stop(RingFolder folder) throws IOException, InterruptedException {
    try {
      if (folder.exists()) {
        new LocalRing(folder).stop();
      }
    } catch (SupervisionException e) {
      throw new IOException(e.getMessage(), e);
    }
  }

  Memory memory() throws IOException {
    Set<ProcessHandle> processes = new HashSet<>();
    new LocalRing(folder).supervisor().ifPresent(processes::add);
    for (String name : folder.nodeNames()) {
      processes.add(
          new NodeProcess(folder.node(name))
              .alive()
              .orElseThrow(
                  () -> new StepFailedException(name + " of " + build.label() + " has ended")));
    }
    double proportional = 0;
    double resident = 0;
    for (ProcessHandle process : processes) {
      String sums = Files.readString(Path.of("/proc/" + process.pid() + "/smaps_rollup"));
      proportional += mebibytes(sums, "Pss");
      resident += mebibytes(sums, "Rss");
    }
    return new Memory(proportional, resident);
  }

  private static double mebibytes(String sums, String field) throws IOException {
    Matcher line = Pattern.compile("(?m)^" + field + ":\\s+(\\d+) kB").matcher(sums);
    if (!line.find()) {
      throw new IOException("the kernel does not report a process's " + field);
    }
    return Long.parseLong(line.group(1)) / KIBI;
  }
}
