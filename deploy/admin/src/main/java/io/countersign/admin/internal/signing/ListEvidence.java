package io.countersign.admin.internal.signing;

import io.countersign.admin.AdminException;
import io.countersign.admin.internal.file.EvidenceFiles;
import io.countersign.admin.internal.file.EvidenceIndex;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.sheets.internal.evidence.SplitEvidence;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Reads the stored evidence of a signing list, which proves who approved each signature. It is one
 * file for the whole release. Releases up to 0.8.0 could also store a file for each signature.
 *
 * @param release the file for the whole release, if the place has one
 */
record ListEvidence(SigningList list, Place place, Optional<EvidenceIndex> release) {
  /**
   * Where the evidence of one release may be.
   *
   * @param folder the list's directory {@code evidence}, or one of {@link EarlierEvidence#folders}
   */
  record Place(Path folder, boolean perSignature) {}

  /** Returns the places that have evidence, the latest first. It returns at least one. */
  static List<Place> places(ListedFiles files) throws IOException {
    SigningList list = files.list();
    EarlierEvidence earlier = new EarlierEvidence(list);
    List<Place> places = new ArrayList<>();
    for (Path folder :
        Stream.concat(Stream.of(list.evidence()), earlier.folders().stream()).toList()) {
      boolean perSignature =
          files.all().stream()
              .anyMatch(item -> Files.exists(earlier.place(folder, item.evidence())));
      if (Files.exists(earlier.place(folder, list.evidenceFile()))
          || (places.isEmpty() && !perSignature)) {
        places.add(new Place(folder, /* perSignature= */ false));
      }
      if (perSignature) {
        places.add(new Place(folder, /* perSignature= */ true));
      }
    }
    return places;
  }

  static ListEvidence open(SigningList list, Place place) throws IOException {
    Path file = new EarlierEvidence(list).place(place.folder(), list.evidenceFile());
    return new ListEvidence(
        list,
        place,
        !place.perSignature() && Files.isRegularFile(file)
            ? Optional.of(new EvidenceIndex(EvidenceFiles.readRelease(file)))
            : Optional.empty());
  }

  /** Returns a signature's path in the release's file. */
  static String path(SigningList list, ListedFiles.Item item) {
    return ListedFiles.portable(
        ListedFiles.absolute(list.to()).relativize(ListedFiles.absolute(item.result())));
  }

  /** Returns the file that has a signature's evidence, or should have it. */
  Path file(ListedFiles.Item item) {
    EarlierEvidence earlier = new EarlierEvidence(list);
    if (!place.perSignature()) {
      return earlier.place(place.folder(), list.evidenceFile());
    }
    // The archive has only those files of a release that were replaced.
    Path archived = earlier.place(place.folder(), item.evidence());
    return Files.exists(archived) ? archived : item.evidence();
  }

  /** Returns true if a signature also has a file of its own, with exactly this evidence. */
  boolean isRepeatedFor(ListedFiles.Item item) throws IOException {
    try {
      return release.isPresent()
          && Files.isRegularFile(item.evidence())
          && SplitEvidence.of(EvidenceFiles.read(item.evidence())).equals(of(item));
    } catch (AdminException | EvidenceException damaged) {
      return false;
    }
  }

  SplitEvidence of(ListedFiles.Item item) throws IOException {
    return release.isPresent()
        ? release.get().get(path(list, item), item.result(), ListedFiles.portable(item.input()))
        : EvidenceFiles.readFor(file(item), item.result());
  }
}
