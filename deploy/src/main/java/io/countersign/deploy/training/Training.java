package io.countersign.deploy.training;

import io.countersign.deploy.local.internal.NodeRunner;
import io.countersign.deploy.node.internal.NodeArguments;
import io.countersign.deploy.node.internal.Tools;
import io.countersign.protocol.engine.FastPrimitives;
import java.io.File;
import java.io.IOException;
import java.lang.ref.Reference;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.jar.JarFile;

/**
 * The training run for class-data sharing, which the launchers start with {@code
 * -XX:ArchiveClassesAtExit}. It loads all of the project's classes, then runs a few commands, a
 * simulated ring and a small cluster with its transport, HTTPS server and client. It uses only
 * throwaway keys and leaves no files.
 */
public final class Training {
  /**
   * The project's classes, and parts of libraries that nodes or commands use but the runs below do
   * not.
   */
  private static final List<String> PREFIXES =
      List.of(
          "io/countersign/",
          "akka/protobufv3/internal/Descriptor",
          "com/fasterxml/jackson/databind/deser/std/BaseNodeDeserializer",
          "com/fasterxml/jackson/databind/deser/std/JsonNodeDeserializer",
          "com/fasterxml/jackson/databind/ser/std/StdKeySerializer",
          "ch/qos/logback/core/rolling/");

  private static final String[] NODE = {"node", "run", "--conf", "none"};

  private Training() {}

  /**
   * Exits with 0 even if some classes fail to load: an incomplete archive is slower, but correct.
   */
  public static void main(String[] arguments) throws IOException, InterruptedException {
    // Akka's threads would keep a failed run alive.
    Thread.currentThread()
        .setUncaughtExceptionHandler((thread, fault) -> {
          fault.printStackTrace(System.out);
          System.exit(1);
        });
    FastPrimitives.install();
    Tools tools = Tools.open();
    int loaded = 0;
    for (String entry : System.getProperty("java.class.path").split(File.pathSeparator, -1)) {
      if (entry.endsWith(".jar")) {
        loaded += loadListed(new File(entry), tools.loader());
      }
    }
    for (Path jar : tools.jars()) {
      loaded += loadListed(jar.toFile(), tools.loader());
    }
    System.out.println(loaded + " classes loaded");
    NodeArguments node = NodeArguments.parse(NODE).orElseThrow();
    System.out.println(NodeRunner.run(Path.of(node.conf()), node.parent()));
    tools.commands().warmUp();
    SmallCluster.run();
    SmallJournal.run();
    try {
      System.exit(0);
    } finally {
      // The classes of a collected loader would not be archived.
      Reference.reachabilityFence(tools);
    }
  }

  private static int loadListed(File jar, ClassLoader loader) throws IOException {
    try (JarFile file = new JarFile(jar)) {
      return (int)
          file.stream()
              .map(entry -> entry.getName())
              .filter(
                  name -> PREFIXES.stream().anyMatch(name::startsWith) && name.endsWith(".class"))
              .filter(name -> !name.contains("package-info"))
              .filter(name -> load(name, loader))
              .count();
    }
  }

  private static boolean load(String file, ClassLoader loader) {
    String name = file.substring(0, file.length() - ".class".length()).replace('/', '.');
    try {
      Class.forName(name, false, loader);
      return true;
    } catch (ClassNotFoundException | LinkageError e) {
      System.out.println(String.format(Locale.ROOT, "not loaded: %s (%s)", name, e));
      return false;
    }
  }
}
