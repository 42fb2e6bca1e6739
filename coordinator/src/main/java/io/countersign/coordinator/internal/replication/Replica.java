package io.countersign.coordinator.internal.replication;

import io.countersign.coordinator.internal.ca.CaStorage;
import io.countersign.coordinator.internal.ca.ReplicatedCaStorage;
import io.countersign.coordinator.journal.internal.JournalFrames;
import io.countersign.protocol.internal.io.DurableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/**
 * One coordinator's copy of the data that the Raft group replicates: the journal of events, the CA
 * database and the archives of both. The files are those that a single coordinator has, and hold
 * only what the group has committed.
 *
 * <p>Applying changes again that the files already have leads to the same files. So a member may
 * replay its log from any earlier entry, after a crash or after copying a replica that was in use.
 *
 * @param folder the journal's directory
 * @param values the files of the CA database
 * @param known decides which events the journal takes
 */
public record Replica(
    Path folder, JournalFrames journal, CaStorage values, JournalFrames.EventFilter known) {
  private static final Pattern ARCHIVE =
      Pattern.compile(
          "archive-[0-9A-Za-z-]{1,80}\\.journal|"
              + ReplicatedCaStorage.ARCHIVE_FOLDER
              + "/[0-9a-z]{1,140}/[0-9a-f]{32}");

  /**
   * Decodes and checks a batch of the log.
   *
   * @throws IOException if a member could not apply it safely
   */
  List<Change> readLogged(byte[] batch) throws IOException {
    List<Change> changes = read(batch);
    if (changes.stream().anyMatch(Change.ArchivePart.class::isInstance)) {
      throw new IOException("a part of an archive, which only a copy may have");
    }
    return changes;
  }

  /**
   * Decodes and checks a page of another member's replica. Unlike the log, that may have parts of
   * archives.
   */
  List<Change> read(byte[] batch) throws IOException {
    List<Change> changes = Change.decode(batch);
    for (Change change : changes) {
      if (change instanceof Change.Append append) {
        journal.check(append.frame(), known);
      } else if (change instanceof Change.Put put) {
        requireNames(put.folder(), put.name());
      } else if (change instanceof Change.Remove remove) {
        requireNames(remove.folder(), remove.name());
      } else if (change instanceof Change.ArchivePart part && !isArchive(part.path())) {
        throw new IOException("a file that is no archive");
      }
    }
    return changes;
  }

  private static void requireNames(String folder, String name) throws IOException {
    if (!CaStorage.NAME.matcher(folder).matches() || !CaStorage.NAME.matcher(name).matches()) {
      throw new IOException("a value of the CA database with an invalid name");
    }
  }

  /**
   * Applies checked changes durably.
   *
   * @return false if a frame was skipped, because it does not continue its events
   */
  boolean apply(List<Change> changes) throws IOException {
    List<byte[]> frames = new ArrayList<>();
    for (Change change : changes) {
      if (change instanceof Change.Append append) {
        frames.add(append.frame());
      } else if (change instanceof Change.Put put) {
        values.write(put.folder(), put.name(), put.value());
      } else if (change instanceof Change.Remove remove) {
        remove(remove);
      } else if (change instanceof Change.ArchivePart part) {
        FileTrees.append(folder.resolve(part.path()), part.bytes());
      }
    }
    return journal.appendNew(frames);
  }

  /**
   * Deletes a value and syncs its directory. The storage does not sync a deletion, and the log
   * entry that could repeat it will be purged.
   */
  private void remove(Change.Remove value) throws IOException {
    values.delete(value.folder(), value.name());
    Path directory = folder.resolve(ReplicatedCaStorage.FOLDER).resolve(value.folder());
    if (Files.isDirectory(directory)) {
      DurableFiles.syncDirectory(directory);
    }
  }

  /** Returns true if one of these changes follows events that the journal lacks. */
  boolean lacksEventsBefore(List<Change> changes) throws IOException {
    for (Change change : changes) {
      if (change instanceof Change.Append append && journal.leavesGap(append.frame())) {
        return true;
      }
    }
    return false;
  }

  /** Returns true if no coordinator has stored anything here. */
  boolean isEmpty() throws IOException {
    return journal.isEmpty() && valueFolders().isEmpty() && archivesIn(folder).isEmpty();
  }

  /** Returns the folders of the CA database. */
  List<String> valueFolders() throws IOException {
    return FileTrees.names(folder.resolve(ReplicatedCaStorage.FOLDER)).stream()
        .filter(CaStorage.NAME.asMatchPredicate())
        .toList();
  }

  /** Returns true for the relative path of an archive of requests or of certificates. */
  static boolean isArchive(String path) {
    return ARCHIVE.matcher(path).matches();
  }

  /** Returns the relative paths of the archives of requests and of certificates. */
  static List<String> archivesIn(Path journal) throws IOException {
    List<String> paths = new ArrayList<>(FileTrees.names(journal));
    Path certificates = journal.resolve(ReplicatedCaStorage.ARCHIVE_FOLDER);
    for (String key : FileTrees.names(certificates)) {
      for (String file : FileTrees.names(certificates.resolve(key))) {
        paths.add(String.join("/", ReplicatedCaStorage.ARCHIVE_FOLDER, key, file));
      }
    }
    return paths.stream().filter(Replica::isArchive).toList();
  }
}
