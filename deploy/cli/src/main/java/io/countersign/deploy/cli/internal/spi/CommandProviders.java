package io.countersign.deploy.cli.internal.spi;

import io.countersign.deploy.local.internal.LabJar;
import java.io.UncheckedIOException;
import java.net.MalformedURLException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.List;
import java.util.ServiceLoader;

/**
 * Finds the optional commands. The launcher names the lab's jar in a system property instead of
 * putting it on the class path. All processes of an installation therefore have one class path and
 * one software hash, and neither covers simulator or fault-injection code.
 */
public final class CommandProviders {
  private static final ClassLoader LOADER = loader();

  private CommandProviders() {}

  /** Returns the providers on the class path and in the lab's jar, if the launcher named one. */
  public static List<CommandProvider> load() {
    return ServiceLoader.load(CommandProvider.class, LOADER).stream()
        .map(ServiceLoader.Provider::get)
        .toList();
  }

  private static ClassLoader loader() {
    ClassLoader parent = CommandProviders.class.getClassLoader();
    String jar = System.getProperty(LabJar.PROPERTY, "");
    if (jar.isEmpty()) {
      return parent;
    }
    try {
      return new URLClassLoader("lab", new URL[] {Path.of(jar).toUri().toURL()}, parent);
    } catch (MalformedURLException e) {
      throw new UncheckedIOException(e);
    }
  }
}
