package io.countersign.admin.internal.signing;

import io.countersign.admin.AdminException;
import io.countersign.admin.internal.file.EvidenceFiles;
import io.countersign.admin.internal.file.OutputFile;
import io.countersign.admin.internal.file.VerificationException;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.internal.text.Causes;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.sheets.internal.evidence.ReleaseEvidence;
import io.countersign.sheets.internal.evidence.SplitEvidence;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Writes the evidence that {@code sign --list} collects, as one file for the release. Evidence of
 * another release is moved to {@link EarlierEvidence} before it is replaced. Thread-safe.
 */
final class ListEvidenceWriter {
  private final ListedFiles files;
  private final SigningList list;
  private final OutputFile output;
  private final ReleaseEvidence release = new ReleaseEvidence();
  private final Consumer<String> progress;

  /**
   * Checks the destination.
   *
   * @param others further files that the command reads, which the evidence may not replace
   */
  ListEvidenceWriter(ListedFiles files, List<Path> others, Consumer<String> progress) {
    this.files = files;
    this.progress = progress;
    this.list = files.list();
    List<Path> inputs = new ArrayList<>(others);
    inputs.add(list.file());
    list.rules().forEach(rule -> rule.certificate().ifPresent(inputs::add));
    files.all().forEach(item -> inputs.add(item.input()));
    try {
      output = ListedJobs.output(list.evidence(), list.evidenceFile(), /* force= */ true, inputs);
    } catch (IOException | AdminException e) {
      throw new AdminException(AdminException.Reason.LOCAL, list.about(Causes.of(e)));
    }
  }

  /** Takes verified evidence, which {@link #finish} writes. */
  synchronized void add(ListedFiles.Item item, SplitEvidence evidence) {
    release.put(ListEvidence.path(list, item), evidence);
  }

  /** Writes the release's file, if this run has collected anything for it. */
  synchronized void finish() throws IOException, InterruptedException {
    Set<String> collected = Set.copyOf(release.paths());
    if (collected.isEmpty()) {
      return;
    }
    if (Files.isRegularFile(list.evidenceFile())) {
      mergeOrArchive(list.evidenceFile(), collected);
    }
    output.writePrivately(Octets.of(EvidenceFiles.checked(release::octets)));
  }

  /** Takes over what an earlier run has collected of this release, and archives anything else. */
  private void mergeOrArchive(Path file, Set<String> collected)
      throws IOException, InterruptedException {
    Optional<String> currentRelease =
        EarlierEvidence.release(release.get(collected.iterator().next()));
    Set<String> missing = new HashSet<>();
    files.all().forEach(item -> missing.add(ListEvidence.path(list, item)));
    missing.removeAll(collected);
    Set<Optional<String>> others = new LinkedHashSet<>();
    try {
      ReleaseEvidence stored = EvidenceFiles.readRelease(file);
      for (String path : stored.paths()) {
        SplitEvidence entry = stored.get(path);
        Optional<String> id = EarlierEvidence.release(entry);
        if (id.equals(currentRelease) && missing.contains(path)) {
          release.put(path, entry);
        } else if (!id.equals(currentRelease) || !collected.contains(path)) {
          others.add(id);
        }
      }
    } catch (VerificationException | EvidenceException damaged) {
      others.add(Optional.empty());
    }
    if (!others.isEmpty()) {
      Path folder = new EarlierEvidence(list).keep(file, others.iterator().next());
      progress.accept(list.about("the evidence of an earlier release is now in " + folder));
    }
  }

  /** Writes the release's file from evidence that is stored elsewhere, or in the other layout. */
  void restore(ListEvidence.Place place) throws IOException, InterruptedException {
    if (place.folder().equals(list.evidence()) && !place.perSignature()) {
      return;
    }
    ListEvidence stored = ListEvidence.open(list, place);
    for (ListedFiles.Item item : files.all()) {
      add(item, stored.of(item));
    }
    finish();
  }
}
