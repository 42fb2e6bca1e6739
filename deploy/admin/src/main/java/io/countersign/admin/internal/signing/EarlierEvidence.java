package io.countersign.admin.internal.signing;

import io.countersign.admin.internal.file.OutputFile;
import io.countersign.client.internal.DocumentDigests;
import io.countersign.protocol.evidence.internal.oidc.JobFacts;
import io.countersign.protocol.internal.policy.ReleasePart;
import io.countersign.sheets.internal.evidence.SplitEvidence;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Archives the evidence files of earlier releases, so that signing the same list again does not
 * overwrite the proof of who approved them. The archive has a directory for each release, with the
 * layout of the list's directory {@code evidence}.
 */
record EarlierEvidence(SigningList list) {
  private static final int DIGEST_DIGITS = 16;

  /** Returns the id of the release that evidence claims to be of. */
  static Optional<String> release(SplitEvidence evidence) {
    return evidence
        .parent()
        .map(JobFacts::unverified)
        .flatMap(batch -> ReleasePart.of(batch.request()))
        .map(ReleasePart::release);
  }

  /** Returns the directory of each release. */
  List<Path> folders() throws IOException {
    if (!Files.isDirectory(list.earlierReleases())) {
      return List.of();
    }
    try (Stream<Path> all = Files.list(list.earlierReleases())) {
      return all.filter(Files::isDirectory).sorted().toList();
    }
  }

  /** Returns the place in a release's directory for a file of the directory {@code evidence}. */
  Path place(Path folder, Path file) {
    return folder.resolve(
        ListedFiles.absolute(list.evidence()).relativize(ListedFiles.absolute(file)));
  }

  /**
   * Copies a file into the archive, where it never replaces other content.
   *
   * @param release empty if the file names none
   * @return the directory that has the copy
   */
  Path keep(Path file, Optional<String> release) throws IOException, InterruptedException {
    String digest = DocumentDigests.hash("SHA-256", file).hex().substring(0, DIGEST_DIGITS);
    Path folder = list.earlierReleases().resolve(release.orElse(digest));
    if (Files.exists(place(folder, file)) && Files.mismatch(place(folder, file), file) >= 0) {
      folder = folder.resolveSibling(folder.getFileName() + "-" + digest);
    }
    OutputFile copy =
        ListedJobs.output(list.evidence(), place(folder, file), /* force= */ true, List.of());
    copy.writeStagedPrivately(
        staged -> Files.copy(file, staged, StandardCopyOption.REPLACE_EXISTING));
    return folder;
  }
}
