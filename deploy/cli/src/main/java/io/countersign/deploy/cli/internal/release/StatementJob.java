package io.countersign.deploy.cli.internal.release;

import io.countersign.admin.internal.file.OutputFile;
import io.countersign.admin.internal.file.SignatureOutput;
import io.countersign.admin.internal.session.Session;
import io.countersign.admin.internal.sign.JobSigning;
import io.countersign.client.ToBeSigned;
import io.countersign.client.internal.Prepared;
import io.countersign.client.internal.Reply;
import io.countersign.deploy.cli.CommandFailure;
import io.countersign.deploy.cli.ExitCode;
import io.countersign.deploy.cli.internal.options.EndConverter;
import io.countersign.deploy.cli.internal.options.RequestOptions;
import io.countersign.deploy.cli.internal.session.Outcomes;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Purposes;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.internal.licence.Licence;
import io.countersign.protocol.internal.licence.Statement;
import io.countersign.protocol.thresholdrsa.SignatureAlgorithm;
import java.io.IOException;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import picocli.CommandLine.TypeConversionException;

/**
 * Has the ring sign one statement. A repeated command resumes the request with its first dates.
 *
 * @param until the option as typed, since a duration gives another end in each run
 */
record StatementJob(Ring.KeySet key, Statement statement, String until, Delivery delivery)
    implements JobSigning.Job {
  static final String EXITS =
      "A repeated command resumes its request. The exit codes are those of 'sign'.";

  /** Writes the result. */
  @FunctionalInterface
  interface Delivery {
    void write(String jws) throws IOException, InterruptedException;
  }

  /** Reads the option {@code --until}. */
  static Instant end(String until) {
    try {
      return new EndConverter().convert(until);
    } catch (TypeConversionException e) {
      throw new CommandFailure(ExitCode.LOCAL, "--until: " + e.getMessage());
    }
  }

  /** Makes a value from options, and reports a wrong one as the user's mistake. */
  static <T> T fromOptions(Supplier<T> maker) {
    try {
      return maker.get();
    } catch (EvidenceException e) {
      throw new CommandFailure(
          ExitCode.LOCAL, String.valueOf(e.getMessage()).substring((e.check() + ": ").length()));
    }
  }

  @Override
  public Map<String, String> subject() {
    return Map.of(
        "the package", statement.sha256(),
        "the product or version", statement.title(),
        "--to", statement instanceof Licence licence ? licence.recipient() : "",
        "--key", key.name(),
        "--until", until);
  }

  @Override
  public Prepared prepare() {
    return new Prepared(
        ToBeSigned.of(
            statement.title(),
            Purposes.LICENCE,
            SignatureAlgorithm.RSASSA_PKCS1_V1_5_SHA256,
            statement.unsigned(key.publicKey()).octets()));
  }

  @Override
  public void attach(Prepared prepared, Reply signed) throws IOException, InterruptedException {
    delivery.write(
        Statement.ofSigningInput(prepared.content())
            .unsigned(key.publicKey())
            .with(signed.signature().toByteArray())
            .text());
  }

  /** Runs the job, prints its outcome and returns the exit code. */
  int report(Session session, RequestOptions request, OutputFile output, String field, boolean json)
      throws IOException, InterruptedException {
    Reply reply =
        new JobSigning(session, request.signing(), request.waitTime())
            .run(key.name(), output, this);
    return Outcomes.report(reply, field, new SignatureOutput(output, Optional.empty()), json);
  }
}
