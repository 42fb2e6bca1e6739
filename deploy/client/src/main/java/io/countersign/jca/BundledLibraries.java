package io.countersign.jca;

import java.io.IOException;
import java.io.InputStream;
import java.net.URISyntaxException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.CodeSource;
import java.security.ProviderException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.jspecify.annotations.Nullable;

/**
 * Loads the client and its libraries from the jars nested in {@code countersign-jca.jar}. They stay
 * unchanged, so Bouncy Castle keeps its signature, and they get their own class loader, so they
 * cannot clash with the libraries of the host program.
 */
final class BundledLibraries {
  private static final String DIRECTORY = "META-INF/countersign/";

  private static @Nullable ClassLoader loader;

  private BundledLibraries() {}

  /** Returns the loader of the nested jars, or this class's own loader if there are none. */
  static synchronized ClassLoader loader() {
    if (loader == null) {
      try {
        Optional<Path> jar = ownJar();
        List<URL> libraries = jar.isPresent() ? unpack(jar.get()) : List.of();
        loader =
            libraries.isEmpty()
                ? BundledLibraries.class.getClassLoader()
                : new URLClassLoader(
                    libraries.toArray(URL[]::new), ClassLoader.getPlatformClassLoader());
      } catch (IOException | URISyntaxException e) {
        throw new ProviderException(
            "cannot unpack the libraries of countersign-jca.jar: set java.io.tmpdir to a writable"
                + " directory ("
                + e
                + ")",
            e);
      }
    }
    return loader;
  }

  private static Optional<Path> ownJar() throws URISyntaxException {
    CodeSource source = BundledLibraries.class.getProtectionDomain().getCodeSource();
    URL location = source == null ? null : source.getLocation();
    return location == null || !location.getProtocol().equals("file")
        ? Optional.empty()
        : Optional.of(Path.of(location.toURI())).filter(Files::isRegularFile);
  }

  /** Copies the nested jars to a directory of mode 0700 that is deleted when the JVM exits. */
  private static List<URL> unpack(Path jar) throws IOException {
    List<URL> libraries = new ArrayList<>();
    try (ZipFile zip = new ZipFile(jar.toFile())) {
      List<? extends ZipEntry> nested =
          zip.stream()
              .filter(entry -> entry.getName().startsWith(DIRECTORY) && !entry.isDirectory())
              .toList();
      if (nested.isEmpty()) {
        return libraries;
      }
      Path directory = Files.createTempDirectory("countersign-jca-");
      directory.toFile().deleteOnExit();
      for (ZipEntry entry : nested) {
        Path copy = directory.resolve(libraries.size() + ".jar");
        copy.toFile().deleteOnExit();
        try (InputStream in = zip.getInputStream(entry)) {
          Files.copy(in, copy);
        }
        libraries.add(copy.toUri().toURL());
      }
    }
    return libraries;
  }
}
