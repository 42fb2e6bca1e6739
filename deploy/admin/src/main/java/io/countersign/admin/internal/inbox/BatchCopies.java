package io.countersign.admin.internal.inbox;

import io.countersign.admin.AdminException;
import io.countersign.admin.AdminException.Reason;
import io.countersign.client.internal.PendingRequests;
import io.countersign.client.internal.format.DetachedSignatures;
import io.countersign.client.internal.formats.KeyFacts;
import io.countersign.deploy.review.internal.CopyComparison;
import io.countersign.deploy.review.internal.CopyComparison.Verdict;
import io.countersign.deploy.review.internal.FileClaim;
import io.countersign.deploy.review.internal.MandateReview;
import io.countersign.deploy.review.internal.SafeText;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.evidence.internal.request.Batch;
import io.countersign.protocol.evidence.internal.request.Mandate;
import io.countersign.protocol.internal.subject.NamedFile;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.wire.Wire;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** The comparison of the entries of a batch with the files of the same names below a directory. */
final class BatchCopies {
  private static final int MOST_FILES = 100_000;

  private static final int MOST_NAMED = 20;

  private record Compared(Path copy, CopyComparison result) {}

  private BatchCopies() {}

  /**
   * Returns the matches by slot. Only an entry whose whole meaning is on the sheet may have no
   * file.
   *
   * @throws AdminException that names the files which are missing or differ
   */
  static Map<Integer, CopyComparison> confirm(
      Ring ring, Mandate batch, KeyFacts key, Path directory) throws IOException {
    Map<String, Set<Path>> files = files(directory);
    List<Batch.Entry> entries = ((Batch) batch.terms()).entries();
    Map<Integer, CopyComparison> confirmed = new HashMap<>();
    List<String> wrong = new ArrayList<>();
    List<String> unknown = new ArrayList<>();
    for (int slot = 0; slot < entries.size(); slot++) {
      SigningRequest entry = batch.entries().get(slot);
      Optional<Octets> content = entries.get(slot).enclosed();
      Map<Verdict, Compared> found = compare(entry, key, content, files);
      Compared same = found.get(Verdict.MATCHES);
      Compared other = found.get(Verdict.DIFFERS);
      Compared unclear = found.get(Verdict.UNKNOWN);
      if (same != null) {
        confirmed.put(slot, same.result());
      } else if (other != null) {
        wrong.add(
            "%s is not the document of %s%s"
                .formatted(
                    SafeText.line(other.copy().toString()),
                    label(slot, entry),
                    other.result().because()));
      } else if (unclear != null) {
        unknown.add("%s (%s)".formatted(label(slot, entry), unclear.result().detail()));
      } else if (FileClaim.needsCopy(entry) || !MandateReview.isShown(ring, batch, slot)) {
        wrong.add(
            "the batch has %s, and %s has no such file".formatted(label(slot, entry), directory));
      }
    }
    if (!wrong.isEmpty()) {
      throw new AdminException(Reason.INTEGRITY, some(wrong) + ": nothing is signed");
    }
    if (!unknown.isEmpty()) {
      throw new AdminException(
          Reason.LOCAL,
          "your copy cannot be compared with %s: ask the requester to send it as a request of its own"
              .formatted(some(unknown)));
    }
    return confirmed;
  }

  /** Compares the files of an entry's name, until one matches without a warning. */
  private static Map<Verdict, Compared> compare(
      SigningRequest entry, KeyFacts key, Optional<Octets> content, Map<String, Set<Path>> files)
      throws IOException {
    Set<Path> copies = new LinkedHashSet<>(files.getOrDefault(NamedFile.nameOf(entry), Set.of()));
    if (entry.subject() == null) {
      copies.addAll(files.getOrDefault(entry.name(), Set.of()));
    }
    Map<Verdict, Compared> found = new EnumMap<>(Verdict.class);
    for (Path copy : copies) {
      CopyComparison result = CopyComparison.of(entry, key, content, copy);
      found.put(result.verdict(), new Compared(copy, result));
      if (result.verdict() == Verdict.MATCHES && result.warnings().isEmpty()) {
        break;
      }
    }
    return found;
  }

  private static String some(List<String> problems) {
    int more = problems.size() - MOST_NAMED;
    return String.join(";\n", problems.stream().limit(MOST_NAMED).toList())
        + (more > 0 ? ";\nand " + more + " more" : "");
  }

  /**
   * @throws AdminException if an entry would need a copy as a request of its own
   */
  static void requireNoneNeeded(Mandate batch) {
    List<Batch.Entry> entries = ((Batch) batch.terms()).entries();
    for (int slot = 0; slot < entries.size(); slot++) {
      SigningRequest entry = batch.entries().get(slot);
      boolean large =
          entry.size() == SigningRequest.SIZE_UNKNOWN || entry.size() > Wire.MAX_CONTENT;
      if ((large && entries.get(slot).enclosed().isEmpty()) || FileClaim.needsCopy(entry)) {
        throw new AdminException(
            Reason.LOCAL,
            "only the digest of %s was sent: name the directory of your copies with --document DIR"
                .formatted(label(slot, entry) + ","));
      }
    }
  }

  private static String label(int slot, SigningRequest entry) {
    return "entry " + (slot + 1) + ", " + SafeText.line(NamedFile.nameOf(entry));
  }

  /** Lists the files by name. The requester chose the entries' names, so none is used as a path. */
  static Map<String, Set<Path>> files(Path directory) throws IOException {
    Map<String, Set<Path>> byName = new HashMap<>();
    try (Stream<Path> walk = Files.walk(directory.toRealPath())) {
      Iterator<Path> paths = walk.iterator();
      for (int seen = 0; paths.hasNext(); seen++) {
        if (seen == MOST_FILES) {
          throw new AdminException(
              Reason.LOCAL,
              directory + " holds more than " + MOST_FILES + " files: name a smaller directory");
        }
        Path path = paths.next();
        if (Files.isRegularFile(path)) {
          for (String name :
              List.of(String.valueOf(path.getFileName()), DetachedSignatures.shortName(path))) {
            byName
                .computeIfAbsent(PendingRequests.printable(name), unused -> new LinkedHashSet<>())
                .add(path);
          }
        }
      }
    } catch (UncheckedIOException e) {
      throw e.getCause();
    }
    return byName;
  }
}
