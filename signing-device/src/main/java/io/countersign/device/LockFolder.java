package io.countersign.device;

import io.countersign.protocol.engine.ShareFileException;
import io.countersign.protocol.engine.ShareSealing;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.internal.io.DurableFiles;
import io.countersign.protocol.internal.unlock.LockFile;
import io.countersign.protocol.thresholdrsa.Octets;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * File access for the locks in a device's share directory. It moves share files into and out of a
 * {@link LockFile}, always writing the new form before it destroys the old. Handles no secret.
 */
final class LockFolder {
  private static final String SUFFIX = ".lock";
  private static final long BYTES_MAX = 64L << 20;

  private final Path folder;
  private final ShareFiles shares;

  LockFolder(Path folder) {
    this.folder = folder;
    this.shares = new ShareFiles(folder);
  }

  /** Returns the names of the keys that have a lock file. */
  List<String> keys() throws IOException {
    return names().stream()
        .filter(name -> name.endsWith(SUFFIX))
        .map(name -> name.substring(0, name.length() - SUFFIX.length()))
        .toList();
  }

  boolean has(String key) {
    return Files.exists(path(key), LinkOption.NOFOLLOW_LINKS);
  }

  LockFile read(String key) throws IOException {
    if (Files.size(path(key)) > BYTES_MAX) {
      throw new IOException(path(key) + " is too large for a lock file");
    }
    return LockFile.read(Files.readAllBytes(path(key)));
  }

  /** Returns the {@link LockFile#sample} of any readable lock. */
  Optional<byte[]> sample() throws IOException {
    for (String key : keys()) {
      try {
        Octets sample = read(key).sample();
        if (sample.length() > 0) {
          return Optional.of(sample.toByteArray());
        }
      } catch (EvidenceException | NoSuchFileException unreadable) {
        // The key's state reports it.
      }
    }
    return Optional.empty();
  }

  /** Replaces a key's lock file atomically, and then overwrites the former content. */
  void write(String key, LockFile lock) throws IOException {
    shares.createFolder();
    if (!has(key)) {
      DurableFiles.replace(path(key), Json.write(lock));
      return;
    }
    try (FileChannel former =
        FileChannel.open(path(key), StandardOpenOption.WRITE, LinkOption.NOFOLLOW_LINKS)) {
      DurableFiles.replace(path(key), Json.write(lock));
      DurableFiles.writeAndSync(former, new byte[(int) Math.min(former.size(), BYTES_MAX)]);
    }
  }

  /** Destroys a key's lock file. It is renamed first, so a crash leaves no damaged lock. */
  void delete(String key) throws IOException {
    Path spare = folder.resolve(key + SUFFIX + ".new");
    if (has(key)) {
      DurableFiles.move(path(key), spare);
    }
    destroy(spare);
  }

  /** Reads the share files of a key, of any epoch, that only the passphrase protects. */
  Map<String, byte[]> unlocked(String key) throws IOException {
    Map<String, byte[]> found = new HashMap<>();
    for (String name : names()) {
      if (name.matches(Pattern.quote(key) + "-[a-z]+-\\p{Nd}+-[0-9a-f]{8}\\.share")) {
        found.put(name, shares.read(folder.resolve(name)));
      }
    }
    return found;
  }

  /** Destroys the files that a lock holds, and copies of them that a crash left while writing. */
  void destroyUnlocked(LockFile lock) throws IOException {
    // Such a copy may be a hard link, so choose before anything is overwritten.
    List<String> chosen = new ArrayList<>();
    for (String name : names()) {
      if (lock.files().containsKey(name) || (name.startsWith(".share-") && isIn(lock, name))) {
        chosen.add(name);
      }
    }
    for (String name : chosen) {
      destroy(folder.resolve(name));
    }
  }

  private boolean isIn(LockFile lock, String name) throws IOException {
    try {
      String keyId = ShareSealing.labelOf(shares.read(folder.resolve(name))).keyId();
      return lock.files().keySet().stream().anyMatch(of(keyId));
    } catch (ShareFileException | NoSuchFileException noShare) {
      return false;
    }
  }

  /** Writes share files. It replaces what an interrupted locking left of them. */
  void restore(Map<String, byte[]> files) throws IOException {
    shares.createFolder();
    for (Map.Entry<String, byte[]> file : files.entrySet()) {
      Path path = folder.resolve(file.getKey());
      Files.deleteIfExists(path);
      shares.write(path, file.getValue());
    }
  }

  /** Matches the names of one sharing's files. Their labels hold the whole id. */
  static Predicate<String> of(String keyId) {
    String ending = "-" + keyId.substring(0, 8) + ".share";
    return name -> name.endsWith(ending);
  }

  private void destroy(Path file) throws IOException {
    if (Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS)) {
      try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
        DurableFiles.writeAndSync(channel, new byte[(int) Math.min(channel.size(), BYTES_MAX)]);
      }
    }
    if (Files.deleteIfExists(file)) {
      DurableFiles.syncDirectory(folder);
    }
  }

  private Path path(String key) {
    return folder.resolve(key + SUFFIX);
  }

  private List<String> names() throws IOException {
    if (!Files.isDirectory(folder)) {
      return List.of();
    }
    try (Stream<Path> files = Files.list(folder)) {
      return files.map(file -> file.getFileName().toString()).toList();
    }
  }
}
