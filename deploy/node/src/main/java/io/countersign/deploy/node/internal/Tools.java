package io.countersign.deploy.node.internal;

import java.io.IOException;
import java.lang.reflect.Constructor;
import java.net.URISyntaxException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * The jars in {@code tools}, beside {@code lib}: the command line and the libraries that only it
 * needs. They have a class loader of their own, which no node but a rebuilder creates. So every
 * process of an installation has {@code lib} as its class path, and with it the same software hash
 * and class data.
 */
public final class Tools {
  private static final String COMMANDS = "io.countersign.deploy.cli.CommandEntry";

  /** The command line as the main classes call it. */
  public interface Commands {
    /** Runs a command, and returns its exit code. */
    int run(String... arguments);

    /** Runs commands that need no ring, so that their classes get into the class data. */
    void warmUp();
  }

  private final Path directory;
  private final List<Path> jars = new ArrayList<>();
  private final ClassLoader loader;

  /** The lab's jar is left out, because only some commands may load it. */
  Tools(Path directory, ClassLoader parent) throws IOException {
    this.directory = directory;
    if (Files.isDirectory(directory)) {
      try (Stream<Path> files = Files.list(directory)) {
        files.filter(Tools::isLoaded).sorted().forEachOrdered(jars::add);
      }
    }
    URL[] urls = new URL[jars.size()];
    for (int i = 0; i < urls.length; i++) {
      urls[i] = jars.get(i).toUri().toURL();
    }
    this.loader = new URLClassLoader("tools", urls, parent);
  }

  /** Returns the tools of the installation that this process runs, with a new class loader. */
  public static Tools open() throws IOException {
    URL own = Tools.class.getProtectionDomain().getCodeSource().getLocation();
    try {
      Path directory = Path.of(own.toURI()).resolveSibling("../tools").normalize();
      return new Tools(directory, Tools.class.getClassLoader());
    } catch (URISyntaxException e) {
      throw new IOException("cannot find the installation of " + own + ": move it", e);
    }
  }

  private static boolean isLoaded(Path file) {
    String name = file.getFileName().toString();
    return name.endsWith(".jar") && !name.startsWith(".") && !name.startsWith("deploy-lab-");
  }

  public List<Path> jars() {
    return List.copyOf(jars);
  }

  public ClassLoader loader() {
    return loader;
  }

  /**
   * Loads the command line, from the class path if that has it.
   *
   * @throws IOException if it is not installed
   */
  public Commands commands() throws IOException {
    return create(COMMANDS, Commands.class);
  }

  /**
   * Creates an instance of a class of the tools, from the class path if that has it.
   *
   * @throws IOException if it is not installed
   */
  public <T> T create(String name, Class<T> type) throws IOException {
    try {
      Constructor<? extends T> entry =
          loader.loadClass(name).asSubclass(type).getDeclaredConstructor();
      entry.setAccessible(true); // It is no public API.
      return entry.newInstance();
    } catch (ReflectiveOperationException e) {
      throw new IOException(
          "the command line is missing from "
              + directory
              + ": copy that directory with lib, or install again",
          e);
    }
  }
}
