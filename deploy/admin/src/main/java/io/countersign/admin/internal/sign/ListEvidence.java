package io.countersign.admin.internal.sign;

import io.countersign.admin.internal.file.EvidenceFiles;
import io.countersign.admin.internal.file.ReleaseEvidence;
import io.countersign.admin.internal.file.SplitEvidence;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/** The stored evidence of a list: a file for each signature, or one for the release. */
record ListEvidence(SigningList list, Optional<ReleaseEvidence> release) {
  /** Opens the form that the list names, or the other if only that is there. */
  static ListEvidence open(ListedFiles files) throws IOException {
    SigningList list = files.list();
    boolean one =
        Files.isRegularFile(releaseFile(list))
            && (list.oneEvidenceFile()
                || files.all().stream().map(ListedFiles.Item::evidence).noneMatch(Files::exists));
    return new ListEvidence(
        list, one ? Optional.of(EvidenceFiles.readRelease(releaseFile(list))) : Optional.empty());
  }

  static Path releaseFile(SigningList list) {
    return list.evidence().resolve(list.file().getFileName() + ".evidence");
  }

  /** Returns a signature's path in the release's file. */
  static String path(SigningList list, ListedFiles.Item item) {
    return ListedFiles.portable(
        list.to()
            .toAbsolutePath()
            .normalize()
            .relativize(item.result().toAbsolutePath().normalize()));
  }

  /** Returns the file that has a signature's evidence, or should have it. */
  Path file(ListedFiles.Item item) {
    return release.isPresent() || (list.oneEvidenceFile() && !Files.exists(item.evidence()))
        ? releaseFile(list)
        : item.evidence();
  }

  SplitEvidence of(ListedFiles.Item item) throws IOException {
    return release.isPresent()
        ? EvidenceFiles.checked(() -> release.get().get(path(list, item)))
        : EvidenceFiles.readFor(item.evidence(), item.result());
  }
}
