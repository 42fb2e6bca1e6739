package io.countersign.admin.internal.inbox;

import io.countersign.admin.AdminException;
import io.countersign.admin.AdminException.Reason;
import io.countersign.admin.internal.file.DocumentSource;
import io.countersign.client.internal.formats.SigningInputs;
import io.countersign.deploy.client.Document;
import io.countersign.deploy.review.internal.SafeText;
import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.evidence.internal.Batch;
import io.countersign.protocol.evidence.internal.Mandate;
import io.countersign.protocol.thresholdrsa.Octets;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** The comparison of the entries of a batch with the files of the same names below a directory. */
final class BatchCopies {
  private static final int MOST_FILES = 100_000;

  private BatchCopies() {}

  /**
   * Returns the slots whose documents match a file. Only an entry whose content is in the list, and
   * so on the sheet, may have no file.
   *
   * @throws AdminException if a file is missing or differs
   */
  static Set<Integer> confirm(Mandate batch, Path directory) throws IOException {
    Map<String, List<Path>> files = files(directory);
    List<Batch.Entry> entries = ((Batch) batch.terms()).entries();
    Set<Integer> confirmed = new HashSet<>();
    for (int slot = 0; slot < entries.size(); slot++) {
      SigningRequest entry = batch.entries().get(slot);
      List<Path> copies = files.getOrDefault(entry.name(), List.of());
      String which = "entry " + (slot + 1) + ", " + SafeText.line(entry.name());
      if (anyMatches(copies, entry, entries.get(slot).enclosed())) {
        confirmed.add(slot);
      } else if (!copies.isEmpty()) {
        throw new AdminException(
            Reason.INTEGRITY,
            SafeText.line(copies.get(0).toString())
                + " is not the document of "
                + which
                + ": nothing is signed");
      } else if (entries.get(slot).enclosed().isEmpty()) {
        throw new AdminException(
            Reason.INTEGRITY,
            "the batch has "
                + which
                + ", and "
                + directory
                + " has no such file: nothing is signed");
      }
    }
    return confirmed;
  }

  private static boolean anyMatches(
      List<Path> copies, SigningRequest entry, Optional<Octets> content) throws IOException {
    for (Path copy : copies) {
      Document own =
          new DocumentSource(copy.toString()).read(List.of(entry.algorithm().hashAlgorithm()));
      if (entry.matches(own.size(), own.digest(entry.algorithm()))
          || SigningInputs.formatOf(entry, content, copy).isPresent()) {
        return true;
      }
    }
    return false;
  }

  /** Lists the files by name. The requester chose the entries' names, so none is used as a path. */
  private static Map<String, List<Path>> files(Path directory) throws IOException {
    Map<String, List<Path>> byName = new HashMap<>();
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
          byName
              .computeIfAbsent(String.valueOf(path.getFileName()), name -> new ArrayList<>())
              .add(path);
        }
      }
    } catch (UncheckedIOException e) {
      throw e.getCause();
    }
    return byName;
  }
}
