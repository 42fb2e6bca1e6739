package io.countersign.agent.internal.held;

import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.evidence.Name;
import io.countersign.protocol.internal.io.DurableFiles;
import io.countersign.protocol.thresholdrsa.Enc;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The folder of a node's held keys and invitations. The node reads it for each call, so its
 * operator can invite and destroy while it runs. Methods throw {@link UncheckedIOException} if the
 * disk fails.
 */
public final class HeldFolder {
  /** The folder's usual name in a node's directory. */
  public static final String NAME = "held";

  private static final String KEY = ".key";
  private static final String DESTROYED = ".destroyed";
  private static final String INVITATION = ".invitation";
  private static final int CODE_DIGITS = 32;

  private final Path folder;

  /** A key in the folder. */
  public record Entry(String name, String serial) {}

  private record Invitation(long until) {}

  private interface Io<T> {
    T run() throws IOException;
  }

  public HeldFolder(Path folder) {
    this.folder = folder;
  }

  /** Returns a code with which one key can be created under this name. Only its hash is stored. */
  public String invite(String name, Instant until) {
    String code = Derivations.random().hex().substring(0, CODE_DIGITS);
    replace(invitation(name, code), Json.write(new Invitation(until.getEpochSecond())));
    return code;
  }

  /**
   * Uses up an invitation.
   *
   * @throws EvidenceException if there is none for this name and code, or it has expired
   */
  public void redeem(String name, String code, Instant now) {
    Path file = invitation(name, code);
    Optional<Invitation> found = read(file, Invitation.class);
    boolean taken = found.isPresent() && erase(file);
    if (!taken || now.getEpochSecond() > found.get().until()) {
      throw new EvidenceException(
          "held:invitation",
          "the invitation is not for %s, was used or has expired: ask the node's operator for another"
              .formatted(name));
    }
  }

  private Path invitation(String name, String code) {
    Enc both = Derivations.label("invitation").text(Name.require("agent", name)).text(code);
    return folder.resolve(both.sha256().hex() + INVITATION);
  }

  /** Returns the keys whose files can be read. */
  public List<Entry> list() {
    return keys().stream().map(key -> new Entry(key.name(), key.serial())).toList();
  }

  /** Destroys every key of a person (P6) and returns the serials. The node logs it when it runs. */
  public List<String> destroy(String name) {
    List<String> serials =
        list().stream().filter(one -> one.name().equals(name)).map(Entry::serial).toList();
    for (String serial : serials) {
      // The mark comes first: the node may be about to write the key again.
      replace(folder.resolve(serial + DESTROYED), Json.write(new Entry(name, serial)));
      erase(serial);
    }
    return serials;
  }

  /** Returns the keys that the operator has destroyed and the node has not yet logged. */
  List<Entry> marked() {
    return all(DESTROYED, Entry.class);
  }

  boolean isMarked(String serial) {
    return Files.exists(folder.resolve(serial + DESTROYED));
  }

  void unmark(String serial) {
    boolean unused = erase(folder.resolve(serial + DESTROYED));
  }

  List<StoredKey> keys() {
    return all(KEY, StoredKey.class);
  }

  Optional<StoredKey> key(String serial) {
    return read(folder.resolve(serial + KEY), StoredKey.class);
  }

  void write(StoredKey key) {
    replace(folder.resolve(key.serial() + KEY), Json.write(key));
  }

  /** Overwrites and deletes a key's file, and what an interrupted write has left. */
  void erase(String serial) {
    for (String suffix : List.of(KEY + ".new", KEY)) {
      boolean unused = erase(folder.resolve(serial + suffix));
    }
  }

  private static boolean erase(Path file) {
    return io(
        () -> {
          try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
            DurableFiles.writeAndSync(channel, new byte[Math.toIntExact(channel.size())]);
            Files.delete(file);
          } catch (NoSuchFileException gone) {
            return false;
          }
          DurableFiles.syncParent(file);
          return true;
        });
  }

  private <T> List<T> all(String suffix, Class<T> type) {
    if (!Files.isDirectory(folder)) {
      return List.of();
    }
    List<Path> files =
        io(
            () -> {
              try (Stream<Path> all = Files.list(folder)) {
                return all.filter(file -> file.toString().endsWith(suffix)).sorted().toList();
              }
            });
    return files.stream().flatMap(file -> read(file, type).stream()).toList();
  }

  /** A damaged file counts as missing, so that it does not stop the other keys. */
  private static <T> Optional<T> read(Path file, Class<T> type) {
    return io(
        () -> {
          try {
            return Optional.of(Json.read("held-key", Files.readAllBytes(file), type));
          } catch (NoSuchFileException | EvidenceException unusable) {
            return Optional.empty();
          }
        });
  }

  private void replace(Path file, byte[] content) {
    try {
      if (!Files.isDirectory(folder)) {
        Files.createDirectories(folder, DurableFiles.PRIVATE_DIRECTORY);
        DurableFiles.syncParent(folder);
      }
      DurableFiles.replace(file, content);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static <T> T io(Io<T> action) {
    try {
      return action.run();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
