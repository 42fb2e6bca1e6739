package io.countersign.deploy.local;

import io.countersign.deploy.local.internal.LabJar;
import io.countersign.protocol.engine.Engines;
import io.countersign.protocol.evidence.Role;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;

/**
 * Starts further processes of this program with the Java runtime, class path and shared class
 * archive of this one.
 */
public final class JavaCommand implements NodeCommand {
  /** Set by {@code bin/countersign}: where the shared class archive lies, if there is one. */
  public static final String ARCHIVE_PROPERTY = "countersign.archive";

  /** {@code text} or {@code json}: how nodes write what they log. */
  private static final String LOG_FORM = "countersign.log.form";

  /** The main class of every process of this program. */
  static final String MAIN = "io.countersign.deploy.Main";

  private static final String ANY_ENGINE = "auto";

  private final boolean endWithParent;
  private final Surroundings surroundings;
  private final Compilers compilers;

  /** Where a node's process runs: a command before its own, an environment. */
  @FunctionalInterface
  public interface Surroundings {
    /** Changes how a node's process is about to be started. */
    void prepare(RingFolder.NodeFolder node, ProcessBuilder process) throws IOException;
  }

  /**
   * @param endWithParent whether nodes end when this process does, however it ends
   */
  public JavaCommand(boolean endWithParent) {
    this(endWithParent, (node, process) -> {});
  }

  /** The same in other surroundings than this process has. */
  public JavaCommand(boolean endWithParent, Surroundings surroundings) {
    this(endWithParent, surroundings, Compilers.quick);
  }

  private JavaCommand(boolean endWithParent, Surroundings surroundings, Compilers compilers) {
    this.endWithParent = endWithParent;
    this.surroundings = surroundings;
    this.compilers = compilers;
  }

  /** The same with other compilers than {@link Compilers#quick}. */
  public JavaCommand with(Compilers others) {
    return new JavaCommand(endWithParent, surroundings, others);
  }

  @Override
  public Process start(RingFolder.NodeFolder node) throws IOException {
    Role role = node.role().orElse(Role.DEVICE);
    List<String> command = new ArrayList<>(java(heapMegabytes(role)));
    command.addAll(1, compilers.options(role, inUse(node.engine())));
    command.addAll(collecting(heapMegabytes(role)));
    command.add("-Dcountersign.run=" + node.run());
    command.add("-D" + LOG_FORM + "=" + System.getProperty(LOG_FORM, "text"));
    command.addAll(List.of(MAIN, "node", "run", "--conf", node.config().toString()));
    if (endWithParent) {
      command.addAll(List.of("--parent", Long.toString(ProcessHandle.current().pid())));
    }
    File out = node.run().resolve("node.out").toFile();
    ProcessBuilder builder =
        new ProcessBuilder(command)
            .redirectInput(ProcessBuilder.Redirect.from(new File("/dev/null")))
            .redirectErrorStream(true)
            .redirectOutput(ProcessBuilder.Redirect.appendTo(out));
    // Each arena of glibc's allocator holds memory back; a node needs no more than two. What the
    // compilers have given back goes back to the system.
    builder.environment().put("MALLOC_ARENA_MAX", "2");
    builder.environment().put("MALLOC_TRIM_THRESHOLD_", "131072");
    surroundings.prepare(node, builder);
    return builder.start();
  }

  /**
   * Fewer and cheaper collections for a node under load. What has outlived one is a request that is
   * remembered: to copy it again gains nothing. Huge pages are of Linux alone.
   */
  private static List<String> collecting(int heapMegabytes) {
    return List.of(
        "-Xms" + heapMegabytes / 2 + "m",
        "-XX:MaxTenuringThreshold=1",
        "-XX:MinHeapFreeRatio=40",
        "-XX:MaxHeapFreeRatio=70",
        "-XX:+IgnoreUnrecognizedVMOptions",
        "-XX:+UseTransparentHugePages");
  }

  private static String inUse(String engine) {
    return engine.equals(ANY_ENGINE) ? Engines.best().name() : engine;
  }

  /**
   * The beginning of a command: Java and its options, without main class and arguments.
   *
   * @param heapMegabytes largest heap
   */
  public static List<String> java(int heapMegabytes) {
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.add("-Xms16m");
    command.add("-Xmx" + heapMegabytes + "m");
    command.add("-XX:+UseSerialGC");
    command.add("-XX:MinHeapFreeRatio=10");
    command.add("-XX:MaxHeapFreeRatio=30");
    command.add("-XX:ReservedCodeCacheSize=64m");
    command.add("-XX:+ExitOnOutOfMemoryError");
    command.add("-Xss512k");
    // Else a thread wakes twenty times a second, for counters that nobody reads.
    command.add("-XX:-UsePerfData");
    // From release 24 on Java warns when JNA loads a library and when Akka uses Unsafe.
    command.add("--enable-native-access=ALL-UNNAMED");
    command.add("-Dsun.misc.unsafe.memory.access=allow");
    String archive = System.getProperty(ARCHIVE_PROPERTY, "");
    if (!archive.isEmpty() && Files.isReadable(Path.of(archive))) {
      command.add("-XX:SharedArchiveFile=" + archive);
      // A ring's processes share the archive's pages at the address for which it was made, else
      // each patches a copy of 80 MiB. The flag is not in every Java.
      command.add("-XX:+IgnoreUnrecognizedVMOptions");
      command.add("-XX:+UnlockDiagnosticVMOptions");
      command.add("-XX:ArchiveRelocationMode=0");
      command.add("-Xshare:auto");
      command.add("-Xlog:cds=off");
      command.add("-Xlog:cds+dynamic=off");
      command.add("-D" + ARCHIVE_PROPERTY + "=" + archive);
    }
    command.add("-cp");
    command.add(classPath());
    return command;
  }

  /**
   * That of this process without empty entries: they mean the current folder, whatever is there.
   */
  private static String classPath() {
    String own = System.getProperty("java.class.path");
    return Arrays.stream(own.split(File.pathSeparator, -1))
        .filter(entry -> !entry.isEmpty())
        .collect(Collectors.joining(File.pathSeparator));
  }

  /** A further process of this program that is no node. */
  public static List<String> self(int heapMegabytes, List<String> arguments) {
    List<String> command = new ArrayList<>(java(heapMegabytes));
    command.addAll(LabJar.optionsFor(arguments));
    command.add(MAIN);
    command.addAll(arguments);
    return command;
  }

  /** The same for one that has ended before the second compiler would pay. */
  public static List<String> brief(int heapMegabytes, List<String> arguments) {
    List<String> command = self(heapMegabytes, arguments);
    command.addAll(1, Compilers.quick.options(Role.DEVICE, inUse(ANY_ENGINE)));
    return command;
  }

  private static int heapMegabytes(Role role) {
    return switch (role) {
      case COORDINATOR -> 256;
      case HEARTBEAT -> 32;
      default -> 96;
    };
  }
}
