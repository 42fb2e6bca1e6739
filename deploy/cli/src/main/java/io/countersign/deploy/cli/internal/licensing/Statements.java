package io.countersign.deploy.cli.internal.licensing;

import io.countersign.admin.internal.file.OutputFile;
import io.countersign.admin.internal.file.SignatureOutput;
import io.countersign.admin.internal.licences.StatementJob;
import io.countersign.admin.internal.session.Session;
import io.countersign.admin.internal.signing.JobSigning;
import io.countersign.client.internal.Reply;
import io.countersign.deploy.cli.CommandFailure;
import io.countersign.deploy.cli.ExitCode;
import io.countersign.deploy.cli.internal.options.EndConverter;
import io.countersign.deploy.cli.internal.options.RequestOptions;
import io.countersign.deploy.cli.internal.session.Outcomes;
import java.io.IOException;
import java.time.Instant;
import java.util.Optional;
import picocli.CommandLine.TypeConversionException;

/** The parts that the commands which sign a statement share. */
final class Statements {
  static final String EXITS =
      "A repeated command resumes its request. The exit codes are those of 'sign'.";

  private Statements() {}

  /** Reads the option {@code --until}. */
  static Instant end(String until) {
    try {
      return new EndConverter().convert(until);
    } catch (TypeConversionException e) {
      throw new CommandFailure(ExitCode.LOCAL, "--until: " + e.getMessage());
    }
  }

  /** Runs the job, prints its outcome and returns the exit code. */
  static int report(
      StatementJob job,
      Session session,
      RequestOptions request,
      OutputFile output,
      String field,
      boolean json)
      throws IOException, InterruptedException {
    Reply reply =
        new JobSigning(session, request.signing(), request.waitTime())
            .run(job.key().name(), output, job);
    return Outcomes.report(reply, field, new SignatureOutput(output, Optional.empty()), json);
  }
}
