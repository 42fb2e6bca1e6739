package io.countersign.admin.internal.signing;

import io.countersign.admin.internal.file.EvidenceFiles;
import io.countersign.admin.internal.file.EvidenceIndex;
import io.countersign.deploy.review.internal.evidence.SplitEvidence;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/**
 * Reads the stored evidence of a signing list, which proves who approved each signature. It is in
 * one of two forms: a file for each signature, or one file for the whole release.
 *
 * @param folder the list's directory {@code evidence}, or one of {@link EarlierEvidence#folders}
 * @param release the file for the whole release, if that form is used
 */
record ListEvidence(SigningList list, Path folder, Optional<EvidenceIndex> release) {
  /** Opens the form that the list names, or the other if only that is there. */
  static ListEvidence open(ListedFiles files, Path folder) throws IOException {
    SigningList list = files.list();
    EarlierEvidence earlier = new EarlierEvidence(list);
    Path file = earlier.place(folder, releaseFile(list));
    boolean useReleaseFile =
        Files.isRegularFile(file)
            && (list.oneEvidenceFile()
                || files.all().stream()
                    .noneMatch(item -> Files.exists(earlier.place(folder, item.evidence()))));
    return new ListEvidence(
        list,
        folder,
        useReleaseFile
            ? Optional.of(new EvidenceIndex(EvidenceFiles.readRelease(file)))
            : Optional.empty());
  }

  static Path releaseFile(SigningList list) {
    return list.evidence().resolve(list.file().getFileName() + ".evidence");
  }

  /** Returns a signature's path in the release's file. */
  static String path(SigningList list, ListedFiles.Item item) {
    return ListedFiles.portable(
        ListedFiles.absolute(list.to()).relativize(ListedFiles.absolute(item.result())));
  }

  /** Returns the file that has a signature's evidence, or should have it. */
  Path file(ListedFiles.Item item) {
    EarlierEvidence earlier = new EarlierEvidence(list);
    Path archived = earlier.place(folder, item.evidence());
    // The archive has only those files of a release that were replaced.
    Path perSignature = Files.exists(archived) ? archived : item.evidence();
    return release.isPresent() || (list.oneEvidenceFile() && !Files.exists(perSignature))
        ? earlier.place(folder, releaseFile(list))
        : perSignature;
  }

  SplitEvidence of(ListedFiles.Item item) throws IOException {
    return release.isPresent()
        ? release.get().get(path(list, item), item.result(), ListedFiles.portable(item.input()))
        : EvidenceFiles.readFor(file(item), item.result());
  }
}
