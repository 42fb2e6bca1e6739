package io.countersign.deploy.cli.internal.session;

import io.countersign.coordinator.RequestView;
import io.countersign.deploy.cli.ExitCode;
import io.countersign.deploy.cli.internal.file.SignatureOutput;
import io.countersign.deploy.cli.internal.terminal.Console;
import io.countersign.deploy.client.SigningOutcome;
import java.util.LinkedHashMap;
import java.util.Map;

/** Maps the outcome of a signing request to an exit code and a message. */
public final class Outcomes {
  private Outcomes() {}

  public static ExitCode exit(SigningOutcome outcome) {
    if (outcome instanceof SigningOutcome.Signed) {
      return ExitCode.DONE;
    }
    if (outcome instanceof SigningOutcome.Pending) {
      return ExitCode.PENDING;
    }
    if (outcome instanceof SigningOutcome.CannotSucceed) {
      return ExitCode.CANNOT_SUCCEED;
    }
    if (outcome instanceof SigningOutcome.Refused) {
      return ExitCode.REFUSED;
    }
    return ExitCode.INTEGRITY;
  }

  /**
   * Prints the outcome: the output's name if it is signed, otherwise the request's id.
   *
   * @param document its printable name
   * @param field the JSON field that names the output
   * @return the exit code
   */
  public static int report(
      SigningOutcome outcome, String document, String field, SignatureOutput target, boolean json) {
    RequestView view = outcome.view();
    ExitCode exit = exit(outcome);
    boolean done = exit == ExitCode.DONE;
    Console.say(sentence(view, exit, document));
    if (json) {
      Map<String, Object> result = new LinkedHashMap<>();
      result.put("exit", exit.code());
      result.put("id", view.id());
      result.put("state", view.state());
      result.put(field, done ? target.signature().toString() : "");
      target.evidence().ifPresent(file -> result.put("evidence", done ? file.toString() : ""));
      result.put("request", view);
      Console.json(result);
    } else if (!done) {
      target.signature().report(view.id());
    } else if (!target.signature().isStandardOutput()) {
      Console.print(target.signature().toString());
    }
    return exit.code();
  }

  public static String sentence(RequestView view, ExitCode exit, String document) {
    String id = "request " + view.id();
    return switch (exit) {
      case DONE ->
          document
              + " is signed with key "
              + view.key()
              + ", "
              + view.mode()
              + ", by "
              + String.join(", ", view.signers());
      case PENDING ->
          id + " is accepted and waits: " + view.missing() + ". Run the same command again later";
      case CANNOT_SUCCEED ->
          id
              + " cannot be signed as things stand: "
              + view.missing()
              + ". It stays open and is signed when they return; run the same command again then";
      case REFUSED -> id + " is " + view.state() + ": " + view.reason();
      default ->
          id + ": the coordinator's answer is not a signature of " + document + "; do not trust it";
    };
  }
}
