package io.countersign.coordinator.internal.replication;

import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.internal.io.DurableFiles;
import io.countersign.protocol.thresholdrsa.CheckFailed;
import io.countersign.protocol.thresholdrsa.Octets;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a second copy, the <em>spare</em>, of each of a coordinator's configuration records, and
 * repairs a damaged or lost record from it. The spares are on the coordinator's own disk, because
 * it needs its records to start, and to call the other coordinators. The admin key's signature
 * decides between two files that differ.
 *
 * @param journal the journal's directory
 * @param files gives the file of the record with a number, from 0
 * @param pin the SHA-256 of the payload of record 0
 */
public record SpareRecords(Path journal, LongFunction<Path> files, Octets pin) {
  /** Repairs the records before a coordinator loads them. Does nothing if it has no spares. */
  public void restore() throws IOException {
    if (Files.isDirectory(spares())) {
      var _ = repair(Pace.NONE);
    }
  }

  /** Repairs the records, and reports one that cannot be repaired. */
  void check(Pace pace, DiskHealth disk) throws IOException {
    disk.setUnrepaired("records", !repair(pace));
  }

  /**
   * Makes each record and its spare equal.
   *
   * @return false if a record and its spare are both damaged
   */
  private boolean repair(Pace pace) throws IOException {
    Chain chain = new Chain(this);
    for (long number = 0; ; number++) {
      Optional<String> record = read(files.apply(number));
      Optional<String> spare = read(spareFile(number));
      if (record.isEmpty() && spare.isEmpty()) {
        return true;
      }
      pace.afterReading(2L * record.map(String::length).orElse(0));
      if (!record.equals(spare) && !reconcile(number, record, spare, chain)) {
        return false;
      }
    }
  }

  /**
   * Makes a record and its spare equal, by keeping the one whose signature verifies.
   *
   * @return false if both exist and neither verifies
   */
  private boolean reconcile(
      long number, Optional<String> record, Optional<String> spare, Chain chain)
      throws IOException {
    // A record without a spare is copied unverified: it is new, or there is nothing to choose.
    if (record.isPresent() && (spare.isEmpty() || chain.accepts(number, record.get()))) {
      write(spareFile(number), record.get());
    } else if (spare.isPresent() && chain.accepts(number, spare.get())) {
      replaceRecord(files.apply(number), record, spare.get());
    } else if (record.isEmpty()) {
      // An invalid spare without a record repairs nothing, so the records end before it.
      Files.delete(spareFile(number));
    } else {
      return false;
    }
    return true;
  }

  /** Replaces a damaged or lost record by its spare, and keeps the damaged text. */
  private void replaceRecord(Path file, Optional<String> damaged, String spare) throws IOException {
    Path aside =
        new SetAside(journal).note(file + (damaged.isEmpty() ? " was lost" : " was damaged"));
    if (damaged.isPresent()) {
      // The journal may be on another disk, which a hard link cannot reach.
      write(aside.resolve(String.valueOf(file.getFileName())), damaged.get());
    }
    write(file, spare);
  }

  private Path spareFile(long number) {
    return spares().resolve(number + ".jws");
  }

  private Path spares() {
    return journal.resolve(MemberFolder.NAME + "-records");
  }

  /** Returns a file's bytes as text, or empty if it is lost or the disk cannot read it. */
  private static Optional<String> read(Path file) throws AccessDeniedException {
    try {
      return Optional.of(Files.readString(file, StandardCharsets.ISO_8859_1));
    } catch (AccessDeniedException noDamage) {
      throw noDamage;
    } catch (IOException lost) {
      return Optional.empty();
    }
  }

  private static void write(Path file, String text) throws IOException {
    FileTrees.createDirectory(file.toAbsolutePath().resolveSibling(""));
    DurableFiles.replace(file, text.getBytes(StandardCharsets.ISO_8859_1));
  }

  /** Verifies the records only as far as a decision needs them, and each of them once. */
  private static final class Chain {
    private final SpareRecords records;
    private @Nullable Ring ring;

    Chain(SpareRecords records) {
      this.records = records;
    }

    /** Returns true if a text is a valid record with this number. Call it in ascending order. */
    boolean accepts(long number, String text) throws IOException {
      try {
        if (number == 0) {
          var _ = Ring.pinned(text.strip(), records.pin());
        } else {
          var _ = upTo(number - 1).next(text.strip());
        }
        return true;
      } catch (EvidenceException | CheckFailed invalid) {
        return false;
      }
    }

    /**
     * Verifies and applies the stored records up to this number, and returns the configuration that
     * results.
     */
    private Ring upTo(long number) throws IOException {
      Ring verified = ring == null ? Ring.pinned(stored(0), records.pin()) : ring;
      ring = verified;
      while (verified.sequence() < number) {
        verified.take(verified.next(stored(verified.sequence() + 1)));
      }
      return verified;
    }

    private String stored(long number) throws IOException {
      return read(records.files().apply(number)).orElse("").strip();
    }
  }
}
