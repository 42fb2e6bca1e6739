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
 * Keeps a spare of each of a coordinator's configuration records, and mends a damaged or lost
 * record from it. The spares are on the coordinator's own disk, because it needs its records to
 * start, and to call the other coordinators. The admin key's signature decides between two files
 * that differ.
 *
 * @param journal the journal's directory
 * @param files gives the file of the record with a number, from 0
 * @param pin the SHA-256 of the payload of record 0
 */
public record SpareRecords(Path journal, LongFunction<Path> files, Octets pin) {
  /** Mends the records before a coordinator loads them. Does nothing if it has no spares. */
  public void restore() throws IOException {
    if (Files.isDirectory(spares())) {
      var _ = mend(Pace.NONE);
    }
  }

  /** Mends the records, and reports one that cannot be mended. */
  void check(Pace pace, DiskHealth disk) throws IOException {
    disk.setUnmended("records", !mend(pace));
  }

  /**
   * Makes each record and its spare equal.
   *
   * @return false if a record is damaged together with its spare
   */
  private boolean mend(Pace pace) throws IOException {
    Chain chain = new Chain(this);
    for (long number = 0; ; number++) {
      Path file = files.apply(number);
      Path spareFile = spares().resolve(number + ".jws");
      Optional<String> own = read(file);
      Optional<String> spare = read(spareFile);
      if (own.isEmpty() && spare.isEmpty()) {
        return true;
      }
      pace.afterReading(2L * own.map(String::length).orElse(0));
      if (own.equals(spare)) {
        continue;
      }
      if (own.isPresent() && (spare.isEmpty() || chain.accepts(number, own.get()))) {
        write(spareFile, own.get());
      } else if (spare.isPresent() && chain.accepts(number, spare.get())) {
        // The journal may be on another disk, which a hard link cannot reach.
        Path aside =
            new SetAside(journal).note(file + (own.isEmpty() ? " was lost" : " was damaged"));
        if (own.isPresent()) {
          write(aside.resolve(String.valueOf(file.getFileName())), own.get());
        }
        write(file, spare.get());
      } else if (own.isEmpty()) {
        Files.delete(spareFile); // The spare no longer fits the chain of records.
      } else {
        return false;
      }
    }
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

    /** Returns true if a text is a valid record with this number. Numbers must not go down. */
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
