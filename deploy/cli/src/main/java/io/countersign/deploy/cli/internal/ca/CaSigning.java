package io.countersign.deploy.cli.internal.ca;

import io.countersign.admin.internal.file.OutputFile;
import io.countersign.admin.internal.session.SigningSession;
import io.countersign.admin.internal.signing.JobSigning;
import io.countersign.admin.internal.signing.ca.SshIssuance;
import io.countersign.client.RequestStatus;
import io.countersign.client.ca.CaOperation;
import io.countersign.client.ca.CaResult;
import io.countersign.client.internal.Patience;
import io.countersign.client.internal.Reply;
import io.countersign.deploy.cli.ExitCode;
import io.countersign.deploy.cli.internal.options.RequestOptions;
import io.countersign.deploy.cli.internal.sign.OidcOptions;
import io.countersign.deploy.cli.internal.terminal.Console;
import io.countersign.deploy.cli.internal.terminal.FailureHandler;
import io.countersign.protocol.thresholdrsa.Octets;
import java.io.IOException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import picocli.CommandLine.Mixin;

/** Runs a CA operation with the options of a signing request, and reports its outcome. */
final class CaSigning {
  @Mixin private RequestOptions options = new RequestOptions();

  /**
   * Fails before anybody is asked if the output is in the way. A resumed request may have written
   * it.
   */
  static OutputFile unused(OutputFile output) {
    if (!JobSigning.isPending(output)) {
      output.requireReplaceable(content -> false);
    }
    return output;
  }

  /** Opens the session of the CI job, if its options are given, or else this machine's. */
  SigningSession session(CaOptions ca, OidcOptions oidc) throws IOException, InterruptedException {
    return oidc.isGiven() ? oidc.open(ca.key(), options) : ca.session(patience());
  }

  Patience patience() {
    return options.patience();
  }

  /** Asks for an OpenSSH certificate. */
  Reply run(SigningSession session, SshIssuance job) throws IOException, InterruptedException {
    return new JobSigning(session, options.signing(), options.waitTime())
        .run(job.authority().name(), job.output(), job);
  }

  /** Runs an operation whose result is one file. */
  <T> CaResult<T> run(CaOperation<T> operation, OutputFile output, Function<T, byte[]> encoder)
      throws IOException, InterruptedException {
    return run(
        operation,
        JobSigning.pendingFile(output),
        value -> output.write(Octets.of(encoder.apply(value))));
  }

  <T> CaResult<T> run(CaOperation<T> operation, Optional<Path> pending, CaOperation.Sink<T> sink)
      throws IOException, InterruptedException {
    pending.ifPresent(operation::pendingFile);
    return submit(operation, pending.map(Path::toString), sink);
  }

  /** Runs an operation that keeps its own request, and has no output. */
  <T> CaResult<T> run(CaOperation<T> operation) throws IOException, InterruptedException {
    return submit(operation, Optional.of("the requester's directory"), value -> {});
  }

  private <T> CaResult<T> submit(
      CaOperation<T> operation, Optional<String> pending, CaOperation.Sink<T> sink)
      throws IOException, InterruptedException {
    CaResult<T> result =
        operation.options(options.signing()).onProgress(Console::say).run(options.waitTime(), sink);
    if (result.value().isEmpty()) {
      explain(result.status().orElseThrow(), pending);
    }
    return result;
  }

  /**
   * Prints the output's name if the operation is finished, and otherwise the request's id.
   *
   * @param details the JSON fields that describe a result
   * @return the exit code
   */
  static <T> int report(
      CaResult<T> result, String output, boolean json, Function<T, Map<String, Object>> details) {
    ExitCode exit =
        result.value().isPresent()
            ? ExitCode.DONE
            : FailureHandler.exit(Reply.whyNotDone(result.status().orElseThrow()));
    String id = result.status().map(RequestStatus::id).orElse("");
    if (json) {
      Map<String, Object> fields = new LinkedHashMap<>();
      fields.put("exit", exit.code());
      fields.put("id", id);
      fields.put("state", result.status().map(RequestStatus::state).orElse("unchanged"));
      fields.put("output", exit == ExitCode.DONE ? output : "");
      result.value().map(details).ifPresent(fields::putAll);
      if (exit != ExitCode.DONE) {
        fields.put("request", result.status().orElseThrow());
      }
      Console.json(fields);
    } else if (!output.equals(OutputFile.STANDARD_OUTPUT)) {
      Console.print(exit == ExitCode.DONE ? output : id);
    }
    return exit.code();
  }

  private static void explain(RequestStatus status, Optional<String> pending) {
    String request = "request " + status.id();
    if (status.hasEnded()) {
      Console.say(request + " is " + status.state() + ": " + status.reason());
      return;
    }
    Console.say(request + (status.canSucceed() ? " stays open" : " cannot be signed at present"));
    String when = status.canSucceed() ? "later" : "once that is put right";
    Console.say(
        pending
            .map(file -> "the request is kept in " + file + ". Run the same command again " + when)
            .orElse(
                "the output is not a file, so this request cannot be resumed: ask again with"
                    + " --output FILE"));
  }
}
