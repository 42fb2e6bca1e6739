package io.countersign.deploy.guard;

import io.countersign.protocol.thresholdrsa.Octets;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileVisitOption;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The SHA-256 hash of the software that this process runs: the names and contents of all files on
 * its class path, sorted by name. It does not depend on the installation directory.
 */
public final class SoftwareHash {
  private static final Logger LOG = LoggerFactory.getLogger(SoftwareHash.class);
  private static final int CHUNK = 64 * 1024;

  private static @Nullable Octets ours;

  private SoftwareHash() {}

  /**
   * Returns this process's hash. It is computed once, because the running code was loaded at
   * start-up.
   *
   * @throws IOException if a class path entry cannot be read
   */
  public static synchronized Octets ofThisProcess() throws IOException {
    Octets known = ours;
    if (known == null) {
      known = read();
      ours = known;
    }
    return known;
  }

  /** Computes the hash in advance. Errors are left for {@link #ofThisProcess} to report. */
  public static void readAhead() {
    try {
      var _ = ofThisProcess();
    } catch (IOException e) {
      LOG.debug("could not hash the software in advance", e);
    }
  }

  private static Octets read() throws IOException {
    List<Path> files = new ArrayList<>();
    for (String entry : System.getProperty("java.class.path").split(File.pathSeparator, -1)) {
      if (entry.isEmpty()) {
        throw new IOException(
            "cannot hash the software: the class path has an empty entry, which means the"
                + " current directory; remove it");
      }
      Path path = Path.of(entry);
      if (Files.isRegularFile(path)) {
        files.add(path);
      } else if (Files.isDirectory(path)) {
        try (Stream<Path> tree = Files.walk(path, FileVisitOption.FOLLOW_LINKS)) {
          tree.filter(Files::isRegularFile).forEach(files::add);
        }
      }
    }
    return of(files);
  }

  static Octets of(List<Path> files) throws IOException {
    MessageDigest whole = sha256();
    List<Path> sorted = new ArrayList<>(files);
    sorted.sort(
        Comparator.comparing((Path file) -> String.valueOf(file.getFileName()))
            .thenComparing(Path::toString));
    for (Path file : sorted) {
      try (InputStream in = Files.newInputStream(file)) {
        add(whole, String.valueOf(file.getFileName()), hash(in));
      }
    }
    return Octets.of(whole.digest());
  }

  /** Returns the software hash of a class path, given the {@link #hash} of each file by name. */
  public static Octets of(Map<String, Octets> files) {
    MessageDigest whole = sha256();
    new TreeMap<>(files).forEach((name, content) -> add(whole, name, content));
    return Octets.of(whole.digest());
  }

  private static void add(MessageDigest whole, String name, Octets content) {
    whole.update(Octets.of(name.getBytes(StandardCharsets.UTF_8)).sha256().toByteArray());
    whole.update(content.toByteArray());
  }

  /** Returns the SHA-256 of the rest of a stream, and leaves the stream open. */
  public static Octets hash(InputStream in) throws IOException {
    MessageDigest digest = sha256();
    byte[] chunk = new byte[CHUNK];
    for (int read = in.read(chunk); read >= 0; read = in.read(chunk)) {
      digest.update(chunk, 0, read);
    }
    return Octets.of(digest.digest());
  }

  private static MessageDigest sha256() {
    try {
      return MessageDigest.getInstance("SHA-256");
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("every JDK has SHA-256", e);
    }
  }
}
