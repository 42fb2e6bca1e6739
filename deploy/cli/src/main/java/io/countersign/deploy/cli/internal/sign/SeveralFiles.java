package io.countersign.deploy.cli.internal.sign;

import io.countersign.admin.AdminException;
import io.countersign.admin.internal.file.OutputFile;
import io.countersign.admin.internal.session.RequestProgress;
import io.countersign.admin.internal.session.Session;
import io.countersign.client.ClientException;
import io.countersign.client.FormatException;
import io.countersign.client.SigningOptions;
import io.countersign.client.ToBeSigned;
import io.countersign.client.internal.Answer;
import io.countersign.client.internal.Batches;
import io.countersign.client.internal.FrozenRequest;
import io.countersign.client.internal.Prepared;
import io.countersign.deploy.cli.CommandFailure;
import io.countersign.deploy.cli.ExitCode;
import io.countersign.deploy.cli.internal.options.RequestOptions;
import io.countersign.deploy.cli.internal.session.FrozenSigning;
import io.countersign.deploy.cli.internal.session.Outcomes;
import io.countersign.deploy.cli.internal.terminal.Console;
import io.countersign.deploy.cli.internal.terminal.FailureHandler;
import io.countersign.deploy.client.ApiException;
import io.countersign.deploy.client.SigningOutcome;
import io.countersign.protocol.internal.text.Causes;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Signs several files, as one batch or each under a grant, and reports on each of them. */
final class SeveralFiles {
  /** The command's exit code is the first of these that a file has. Pending comes last. */
  private static final List<ExitCode> WORST_FIRST =
      List.of(
          ExitCode.INTEGRITY,
          ExitCode.LOCAL,
          ExitCode.REMOTE,
          ExitCode.REFUSED,
          ExitCode.CANNOT_SUCCEED,
          ExitCode.PENDING);

  private final Session session;
  private final String key;
  private final List<FileJob> jobs;
  private final RequestOptions options;

  /** The result for one file, as printed in JSON. */
  record FileResult(
      String file, int exit, String id, String signature, String evidence, String detail) {}

  /** Work on one file, whose failure must not stop the others. */
  @FunctionalInterface
  private interface Step {
    SigningOutcome run() throws IOException, InterruptedException;
  }

  SeveralFiles(Session session, String key, List<FileJob> jobs, RequestOptions options) {
    this.session = session;
    this.key = key;
    this.jobs = jobs;
    this.options = options;
  }

  /** Returns the exit code. */
  int sign(boolean json) throws IOException, InterruptedException {
    return options.signing().grant().isPresent() ? underGrant(json) : asBatch(json);
  }

  private int underGrant(boolean json) throws IOException, InterruptedException {
    for (FileJob job : jobs) {
      job.requireWritable(FrozenSigning.isPending(job.target().signature()));
    }
    FrozenSigning signing = new FrozenSigning(session, options);
    List<FileResult> results = new ArrayList<>();
    for (FileJob job : jobs) {
      Optional<Path> file = FrozenSigning.pendingFile(job.target().signature());
      results.add(result(job, () -> signing.run(key, file, job)));
    }
    return report("", results, json);
  }

  private int asBatch(boolean json) throws IOException, InterruptedException {
    FrozenRequest frozen = freeze();
    List<ToBeSigned> entries = frozen.items().stream().map(Prepared::toBeSigned).toList();
    RequestProgress progress = new RequestProgress(Console::say);
    List<FileResult> results = new ArrayList<>();
    Batches.Result batch;
    try {
      batch =
          Batches.run(
              session.access(),
              frozen.request(),
              entries,
              options.waitTime(),
              seen -> progress.accept(FrozenSigning.view(seen)),
              (slot, use) -> results.add(deliver(frozen, slot, use)));
    } catch (ClientException e) {
      throw frozen.rejected(e);
    }
    for (int slot = results.size(); slot < jobs.size(); slot++) {
      results.add(deliver(frozen, slot, batch.parent())); // The batch is not approved.
    }
    if (results.stream()
        .allMatch(
            one -> one.exit() == ExitCode.DONE.code() || one.exit() == ExitCode.REFUSED.code())) {
      frozen.remove();
    } else {
      frozen.file().ifPresent(file -> Console.say("the batch is kept in " + file));
    }
    return report(batch.parent().status().id(), results, json);
  }

  /** Writes the result for one file of a batch, if the answer is its signature. */
  private FileResult deliver(FrozenRequest frozen, int slot, Answer answer)
      throws InterruptedException {
    FileJob job = jobs.get(slot);
    Prepared prepared = frozen.items().get(slot);
    SigningOutcome outcome =
        FrozenSigning.outcome(answer, session.key(key).publicKey(), prepared.toBeSigned());
    return result(
        job,
        () -> {
          if (outcome instanceof SigningOutcome.Signed signed) {
            job.attach(prepared, signed);
          }
          return outcome;
        });
  }

  /** The batch's pending file is that of the first output. */
  private FrozenRequest freeze() throws IOException, InterruptedException {
    OutputFile first = jobs.get(0).target().signature();
    boolean resumed = FrozenSigning.isPending(first);
    Map<String, String> subject = new HashMap<>();
    for (int i = 0; i < jobs.size(); i++) {
      FileJob job = jobs.get(i);
      job.requireWritable(resumed);
      String prefix = "file " + (i + 1) + ": ";
      job.subject().forEach((name, value) -> subject.put(prefix + name, value));
    }
    SigningOptions signing = options.signing();
    FrozenRequest frozen =
        FrozenRequest.open(
            session.access(),
            key,
            FrozenSigning.pendingFile(first),
            subject,
            this::prepare,
            entries -> Batches.request(session.access(), key, entries, signing));
    if (frozen.items().size() != jobs.size()) {
      throw new CommandFailure(
          ExitCode.INTEGRITY, "the .pending file is for other files: delete it to ask again");
    }
    return frozen;
  }

  private List<Prepared> prepare() throws IOException, InterruptedException {
    List<Prepared> all = new ArrayList<>();
    for (FileJob job : jobs) {
      try {
        all.add(job.prepare());
      } catch (FormatException e) {
        throw Causes.of(e).startsWith(job.name() + " ")
            ? e
            : new FormatException(e.kind(), job.name() + ": " + e.getMessage());
      }
    }
    return all;
  }

  private static FileResult result(FileJob job, Step step) throws InterruptedException {
    try {
      SigningOutcome outcome = step.run();
      ExitCode exit = Outcomes.exit(outcome);
      boolean done = exit == ExitCode.DONE;
      return new FileResult(
          job.name(),
          exit.code(),
          outcome.view().id(),
          done ? job.target().signature().toString() : "",
          job.target().evidence().filter(file -> done).map(OutputFile::toString).orElse(""),
          Outcomes.sentence(outcome.view(), exit, job.name()));
    } catch (IOException | AdminException | FormatException | ClientException | ApiException e) {
      return new FileResult(
          job.name(), FailureHandler.exit(e).code(), "", "", "", FailureHandler.sentence(e));
    }
  }

  private static int report(String batch, List<FileResult> results, boolean json) {
    int exit =
        WORST_FIRST.stream()
            .map(ExitCode::code)
            .filter(code -> results.stream().anyMatch(one -> one.exit() == code))
            .findFirst()
            .orElse(results.stream().mapToInt(FileResult::exit).max().orElseThrow());
    for (FileResult one : results) {
      Console.say(
          one.exit() == 0
              ? one.detail()
              : "%s (exit %d): %s".formatted(one.file(), one.exit(), one.detail()));
    }
    if (json) {
      Map<String, Object> result = new LinkedHashMap<>();
      result.put("exit", exit);
      result.put("id", batch);
      result.put("files", results);
      Console.json(result);
    } else {
      results.stream()
          .map(one -> one.exit() == 0 ? one.signature() : one.id())
          .filter(line -> !line.isEmpty())
          .distinct()
          .forEach(Console::print);
    }
    return exit;
  }
}
