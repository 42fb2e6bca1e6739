package io.countersign.coordinator.internal.replication;

import io.countersign.coordinator.internal.ca.CaStorage;
import io.countersign.coordinator.internal.ca.ReplicatedCaStorage;
import io.countersign.coordinator.journal.internal.JournalFrames;
import io.countersign.protocol.internal.io.DurableFiles;
import io.countersign.protocol.internal.io.FileAccess;
import io.countersign.protocol.internal.text.Causes;
import io.countersign.protocol.thresholdrsa.Octets;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.channels.ClosedByInterruptException;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The files of one coordinator's CA database, with a checksum for each. A read that finds a file
 * changed or lost first fetches a good copy from another coordinator, so its caller notices
 * nothing. Thread-safe.
 *
 * <p>Each checksum has a small file of its own, which is found without an index in memory. A value
 * without one, as after an upgrade or a copy of the whole database, gets it when it is first read.
 */
final class CheckedValues implements CaStorage {
  private static final Logger LOG = LoggerFactory.getLogger(CheckedValues.class);

  /**
   * The folders without checksums. Members delete their files outside the log, and check each when
   * they use it.
   */
  private static final Set<String> UNCHECKED = Set.of(GroupRecords.FOLDER, GroupArchiving.PLANS);

  private static final int CHECKSUM_DIGITS = 32;

  /** Stands for the checksum of a file that does not exist, and for a missing checksum. */
  private static final String NONE = "";

  /** Stands for the checksum of a file that the disk cannot read. */
  private static final String UNREADABLE = "unreadable";

  /** Opening a small file costs a disk about as much as reading this. */
  private static final int LEAST_READ_BYTES = 16 * 1024;

  private final Replica replica;
  private final CaStorage files;
  private final Path checksums;
  private final PeerFiles peers;
  private final DiskHealth disk;
  private final BooleanSupplier isCaughtUp;

  /** A value as it was read, with the checksum that it has and the one that it should have. */
  private record Reading(Optional<byte[]> value, String actual, String expected) {
    boolean isSound() {
      return actual.equals(expected);
    }
  }

  /**
   * Creates the checked form of a replica's values.
   *
   * @param isCaughtUp false while the log may still repeat a write that a crash has interrupted
   */
  CheckedValues(Replica replica, PeerFiles peers, DiskHealth disk, BooleanSupplier isCaughtUp) {
    this.replica = replica;
    this.files = replica.values();
    this.checksums = new MemberFolder(replica.folder()).checksums();
    this.peers = peers;
    this.disk = disk;
    this.isCaughtUp = isCaughtUp;
  }

  /**
   * Returns a value, after repairing it if necessary. If no good copy is found, it returns the
   * damaged bytes, and {@code status} names the file.
   */
  @Override
  public Optional<byte[]> read(String folder, String name) throws IOException {
    if (isChecked(folder)) {
      Reading reading = check(folder, name);
      if (reading.isSound()) {
        return reading.value();
      }
    }
    return files.read(folder, name);
  }

  /** Returns a value for another coordinator, and throws instead of passing damage on. */
  Optional<byte[]> readSound(String folder, String name) throws IOException {
    if (!isChecked(folder)) {
      return files.read(folder, name);
    }
    Reading reading = check(folder, name);
    if (!reading.isSound()) {
      throw new IOException("the sender's " + path(folder, name) + " is damaged");
    }
    return reading.value();
  }

  private boolean isChecked(String folder) {
    return !UNCHECKED.contains(folder) && isCaughtUp.getAsBoolean();
  }

  /** Reads every value, which repairs those that are damaged. */
  void checkAll(Pace pace) throws IOException {
    for (String folder : knownFolders()) {
      forEachKnownName(
          folder,
          name -> {
            int bytes =
                isChecked(folder) ? check(folder, name).value().map(it -> it.length).orElse(0) : 0;
            pace.afterReading(Math.max(bytes, LEAST_READ_BYTES));
          });
    }
  }

  /** Reads a value, and repairs it if that is needed and possible. */
  private Reading check(String folder, String name) throws IOException {
    Reading reading = readFile(folder, name);
    if (!reading.isSound()) {
      reading = readBetweenWrites(folder, name);
    }
    if (!reading.isSound()) {
      repair(folder, name, reading);
      reading = readBetweenWrites(folder, name);
    }
    disk.setUnrepaired(path(folder, name), !reading.isSound());
    return reading;
  }

  private Reading readFile(String folder, String name) throws IOException {
    String expected = storedChecksum(folder, name);
    try {
      Optional<byte[]> value = files.read(folder, name);
      return new Reading(value, checksumOf(value), expected);
    } catch (AccessDeniedException | ClosedByInterruptException noDamage) {
      throw noDamage;
    } catch (IOException badSector) {
      return new Reading(Optional.empty(), UNREADABLE, expected);
    }
  }

  /** Reads a value while no write is under way, and gives it a checksum if it has none. */
  private synchronized Reading readBetweenWrites(String folder, String name) throws IOException {
    Reading reading = readFile(folder, name);
    if (reading.expected().equals(NONE) && reading.value().isPresent()) {
      storeChecksum(folder, name, reading.actual());
      return new Reading(reading.value(), reading.actual(), reading.actual());
    }
    return reading;
  }

  /**
   * Replaces a value by a peer's that has the right checksum. If instead all peers have what this
   * coordinator has, the checksum is wrong, as after a time with a release that keeps none.
   */
  private void repair(String folder, String name, Reading damaged) throws IOException {
    List<String> others = peers.others().get();
    int agreeing = 0;
    for (String peer : others) {
      Optional<byte[]> copy;
      try {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        boolean found = peers.fetch(peer, path(folder, name), JournalFrames.MAX_BYTES, bytes);
        copy = found ? Optional.of(bytes.toByteArray()) : Optional.empty();
      } catch (IOException e) {
        LOG.debug("{} did not send {}: {}", peer, path(folder, name), Causes.of(e));
        continue;
      }
      if (copy.isPresent() && checksumOf(copy).equals(damaged.expected())) {
        replace(folder, name, copy.get(), damaged);
        return;
      }
      agreeing += checksumOf(copy).equals(damaged.actual()) ? 1 : 0;
    }
    if (agreeing > 0 && agreeing == others.size()) {
      correctChecksum(folder, name, damaged);
    }
  }

  private synchronized void replace(String folder, String name, byte[] good, Reading damaged)
      throws IOException {
    if (isUnchanged(folder, name, damaged)) {
      String path = path(folder, name);
      String damage = damaged.actual().equals(NONE) ? " was lost" : " was damaged";
      new SetAside(replica.folder()).keepDamaged(replica.folder().resolve(path), path + damage);
      files.write(folder, name, good);
    }
  }

  private synchronized void correctChecksum(String folder, String name, Reading damaged)
      throws IOException {
    if (isUnchanged(folder, name, damaged)) {
      storeChecksum(folder, name, damaged.actual());
    }
  }

  /** Returns false if the group has written the value since it was read. */
  private boolean isUnchanged(String folder, String name, Reading earlier) throws IOException {
    Reading now = readFile(folder, name);
    return isChecked(folder)
        && now.expected().equals(earlier.expected())
        && now.actual().equals(earlier.actual());
  }

  @Override
  public synchronized void write(String folder, String name, byte[] value) throws IOException {
    if (!UNCHECKED.contains(folder)) {
      storeChecksum(folder, name, checksumOf(Optional.of(value)));
      DurableFiles.syncDirectory(checksums.resolve(folder));
    }
    files.write(folder, name, value);
    disk.setUnrepaired(path(folder, name), false);
  }

  @Override
  public synchronized void delete(String folder, String name) throws IOException {
    if (Files.deleteIfExists(checksums.resolve(folder).resolve(name))) {
      DurableFiles.syncDirectory(checksums.resolve(folder));
    }
    files.delete(folder, name);
    disk.setUnrepaired(path(folder, name), false);
  }

  private String storedChecksum(String folder, String name) throws IOException {
    return FileTrees.read(checksums.resolve(folder).resolve(name))
        .map(text -> new String(text, StandardCharsets.US_ASCII))
        .orElse(NONE);
  }

  /**
   * Replaces a checksum, without syncing it. A crash may leave it empty or missing, which does no
   * harm.
   */
  private void storeChecksum(String folder, String name, String checksum) throws IOException {
    Path file = FileTrees.createDirectory(checksums.resolve(folder)).resolve(name);
    Files.deleteIfExists(file);
    if (!checksum.equals(NONE)) {
      Files.writeString(Files.createFile(file, FileAccess.privateFile(file)), checksum);
    }
  }

  private static String checksumOf(Optional<byte[]> value) {
    return value.map(it -> Octets.of(it).sha256().hex().substring(0, CHECKSUM_DIGITS)).orElse(NONE);
  }

  private static String path(String folder, String name) {
    return String.join("/", ReplicatedCaStorage.FOLDER, folder, name);
  }

  /** Returns the folders, including those that are lost. */
  SortedSet<String> knownFolders() throws IOException {
    SortedSet<String> folders = new TreeSet<>(replica.valueFolders());
    folders.addAll(FileTrees.names(checksums));
    return folders;
  }

  /** Passes each name in a folder to the action, including those whose files are lost. */
  void forEachKnownName(String folder, NameAction action) throws IOException {
    files.forEachName(folder, action);
    if (Files.isDirectory(checksums.resolve(folder))) {
      try (DirectoryStream<Path> stored = Files.newDirectoryStream(checksums.resolve(folder))) {
        for (Path checksum : stored) {
          String name = String.valueOf(checksum.getFileName());
          if (Files.notExists(replica.folder().resolve(path(folder, name)))) {
            action.accept(name);
          }
        }
      } catch (DirectoryIteratorException e) {
        throw new IOException(e);
      }
    }
  }

  @Override
  public void forEachName(String folder, NameAction action) throws IOException {
    files.forEachName(folder, action);
  }

  @Override
  public String generation(String folder) throws IOException {
    return files.generation(folder);
  }

  @Override
  public void close() {}
}
