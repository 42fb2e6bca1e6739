package io.countersign.coordinator.internal.ca;

import io.countersign.protocol.thresholdrsa.Octets;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Lets the compatibility tests read a coordinator's archive of certificates. */
public final class StoredArchive {
  private StoredArchive() {}

  /** Returns the certificates of all keys, X.509 and OpenSSH. */
  public static List<Octets> certificates(Path archive) throws IOException {
    List<Octets> found = new ArrayList<>();
    try (Stream<Path> paths = Files.walk(archive)) {
      for (Path file : paths.filter(Files::isRegularFile).toList()) {
        String id = file.getFileName().toString();
        for (ArchiveFile.Item item : ArchiveFile.read(file.getParent(), id).items()) {
          found.add(item.entry().der());
        }
      }
    }
    return found;
  }
}
