package io.countersign.admin.internal.signing;

import io.countersign.admin.AdminException;
import io.countersign.admin.AdminException.Reason;
import io.countersign.admin.internal.file.OutputFile;
import io.countersign.deploy.config.internal.TextFile;
import io.countersign.protocol.evidence.Hex;
import io.countersign.protocol.internal.policy.ReleasePart;
import io.countersign.protocol.thresholdrsa.Octets;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * The one-line file that records the latest finished release of a signing list: the release's id,
 * then a digest of what it was made from. A list with {@code after} reads it to learn which release
 * it follows.
 *
 * <p>The file is named after the list. Lists of one name may share the directory {@code evidence},
 * so a list that is not directly in the working directory also has a receipt that is named after
 * its path.
 *
 * @param list the list's file
 */
record ListReceipt(Path list, Path evidence) {
  private static final int MAX_BYTES = 256;
  private static final int PATH_DIGITS = 8;

  /** Returns the files to which the receipt is written. No other list writes the first. */
  List<Path> files() {
    String path =
        ListedFiles.portable(
            ListedFiles.absolute(Path.of("")).relativize(ListedFiles.absolute(list)));
    if (!path.contains("/")) {
      return List.of(byName());
    }
    String digest = Octets.of(path.getBytes(StandardCharsets.UTF_8)).sha256().hex();
    Path byPath =
        evidence.resolve(list.getFileName() + "." + digest.substring(0, PATH_DIGITS) + ".release");
    // If the working directory has a list of the same name, the plain receipt is that list's.
    return Files.exists(list.getFileName()) ? List.of(byPath) : List.of(byPath, byName());
  }

  /** Returns those of the {@link #files} that hold nothing but an id and a digest. */
  List<Path> wellFormed() throws IOException {
    List<Path> all = new ArrayList<>();
    for (Path file : files()) {
      if (Files.isRegularFile(file)
          && Files.size(file) <= MAX_BYTES
          && Files.readString(file, StandardCharsets.ISO_8859_1)
              .matches("[0-9a-f]{32}( [0-9a-f]{64})?\r?\n?")) {
        all.add(file);
      }
    }
    return all;
  }

  Path byName() {
    return evidence.resolve(list.getFileName() + ".release");
  }

  /**
   * Returns the line, or nothing if there is no receipt. Earlier releases wrote only {@link
   * #byName}.
   */
  String read() throws IOException {
    Path file = files().stream().filter(Files::isRegularFile).findFirst().orElse(byName());
    return Files.isRegularFile(file) ? TextFile.line(file, MAX_BYTES) : "";
  }

  /** Returns the release's id, for the list of the next round. */
  String release(SigningList next) throws IOException {
    String id = read().split(" ", 2)[0];
    if (!Hex.spells(id, ReleasePart.ID_BYTES)) {
      throw new AdminException(
          Reason.LOCAL,
          "%s has 'after', but %s is missing or damaged: collect the previous round here first"
              .formatted(next.file(), byName()));
    }
    return id;
  }

  /** Checks that the receipt can be written, and returns its destinations. */
  List<OutputFile> outputs() throws IOException {
    List<OutputFile> all = new ArrayList<>();
    for (Path file : files()) {
      all.add(ListedJobs.output(evidence, file, /* force= */ true, List.of()));
    }
    return all;
  }
}
