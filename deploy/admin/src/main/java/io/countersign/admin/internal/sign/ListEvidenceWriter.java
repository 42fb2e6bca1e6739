package io.countersign.admin.internal.sign;

import io.countersign.admin.AdminException;
import io.countersign.admin.AdminException.Reason;
import io.countersign.admin.internal.file.EvidenceFiles;
import io.countersign.admin.internal.file.OutputFile;
import io.countersign.admin.internal.file.ReleaseEvidence;
import io.countersign.admin.internal.file.SplitEvidence;
import io.countersign.admin.internal.file.VerificationException;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.internal.text.Causes;
import io.countersign.protocol.offline.EvidenceFile;
import io.countersign.protocol.thresholdrsa.Octets;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/** Stores the evidence of a list in the form that it names. Thread-safe. */
public final class ListEvidenceWriter {
  private final ListedFiles files;
  private final SigningList list;
  private final Map<Path, OutputFile> outputs = new HashMap<>();
  private final ReleaseEvidence release = new ReleaseEvidence();

  /**
   * Checks the destinations.
   *
   * @param others further files that the command reads, which no evidence may replace
   */
  ListEvidenceWriter(ListedFiles files, List<Path> others) {
    this.files = files;
    this.list = files.list();
    List<ListedFiles.Item> all = files.all();
    if (list.oneEvidenceFile() && all.size() > ReleaseEvidence.MAX_ENTRIES) {
      throw list.mistake(
          all.get(ReleaseEvidence.MAX_ENTRIES).rule().line(),
          "one evidence file holds at most "
              + ReleaseEvidence.MAX_ENTRIES
              + " signatures: split the list");
    }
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
      // Evidence may be overwritten: it is written after the signature, whose file needs --force.
      return ListedJobs.output(file, /* force= */ true, inputs);
    } catch (IOException | AdminException e) {
      throw list.mistake(item.rule().line(), Causes.of(e));
    }
  }

  /** Takes verified evidence. A release's file is written only by {@link #finish}. */
  synchronized void add(ListedFiles.Item item, SplitEvidence evidence) throws InterruptedException {
    if (list.oneEvidenceFile()) {
      release.put(ListEvidence.path(list, item), evidence);
    } else {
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
    if (collected.size() < files.all().size() && Files.exists(file)) {
      keepEarlier(file, collected);
    }
    byte[] content = release.octets();
    if (content.length > EvidenceFile.MAX_OCTETS) {
      throw new AdminException(
          Reason.LOCAL,
          file
              + " would have over 64 MiB: remove 'one-evidence-file' from the list, and repeat the command");
    }
    write(file, content);
  }

  /** Keeps the evidence of the results that this run has not replaced, as separate files would. */
  private void keepEarlier(Path file, Set<String> collected) throws IOException {
    try {
      ReleaseEvidence earlier = EvidenceFiles.readRelease(file);
      Set<String> kept = new HashSet<>(earlier.paths());
      kept.removeAll(collected);
      files.all().stream()
          .map(item -> ListEvidence.path(list, item))
          .filter(kept::contains)
          .forEach(path -> release.put(path, earlier.get(path)));
    } catch (VerificationException | EvidenceException damaged) {
      // The next run fetches these entries again.
    }
  }

  /** Writes a verified release's evidence in the list's form, if it is stored in the other. */
  void convert() throws IOException, InterruptedException {
    if (outputs.keySet().stream().allMatch(Files::exists)) {
      return;
    }
    ListEvidence stored = ListEvidence.open(files);
    for (ListedFiles.Item item : files.all()) {
      add(item, stored.of(item));
    }
    finish();
  }

  private void write(Path file, byte[] content) throws InterruptedException {
    Objects.requireNonNull(outputs.get(file)).writePrivately(Octets.of(content));
  }
}
