package io.countersign.admin.internal.changes;

import io.countersign.assessment.internal.Finding;
import io.countersign.assessment.internal.Finding.State;
import io.countersign.assessment.internal.FindingCause;
import io.countersign.assessment.internal.Step;
import io.countersign.assessment.internal.findings.Assessment;
import io.countersign.coordinator.RequestView;
import io.countersign.deploy.client.ApiClient;
import io.countersign.deploy.client.ApiException;
import io.countersign.deploy.local.RingFolder;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.internal.text.Causes;
import io.countersign.protocol.thresholdrsa.Octets;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * A stored note that a command has steps left after an approval. {@code status} reports it if the
 * approval came after the command had ended.
 *
 * @param process the id and start time of the command's process
 * @param record the number of the awaited record; 0 if another document is to be signed
 * @param awaited the SHA-256 of that record's signed part, or else the request's id
 * @param joining the parties that the record adds, which may not be installed yet
 * @param onlyTidies true if the ring works without the remaining steps
 */
public record UnfinishedChange(
    Invocation command,
    String process,
    long record,
    String awaited,
    List<String> joining,
    boolean onlyTidies) {

  /** Adds this machine's unfinished changes, in place of the findings that they explain. */
  public static Assessment addTo(Assessment assessment, RingFolder folder, ApiClient api)
      throws InterruptedException {
    List<Finding> own = new ArrayList<>();
    List<Finding> others = new ArrayList<>(assessment.findings());
    for (Path file : files(folder)) {
      Step drop = Step.byHand("delete " + file).onlyIf("it was finished in another way, or undone");
      try {
        UnfinishedChange change = read(file);
        if (!change.isRunning() && change.isApproved(api)) {
          own.add(change.finding(drop));
          others.removeIf(finding -> change.explains(finding, folder));
        }
      } catch (NoSuchFileException finishedMeanwhile) {
        // Its command has removed it.
      } catch (IOException | EvidenceException | ApiException e) {
        own.add(
            Finding.of(
                FindingCause.CHANGE_UNFINISHED,
                "a begun change",
                State.UNKNOWN,
                "cannot be checked: " + Causes.of(e),
                drop));
      }
    }
    return new Assessment(assessment.margins(), own, assessment.parties(), assessment.sites())
        .with(others);
  }

  static Path directory(RingFolder folder) {
    return folder.path().resolve("unfinished");
  }

  static UnfinishedChange read(Path file) throws IOException {
    return Json.readIgnoringUnknown(
        file.toString(), Files.readAllBytes(file), UnfinishedChange.class);
  }

  static String nameOf(ProcessHandle process) {
    return process.pid() + " " + process.info().startInstant().orElse(Instant.EPOCH);
  }

  private static List<Path> files(RingFolder folder) {
    try (Stream<Path> all = Files.list(directory(folder))) {
      return all.filter(file -> file.toString().endsWith(".json")).sorted().toList();
    } catch (IOException none) {
      return List.of();
    }
  }

  private boolean isRunning() {
    return ProcessHandle.allProcesses()
        .anyMatch(one -> process.startsWith(one.pid() + " ") && process.equals(nameOf(one)));
  }

  private boolean isApproved(ApiClient api) throws InterruptedException {
    if (record > 0) {
      return api.record(record)
          .map(jws ->
              jws.substring(0, Math.max(0, jws.lastIndexOf('.')))
                  .getBytes(StandardCharsets.US_ASCII))
          .filter(signed -> Octets.of(signed).sha256().hex().equals(awaited))
          .isPresent();
    }
    try {
      return List.of(RequestView.SIGNED, RequestView.APPROVED)
          .contains(api.show(awaited, Duration.ZERO).state());
    } catch (ApiException e) {
      if (e.transientFailure()) {
        throw e;
      }
      return false; // It was never accepted.
    }
  }

  private Finding finding(Step drop) {
    Step repeat = Step.run(command.words().toArray(String[]::new));
    Path place = Path.of(command.directory());
    if (!place.equals(Path.of("").toAbsolutePath()) && Files.isDirectory(place)) {
      String quoted = command.directory().replaceAll("[\"$`\\\\]", "\\\\$0");
      repeat =
          new Step(repeat.command(), "", "", "", "", "cd \"" + quoted + "\" && " + repeat.shell());
    }
    return Finding.of(
        FindingCause.CHANGE_UNFINISHED,
        "change '" + command.subject() + "'",
        onlyTidies ? State.ADVICE : State.NEEDS_STEP,
        "is approved, but its command ended before its last steps",
        repeat,
        drop);
  }

  /**
   * Returns true if a finding is only a symptom of this unfinished change: a new node that is not
   * installed yet, or a backup that is not written yet.
   */
  private boolean explains(Finding finding, RingFolder folder) {
    if (finding.has(FindingCause.BACKUP_UNCONFIRMED)) {
      return command.subject().startsWith("backup");
    }
    return joining.stream()
        .anyMatch(party ->
            finding.subject().endsWith(" " + party)
                && !finding.subject().startsWith("key ")
                && !folder.nodeNames().contains(party));
  }
}
