package io.countersign.admin.internal.signing;

import io.countersign.admin.AdminException;
import io.countersign.admin.AdminException.Reason;
import io.countersign.admin.internal.file.OutputFile;
import io.countersign.admin.internal.session.OidcSession;
import io.countersign.admin.internal.session.SigningSession;
import io.countersign.client.ClientException;
import io.countersign.client.FormatException;
import io.countersign.client.Outcome;
import io.countersign.client.SigningOptions;
import io.countersign.client.internal.Answer;
import io.countersign.client.internal.BatchItems;
import io.countersign.client.internal.Batches;
import io.countersign.client.internal.Deadline;
import io.countersign.client.internal.PendingFile;
import io.countersign.client.internal.Prepared;
import io.countersign.client.internal.PreparedRequest;
import io.countersign.client.internal.Reply;
import io.countersign.client.internal.SigningOperation;
import io.countersign.deploy.client.ApiException;
import io.countersign.protocol.internal.text.Causes;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** The signing of several files, as one batch or each under a grant. */
public final class SeveralFiles {

  private final SigningSession session;
  private final String key;
  private final List<FileJob> jobs;
  private final SigningOptions options;
  private final Duration wait;

  /**
   * The results, in the order of the jobs.
   *
   * @param batch its id; empty under a grant
   */
  public record Result(String batch, List<Entry> files) {}

  /** The result for one file. */
  public sealed interface Entry {
    FileJob job();

    /**
     * Returns true if the file is written or refused, so that a later run has nothing to resume.
     */
    boolean hasEnded();
  }

  /** A file whose request was answered. If that is done, the result is written. */
  public record Answered(FileJob job, Reply reply) implements Entry {
    @Override
    public boolean hasEnded() {
      return reply.isDone() || reply.outcome() == Outcome.REFUSED;
    }
  }

  /** A file that an earlier run has signed. */
  public record Kept(FileJob job) implements Entry {
    @Override
    public boolean hasEnded() {
      return true;
    }
  }

  /** A file whose request could not be made, or whose result could not be written. */
  public record Failed(FileJob job, Exception cause) implements Entry {
    @Override
    public boolean hasEnded() {
      return (cause instanceof ApiException api && api.refused())
          || (cause instanceof ClientException client && ApiException.of(client).refused());
    }
  }

  /** Work on one file, whose failure must not stop the others. */
  @FunctionalInterface
  private interface Step {
    Reply run() throws IOException, InterruptedException;
  }

  public SeveralFiles(
      SigningSession session,
      String key,
      List<FileJob> jobs,
      SigningOptions options,
      Duration wait) {
    this.session = session;
    this.key = key;
    this.jobs = jobs;
    this.options = options;
    this.wait = wait;
  }

  /** Submits or resumes the requests, waits, and writes each result. */
  public Result sign() throws IOException, InterruptedException {
    Deadline end = Deadline.after(wait);
    jobs.forEach(job -> job.retryUntil(end));
    if (options.grant().isPresent()) {
      return underGrant();
    }
    OutputFile first = jobs.get(0).target().signature();
    List<FileJob> sorted = jobs.stream().sorted(Comparator.comparing(FileJob::name)).toList();
    if (!(session instanceof OidcSession) || sorted.equals(jobs) || isPendingAsGiven(first)) {
      return asBatch(first);
    }
    // A later CI job finds the batch by its list, and that job's shell may sort names otherwise.
    Result result = new SeveralFiles(session, key, sorted, options, wait).asBatch(first);
    return new Result(
        result.batch(), jobs.stream().map(job -> result.files().get(sorted.indexOf(job))).toList());
  }

  /** Release 0.4.0 did not sort a job's files. */
  private boolean isPendingAsGiven(OutputFile first) throws IOException {
    Optional<Path> file = JobSigning.pendingFile(first);
    Optional<PendingFile> found =
        file.isPresent() ? PendingFile.read(file.get()) : Optional.empty();
    return found.isPresent() && found.get().subject().equals(subject());
  }

  private Result underGrant() throws IOException, InterruptedException {
    Set<String> kept = finishedPart();
    for (FileJob job : jobs) {
      if (!kept.contains(job.name())) {
        job.requireWritable(JobSigning.isPending(job.target().signature()));
      }
    }
    boolean stalled = false;
    List<Entry> results = new ArrayList<>();
    for (FileJob job : jobs) {
      Optional<Path> file = JobSigning.pendingFile(job.target().signature());
      JobSigning signing = new JobSigning(session, options, stalled ? Duration.ZERO : wait);
      Entry entry =
          kept.contains(job.name())
              ? new Kept(job)
              : result(job, () -> signing.run(key, file, job));
      results.add(entry);
      // Once a request has outlasted its wait, the others are only submitted.
      stalled |= entry instanceof Answered open && open.reply().outcome().isUnfinished();
    }
    return new Result("", results);
  }

  /** Returns the names of the files that an unfinished run has signed, which need no new slot. */
  private Set<String> finishedPart() throws IOException {
    Set<String> names = new HashSet<>();
    for (FileJob job : jobs) {
      OutputFile output = job.target().signature();
      if (!output.isForced()
          && !JobSigning.isPending(output)
          && job.target().evidence().stream().allMatch(file -> file.content().isPresent())
          && job.isSigned()) {
        names.add(job.name());
      }
    }
    return names.size() < jobs.size() ? names : Set.of();
  }

  private Result asBatch(OutputFile first) throws IOException, InterruptedException {
    PreparedRequest pending = open(first);
    BatchItems entries =
        new BatchItems(pending.items(), (slot, item) -> jobs.get(slot).content(item));
    List<Entry> results = new ArrayList<>();
    // Each result is written while later entries are being signed.
    SigningOperation.Submission submission =
        (limit, seen) -> {
          Batches.Result batch =
              Batches.run(
                  session.access(),
                  pending.request(),
                  entries,
                  limit,
                  seen,
                  (slot, use) -> results.add(deliver(entries.restored(slot), slot, use)));
          for (int slot = results.size(); slot < jobs.size(); slot++) {
            results.add(
                deliver(
                    entries.stored().get(slot),
                    slot,
                    batch.parent())); // The batch is not approved.
          }
          boolean ended = results.stream().allMatch(Entry::hasEnded);
          return new Reply(ended ? Outcome.DONE : Outcome.PENDING, batch.parent());
        };
    Reply reply = new SigningOperation(pending, submission).run(wait, session.requestProgress());
    if (!reply.isDone()) {
      pending.file().ifPresent(file -> session.listener().progress("the batch is kept in " + file));
    }
    return new Result(reply.id(), results);
  }

  /** Writes the result for one file of a batch, if the answer is its signature. */
  private Entry deliver(Prepared prepared, int slot, Answer answer) throws InterruptedException {
    FileJob job = jobs.get(slot);
    Reply outcome =
        Reply.verified(answer, session.key(key).verificationKey(), prepared.toBeSigned());
    return result(
        job,
        () -> {
          if (outcome.isDone()) {
            job.attach(prepared, outcome);
          }
          return outcome;
        });
  }

  /** The batch's pending file is that of the first output. */
  private PreparedRequest open(OutputFile first) throws IOException, InterruptedException {
    boolean resumed = JobSigning.isPending(first);
    for (FileJob job : jobs) {
      job.requireWritable(resumed);
    }
    PreparedRequest pending;
    try {
      pending =
          PreparedRequest.open(
              session.access(),
              key,
              JobSigning.pendingFile(first),
              this::subject,
              options.note(),
              this::prepare,
              entries -> Batches.uncheckedRequest(session.access(), key, entries, options));
    } catch (FormatException e) {
      throw withName(e);
    }
    if (pending.items().size() != jobs.size()) {
      throw new AdminException(
          Reason.INTEGRITY, "the .pending file is for other files: delete it to ask again");
    }
    return pending;
  }

  private Map<String, String> subject() throws IOException {
    Map<String, String> subject = new HashMap<>();
    for (int slot = 0; slot < jobs.size(); slot++) {
      String prefix = prefix(slot);
      jobs.get(slot).subject().forEach((name, value) -> subject.put(prefix + name, value));
    }
    return subject;
  }

  private static String prefix(int slot) {
    return "file " + (slot + 1) + ": ";
  }

  /** A pending file knows its inputs only by number. */
  private FormatException withName(FormatException failure) {
    for (int slot = 0; slot < jobs.size(); slot++) {
      if (Causes.of(failure).startsWith(prefix(slot))) {
        return new FormatException(
            failure.kind(), jobs.get(slot).name() + ", " + failure.getMessage());
      }
    }
    return failure;
  }

  private List<Prepared> prepare(Instant time) throws IOException, InterruptedException {
    List<Prepared> all = new ArrayList<>();
    BatchItems.Budget budget = new BatchItems.Budget(1);
    for (FileJob job : jobs) {
      try {
        Prepared item = job.prepare(time);
        Batches.requireSignable(session.access(), key, item.toBeSigned(), options);
        all.add(budget.keep(item));
      } catch (FormatException e) {
        throw Causes.of(e).startsWith(job.name() + " ")
            ? e
            : new FormatException(e.kind(), job.name() + ": " + e.getMessage());
      }
    }
    return all;
  }

  private static Entry result(FileJob job, Step step) throws InterruptedException {
    try {
      return new Answered(job, step.run());
    } catch (IOException | AdminException | FormatException | ClientException | ApiException e) {
      return new Failed(job, e);
    }
  }
}
