package io.countersign.admin.internal.signing;

import io.countersign.admin.AdminException;
import io.countersign.admin.internal.file.EvidenceFiles;
import io.countersign.admin.internal.file.OutputFile;
import io.countersign.admin.internal.file.VerificationException;
import io.countersign.deploy.review.internal.evidence.ReleaseEvidence;
import io.countersign.deploy.review.internal.evidence.SplitEvidence;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.internal.text.Causes;
import io.countersign.protocol.thresholdrsa.Octets;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Writes the evidence that {@code sign --list} collects, as a file for each signature or as one
 * file for the release, whichever the signing list asks for. Evidence of another release is moved
 * to {@link EarlierEvidence} before it is replaced. Thread-safe.
 */
public final class ListEvidenceWriter {
  private final ListedFiles files;
  private final SigningList list;
  private final Map<Path, OutputFile> outputs = new HashMap<>();
  private final ReleaseEvidence release = new ReleaseEvidence();
  private final Consumer<String> progress;
  private final Set<Path> reportedArchives = new HashSet<>();

  /**
   * Checks the destinations.
   *
   * @param others further files that the command reads, which no evidence may replace
   */
  ListEvidenceWriter(ListedFiles files, List<Path> others, Consumer<String> progress) {
    this.files = files;
    this.progress = progress;
    this.list = files.list();
    List<ListedFiles.Item> all = files.all();
    for (ListedFiles.Item item : all) {
      outputs.computeIfAbsent(destination(list, item), file -> output(file, item, others));
    }
  }

  /** Returns the file to which a signature's evidence is written. */
  public static Path destination(SigningList list, ListedFiles.Item item) {
    return list.oneEvidenceFile() ? ListEvidence.releaseFile(list) : item.evidence();
  }

  private OutputFile output(Path file, ListedFiles.Item item, List<Path> others) {
    List<Path> inputs = new ArrayList<>(others);
    inputs.addAll(List.of(item.input(), list.file()));
    item.rule().certificate().ifPresent(inputs::add);
    try {
      return ListedJobs.output(list.evidence(), file, /* force= */ true, inputs);
    } catch (IOException | AdminException e) {
      throw list.mistake(item.rule().line(), Causes.of(e));
    }
  }

  /** Takes verified evidence. A release's file is written only by {@link #finish}. */
  synchronized void add(ListedFiles.Item item, SplitEvidence evidence)
      throws IOException, InterruptedException {
    if (list.oneEvidenceFile()) {
      release.put(ListEvidence.path(list, item), evidence);
    } else {
      if (Files.isRegularFile(item.evidence())) {
        Optional<String> stored = releaseOf(item);
        if (!stored.equals(EarlierEvidence.release(evidence))) {
          archive(item.evidence(), stored);
        }
      }
      write(item.evidence(), evidence.whole().octets());
    }
  }

  /** Writes the release's file, if this run has collected anything for it. */
  synchronized void finish() throws IOException, InterruptedException {
    Set<String> collected = Set.copyOf(release.paths());
    if (collected.isEmpty()) {
      return;
    }
    Path file = ListEvidence.releaseFile(list);
    if (Files.isRegularFile(file)) {
      mergeOrArchive(file, collected);
    }
    write(file, EvidenceFiles.checked(release::octets));
  }

  private Optional<String> releaseOf(ListedFiles.Item item) throws IOException {
    try {
      return EarlierEvidence.release(EvidenceFiles.readFor(item.evidence(), item.result()));
    } catch (AdminException | EvidenceException damaged) {
      return Optional.empty();
    }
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
      archive(file, others.iterator().next());
    }
  }

  private void archive(Path file, Optional<String> id) throws IOException, InterruptedException {
    Path folder = new EarlierEvidence(list).keep(file, id);
    if (reportedArchives.add(folder)) {
      progress.accept(list.about("the evidence of an earlier release is now in " + folder));
    }
  }

  /**
   * Rewrites stored evidence in the layout and directory that the list asks for, unless those files
   * exist.
   */
  void convert(ListEvidence stored) throws IOException, InterruptedException {
    if (stored.folder().equals(list.evidence())
        && outputs.keySet().stream().allMatch(Files::exists)) {
      return;
    }
    for (ListedFiles.Item item : files.all()) {
      add(item, stored.of(item));
    }
    finish();
  }

  private void write(Path file, byte[] content) throws InterruptedException {
    Objects.requireNonNull(outputs.get(file)).writePrivately(Octets.of(content));
  }
}
