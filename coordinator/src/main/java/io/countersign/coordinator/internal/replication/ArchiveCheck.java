package io.countersign.coordinator.internal.replication;

import io.countersign.coordinator.internal.ca.CertificateArchive;
import io.countersign.coordinator.internal.retention.ArchiveBatch;
import io.countersign.coordinator.journal.JournalArchive;
import io.countersign.protocol.internal.io.DurableFiles;
import io.countersign.protocol.internal.io.FileAccess;
import io.countersign.protocol.internal.io.FreeSpace;
import io.countersign.protocol.internal.text.Causes;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads a coordinator's archives of requests and certificates, and replaces a damaged one by
 * another coordinator's. An archive carries its own checksums. A missing archive is not damage,
 * because operators move old archives away.
 */
record ArchiveCheck(PeerFiles peers, DiskHealth disk) implements Scrubber.Check {
  private static final Logger LOG = LoggerFactory.getLogger(ArchiveCheck.class);

  /**
   * Checks and repairs each archive, and stops reporting damaged ones that have been moved away.
   */
  @Override
  public void run(Pace pace) throws IOException {
    Path journal = peers.journal();
    List<String> archives = Replica.archivesIn(journal);
    for (String path : archives) {
      boolean sound = !isDamaged(journal.resolve(path), pace) || repair(path, pace);
      disk.setUnrepaired(path, !sound);
    }
    for (String path : disk.unrepaired()) {
      if (Replica.isArchive(path) && !archives.contains(path)) {
        disk.setUnrepaired(path, false);
      }
    }
  }

  /** Returns true if an archive fails its checksums, or the disk cannot read it. */
  private static boolean isDamaged(Path archive, Pace pace) throws IOException {
    try {
      if (ArchiveBatch.isArchive(String.valueOf(archive.getFileName()))) {
        JournalArchive.verify(archive, pace::afterReading);
      } else {
        pace.afterReading(Files.size(archive));
        CertificateArchive.verify(archive);
      }
      return false;
    } catch (NoSuchFileException movedAway) {
      return false;
    } catch (InterruptedIOException | AccessDeniedException noDamage) {
      throw noDamage;
    } catch (IOException damage) {
      return true;
    }
  }

  /** Replaces an archive by the first good copy, and returns false if no peer has one. */
  private boolean repair(String path, Pace pace) throws IOException {
    Path journal = peers.journal();
    Path archive = journal.resolve(path);
    Path directory = new MemberFolder(journal).arrivingArchive();
    // The copy keeps the archive's name, by which its format is known.
    Path copy = directory.resolve(String.valueOf(archive.getFileName()));
    try {
      for (String peer : peers.others().get()) {
        FileTrees.delete(directory);
        FileTrees.createDirectory(directory);
        if (download(peer, path, copy) && !isDamaged(copy, pace)) {
          new SetAside(journal).keepDamaged(archive, path + " was damaged");
          DurableFiles.move(copy, archive);
          return true;
        }
      }
      return false;
    } finally {
      FileTrees.delete(directory);
    }
  }

  /**
   * Downloads a peer's copy. Returns false if the download fails or the disk has no room for it.
   */
  private boolean download(String peer, String path, Path copy) throws IOException {
    long room = FreeSpace.of(peers.journal()) - CopyReceiver.RESERVE_BYTES;
    try (FileChannel file =
        FileChannel.open(
            copy,
            Set.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE),
            FileAccess.privateFile(copy))) {
      boolean found = peers.fetch(peer, path, room, Channels.newOutputStream(file));
      file.force(true);
      return found;
    } catch (IOException e) {
      LOG.debug("{} did not send {}: {}", peer, path, Causes.of(e));
      return false;
    }
  }
}
