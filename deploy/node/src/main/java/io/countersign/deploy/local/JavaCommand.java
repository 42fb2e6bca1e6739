package io.countersign.deploy.local;

import io.countersign.deploy.cluster.internal.QuietStart;
import io.countersign.deploy.local.internal.BuildChoice;
import io.countersign.deploy.local.internal.CeremonyEngine;
import io.countersign.deploy.local.internal.LabJar;
import io.countersign.protocol.engine.Engines;
import io.countersign.protocol.evidence.Role;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.zip.ZipException;
import java.util.zip.ZipFile;

/**
 * Starts child processes of this program with the current Java runtime, class path and class data
 * sharing (CDS) archive. A node gets those of its {@link BuildChoice}, if it has one.
 */
public final class JavaCommand implements NodeCommand {
  /** In megabytes, for a coordinator, service or console, which serves many clients at once. */
  private static final int SERVER_HEAP = 256;

  /** In megabytes, for all nodes of a trial ring together. */
  private static final int SHARED_HEAP = 1024;

  /** System property with the path of the CDS archive, if any. Set by {@code bin/countersign}. */
  public static final String ARCHIVE_PROPERTY = "countersign.archive";

  /** System property that selects the nodes' log format: {@code text} or {@code json}. */
  private static final String LOG_FORM = "countersign.log.form";

  /** The main class of a device. It takes {@link #MAIN} as its first argument. */
  private static final String DEVICE_MAIN = "io.countersign.deploy.node.DeviceMain";

  /** The main class of every other process of this program. */
  static final String MAIN = "io.countersign.deploy.Main";

  private static final String ANY_ENGINE = "auto";

  /** The system properties that decide which engine a process has. */
  private static final List<String> ENGINE_PROPERTIES =
      List.of(CeremonyEngine.PROPERTY, "countersign.libcrypto", "jna.tmpdir");

  private final boolean endWithParent;
  private final Surroundings surroundings;
  private final Compilers compilers;
  private final Instant quietUntil;

  /**
   * A hook that customizes a node's process, for example with a wrapper command or environment
   * variables.
   */
  @FunctionalInterface
  public interface Surroundings {
    /** Adjusts the process builder just before the node starts. */
    void prepare(RingFolder.NodeFolder node, ProcessBuilder process) throws IOException;
  }

  /**
   * @param endWithParent true if nodes exit when this process ends, even by a crash
   */
  public JavaCommand(boolean endWithParent) {
    this(endWithParent, (node, process) -> {});
  }

  /** Creates a command that passes each process through a hook before starting it. */
  public JavaCommand(boolean endWithParent, Surroundings surroundings) {
    this(endWithParent, surroundings, Compilers.quick, Instant.EPOCH);
  }

  private JavaCommand(
      boolean endWithParent, Surroundings surroundings, Compilers compilers, Instant quietUntil) {
    this.endWithParent = endWithParent;
    this.surroundings = surroundings;
    this.compilers = compilers;
    this.quietUntil = quietUntil;
  }

  /** Returns a copy with these compiler settings. The default is {@link Compilers#quick}. */
  public JavaCommand with(Compilers others) {
    return new JavaCommand(endWithParent, surroundings, others, quietUntil);
  }

  /**
   * Returns a copy whose nodes postpone their gossip for this long from now: a {@link QuietStart}.
   */
  public JavaCommand quietFor(Duration time) {
    return new JavaCommand(endWithParent, surroundings, compilers, Instant.now().plus(time));
  }

  @Override
  public Process start(RingFolder.NodeFolder node) throws IOException {
    Role role = node.role().orElse(Role.DEVICE);
    int heap = node.servesConsole() ? SERVER_HEAP : heapMegabytes(role);
    Path out = OutputFiles.rotated(node.run().resolve("node.out"));
    List<String> warnings = new ArrayList<>();
    Optional<Path> build = new BuildChoice(node.config()).verified(warnings::add);
    if (!warnings.isEmpty()) {
      Files.write(out, warnings, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
    }
    List<String> command = build.isPresent() ? java(heap, build.get()) : java(heap);
    command.addAll(1, compilers.options(role, inUse(node.engine())));
    command.addAll(collecting(heap));
    command.add("-D" + QuietStart.PROPERTY + "=" + quietUntil.toEpochMilli());
    command.add("-Dcountersign.run=" + node.run());
    command.add("-D" + LOG_FORM + "=" + System.getProperty(LOG_FORM, "text"));
    if (node.role().equals(Optional.of(Role.DEVICE))
        && (build.isEmpty() || hasDeviceMain(build.get()))) {
      command.add(DEVICE_MAIN);
    }
    command.addAll(List.of(MAIN, "node", "run", "--conf", node.config().toString()));
    if (endWithParent) {
      command.addAll(List.of("--parent", Long.toString(ProcessHandle.current().pid())));
    }
    ProcessBuilder builder =
        new ProcessBuilder(command)
            .redirectInput(ProcessBuilder.Redirect.from(new File("/dev/null")))
            .redirectErrorStream(true)
            .redirectOutput(ProcessBuilder.Redirect.appendTo(out.toFile()));
    limitNativeHeap(builder);
    surroundings.prepare(node, builder);
    return builder.start();
  }

  /** Returns false for release 0.6.0 and earlier, which a stored ring may have as its choice. */
  private static boolean hasDeviceMain(Path build) throws IOException {
    for (Path library : BuildChoice.classPath(build)) {
      if (library.getFileName().toString().startsWith("deploy-node-")) {
        try (ZipFile jar = new ZipFile(library.toFile())) {
          return jar.getEntry(DEVICE_MAIN.replace('.', '/') + ".class") != null;
        } catch (ZipException e) {
          return false; // The node then fails to start, and the update is rolled back.
        }
      }
    }
    return false;
  }

  static void limitNativeHeap(ProcessBuilder builder) {
    // Each glibc malloc arena retains memory, and a node needs at most two. The trim threshold
    // returns memory freed by the JIT compilers to the system.
    builder.environment().put("MALLOC_ARENA_MAX", "2");
    builder.environment().put("MALLOC_TRIM_THRESHOLD_", "131072");
  }

  /**
   * Returns options for fewer and cheaper garbage collections under load. Objects that survive one
   * collection are retained requests, so they are tenured at once. The young generation and huge
   * pages are resident in full, so only servers get much of either. Not every JVM has huge pages or
   * can trim its native heap.
   */
  private static List<String> collecting(int heapMegabytes) {
    List<String> options =
        new ArrayList<>(
            List.of(
                "-Xms" + heapMegabytes / 2 + "m",
                "-XX:MaxTenuringThreshold=1",
                "-XX:MinHeapFreeRatio=40",
                "-XX:MaxHeapFreeRatio=70",
                "-XX:+IgnoreUnrecognizedVMOptions",
                "-XX:TrimNativeHeapInterval=5000"));
    options.add(
        heapMegabytes == SERVER_HEAP
            ? "-XX:+UseTransparentHugePages"
            : "-XX:NewSize=" + heapMegabytes / 12 + "m");
    return options;
  }

  private static String inUse(String engine) {
    return engine.equals(ANY_ENGINE) ? Engines.best().name() : engine;
  }

  /**
   * Returns the {@code java} executable and its options, without main class and arguments.
   *
   * @param heapMegabytes maximum heap size
   */
  public static List<String> java(int heapMegabytes) {
    return java(heapMegabytes, System.getProperty(ARCHIVE_PROPERTY, ""), classPath());
  }

  /** As {@link #java(int)}, for a build that {@code node update} unpacked. */
  private static List<String> java(int heapMegabytes, Path build) throws IOException {
    return java(
        heapMegabytes,
        fitsThisJava(build) ? build.resolve("countersign.jsa").toString() : "",
        BuildChoice.classPath(build).stream()
            .map(Path::toString)
            .collect(Collectors.joining(File.pathSeparator)));
  }

  private static List<String> java(int heapMegabytes, String archive, String classPath) {
    List<String> command = new ArrayList<>();
    command.add(executable().toString());
    command.add("-Xms16m");
    command.add("-Xmx" + heapMegabytes + "m");
    command.add("-XX:+UseSerialGC");
    command.add("-XX:MinHeapFreeRatio=10");
    command.add("-XX:MaxHeapFreeRatio=30");
    command.add("-XX:ReservedCodeCacheSize=64m");
    command.add("-XX:+ExitOnOutOfMemoryError");
    command.add("-Xss512k");
    // Otherwise a thread wakes twenty times a second to update unused counters.
    command.add("-XX:-UsePerfData");
    // Java warns when JNA loads a library and when Akka uses Unsafe.
    command.add("--enable-native-access=ALL-UNNAMED");
    command.add("-Dsun.misc.unsafe.memory.access=allow");
    if (!archive.isEmpty() && Files.isReadable(Path.of(archive))) {
      command.add("-XX:SharedArchiveFile=" + archive);
      // Map the archive at its original address so that processes share its pages; otherwise each
      // patches its own 80 MiB copy. Not every JVM has this flag.
      command.add("-XX:+IgnoreUnrecognizedVMOptions");
      command.add("-XX:+UnlockDiagnosticVMOptions");
      command.add("-XX:ArchiveRelocationMode=0");
      command.add("-Xshare:auto");
      command.add("-Xlog:cds=off");
      command.add("-Xlog:cds+dynamic=off");
      command.add("-D" + ARCHIVE_PROPERTY + "=" + archive);
    }
    ENGINE_PROPERTIES.stream()
        .filter(name -> System.getProperty(name) != null)
        .forEach(name -> command.add("-D" + name + "=" + System.getProperty(name)));
    command.add("-cp");
    command.add(classPath);
    return command;
  }

  private static Path executable() {
    return Path.of(System.getProperty("java.home"), "bin", "java");
  }

  /** A build's launcher gives this file the time of the Java for which it made class data. */
  private static boolean fitsThisJava(Path build) throws IOException {
    Path made = build.resolve("countersign.jsa.for");
    return Files.notExists(made)
        || Files.getLastModifiedTime(made).equals(Files.getLastModifiedTime(executable()));
  }

  /**
   * Returns this process's class path without empty entries, which would add the current directory.
   */
  private static String classPath() {
    String own = System.getProperty("java.class.path");
    return Arrays.stream(own.split(File.pathSeparator, -1))
        .filter(entry -> !entry.isEmpty())
        .collect(Collectors.joining(File.pathSeparator));
  }

  /** Returns the command line for a child process that is not a node. */
  public static List<String> self(int heapMegabytes, List<String> arguments) {
    List<String> command = new ArrayList<>(java(heapMegabytes));
    command.addAll(LabJar.optionsFor(arguments));
    command.add(MAIN);
    command.addAll(arguments);
    return command;
  }

  /** Like {@link #self}, for a process too short-lived to benefit from the C2 compiler. */
  public static List<String> brief(int heapMegabytes, List<String> arguments) {
    List<String> command = self(heapMegabytes, arguments);
    command.addAll(1, Compilers.quick.options(Role.DEVICE, inUse(ANY_ENGINE)));
    return command;
  }

  /** Like {@link #self}, for a process that mostly waits. */
  static List<String> idle(int heapMegabytes, List<String> arguments) {
    List<String> command = self(heapMegabytes, arguments);
    command.addAll(1, Compilers.LEAST);
    return command;
  }

  /** Like {@link #self}, for a supervisor that runs the nodes inside itself. */
  static List<String> shared(Compilers compilers, List<String> arguments) {
    List<String> command = java(SHARED_HEAP);
    command.addAll(compilers.options(Role.COORDINATOR, inUse(ANY_ENGINE)));
    command.addAll(collecting(SERVER_HEAP));
    command.add("-XX:MetaspaceSize=128m"); // Loading classes would cause full collections.
    command.add(MAIN);
    command.addAll(arguments);
    return command;
  }

  private static int heapMegabytes(Role role) {
    return switch (role) {
      case COORDINATOR, SERVICE -> SERVER_HEAP;
      case HEARTBEAT -> 32;
      default -> 96;
    };
  }
}
