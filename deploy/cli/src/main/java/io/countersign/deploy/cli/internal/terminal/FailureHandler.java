package io.countersign.deploy.cli.internal.terminal;

import io.countersign.admin.AdminException;
import io.countersign.admin.internal.file.Streams;
import io.countersign.admin.internal.file.VerificationException;
import io.countersign.agent.CardException;
import io.countersign.client.ClientException;
import io.countersign.client.FormatException;
import io.countersign.client.Outcome;
import io.countersign.deploy.cli.CommandFailure;
import io.countersign.deploy.cli.ExitCode;
import io.countersign.deploy.client.ApiException;
import io.countersign.deploy.client.internal.HeldNodes;
import io.countersign.deploy.config.ConfigException;
import io.countersign.deploy.tls.TlsException;
import io.countersign.protocol.ceremony.CeremonyException;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.internal.text.AddressSecrets;
import io.countersign.protocol.internal.text.Causes;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.InvalidPathException;
import java.nio.file.NoSuchFileException;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import picocli.CommandLine;

/** Turns an exception into a message on standard error and an exit code. */
public final class FailureHandler
    implements CommandLine.IExecutionExceptionHandler, CommandLine.IParameterExceptionHandler {
  private static final String INPUT_OR_OUTPUT = "input or output failed: ";

  /** Prints the message for a failure outside picocli, and returns its exit code. */
  public static int end(Throwable failure) {
    return report(sentence(failure), exit(failure), /* json= */ false);
  }

  /** As {@link #end(Throwable)}, also as JSON if the arguments ask for it. */
  public static int end(Throwable failure, List<String> arguments) {
    return report(sentence(failure), exit(failure), json(arguments));
  }

  @Override
  public int handleExecutionException(
      Exception failure, CommandLine command, CommandLine.ParseResult parsed) {
    return end(failure, parsed.originalArgs());
  }

  @Override
  public int handleParseException(CommandLine.ParameterException failure, String[] arguments) {
    CommandLine command = failure.getCommandLine();
    String message = String.valueOf(failure.getMessage());
    if (failure.getCause() instanceof InvalidPathException name) {
      message = sentence(name);
    }
    List<String> suggestions = List.of();
    if (failure instanceof CommandLine.UnmatchedArgumentException unknown
        && !unknown.getUnmatched().isEmpty()) {
      suggestions = unknown.getSuggestions();
      if (!unknown.isUnknownOption() && !command.getSubcommands().isEmpty()) {
        message = "unknown command '" + unknown.getUnmatched().getFirst() + "'";
        suggestions = Suggestions.of(unknown.getUnmatched(), command);
      }
    }
    List<String> words = Arrays.asList(arguments);
    int exit = report(AddressSecrets.hide(message, words), ExitCode.LOCAL, json(words));
    if (!suggestions.isEmpty()) {
      Console.say("Did you mean: " + String.join(", ", suggestions) + "?");
    }
    Console.say("Try: " + command.getCommandSpec().qualifiedName() + " --help");
    return exit;
  }

  /** Prints the message, also as JSON on standard output if that was requested. */
  private static int report(String message, ExitCode exit, boolean json) {
    String sentence = AddressSecrets.hide(message);
    Console.say("countersign: " + sentence);
    if (json) {
      Map<String, Object> result = new LinkedHashMap<>();
      result.put("exit", exit.code());
      result.put("error", sentence);
      Console.json(result);
    }
    return exit.code();
  }

  /** Looks for {@code --format json} in the raw arguments, which works even if parsing failed. */
  private static boolean json(List<String> arguments) {
    int at = arguments.indexOf("--format");
    return arguments.stream().anyMatch("--format=json"::equalsIgnoreCase)
        || (at >= 0 && at + 1 < arguments.size() && arguments.get(at + 1).equalsIgnoreCase("json"));
  }

  public static ExitCode exit(Outcome outcome) {
    return switch (outcome) {
      case DONE -> ExitCode.DONE;
      case PENDING -> ExitCode.PENDING;
      case REFUSED -> ExitCode.REFUSED;
      case CANNOT_SUCCEED -> ExitCode.CANNOT_SUCCEED;
      case WRONG_SIGNATURE -> ExitCode.INTEGRITY;
    };
  }

  /** Returns the exit code that a failure ends a command with. */
  public static ExitCode exit(Throwable failure) {
    if (failure instanceof CommandFailure known) {
      return known.exit();
    }
    if (failure instanceof VerificationException known) {
      return switch (known.kind()) {
        case ALTERED -> ExitCode.INTEGRITY;
        case BAD_SIGNATURE -> ExitCode.BAD_SIGNATURE;
        case WRONG_KEY -> ExitCode.WRONG_KEY;
        case INCOMPLETE -> ExitCode.INCOMPLETE;
        case EXPIRED -> ExitCode.OVER;
        case UNMET -> ExitCode.UNMET;
      };
    }
    if (failure instanceof AdminException known) {
      return switch (known.reason()) {
        case LOCAL -> ExitCode.LOCAL;
        case REMOTE -> ExitCode.REMOTE;
        case REFUSED -> ExitCode.REFUSED;
        case CANNOT_SUCCEED -> ExitCode.CANNOT_SUCCEED;
        case INTEGRITY -> ExitCode.INTEGRITY;
      };
    }
    if (failure instanceof CardException card && HeldNodes.isRemote(card)) {
      return ExitCode.REMOTE;
    }
    if (failure instanceof ApiException api) {
      return api.refused() ? ExitCode.REFUSED : ExitCode.REMOTE;
    }
    if (failure instanceof ClientException api) {
      if (api.code().equals("bad-signature")) {
        return ExitCode.INTEGRITY;
      }
      // A CI job's refused token has the status 401.
      return ApiException.of(api).refused() || api.code().equals("refused")
          ? ExitCode.REFUSED
          : ExitCode.REMOTE;
    }
    if (failure instanceof FormatException format) {
      return switch (format.kind()) {
        case INPUT -> ExitCode.LOCAL;
        case CHANGED -> ExitCode.INTEGRITY;
        case BAD_SIGNATURE -> ExitCode.BAD_SIGNATURE;
        case WRONG_KEY -> ExitCode.WRONG_KEY;
      };
    }
    if (failure instanceof EvidenceException known && known.check().equals("oidc:token")) {
      return ExitCode.LOCAL;
    }
    if (failure instanceof EvidenceException || failure instanceof CeremonyException) {
      return ExitCode.INTEGRITY;
    }
    return ExitCode.LOCAL;
  }

  /** Returns the message for a failure. */
  public static String sentence(Throwable failure) {
    if (failure instanceof UncheckedIOException && failure.getCause() instanceof IOException e) {
      return e instanceof FileSystemException ? sentence(e) : INPUT_OR_OUTPUT + Causes.of(failure);
    }
    if (failure instanceof NoSuchFileException e) {
      return e.getFile() + " does not exist" + Streams.workingFolderHint();
    }
    if (failure instanceof AccessDeniedException e) {
      return e.getFile() + " cannot be read or written: check its owner and mode";
    }
    if (failure instanceof FileAlreadyExistsException e) {
      return e.getFile() + " exists already" + (e.getReason() == null ? "" : ": " + e.getReason());
    }
    if (failure instanceof InvalidPathException e) {
      return invalidName(e.getInput());
    }
    if (failure instanceof InterruptedException) {
      return "interrupted";
    }
    boolean ours =
        failure instanceof AdminException
            || failure instanceof ApiException
            || failure instanceof ClientException
            || failure instanceof FormatException
            || failure instanceof CardException
            || failure instanceof ConfigException
            || failure instanceof TlsException
            || failure instanceof EvidenceException
            || failure instanceof CeremonyException
            || failure instanceof IllegalArgumentException;
    if (ours) {
      return Causes.of(failure);
    }
    if (failure instanceof IOException) {
      return INPUT_OR_OUTPUT + Causes.of(failure);
    }
    return "internal error, please report it: " + trace(failure);
  }

  /** On Windows, a pattern without a match arrives as it was typed, and is no valid name. */
  private static String invalidName(String name) {
    if (name.contains("\"")) {
      return name
          + " cannot be a file's name. Windows takes \\\" for a quotation mark: end a quoted directory with / instead";
    }
    return name.contains("*") || name.contains("?")
        ? name + " matches no file: correct the pattern, or name the file"
        : name + " cannot be a file's name on this system: check its characters";
  }

  private static String trace(Throwable failure) {
    java.io.StringWriter text = new java.io.StringWriter();
    failure.printStackTrace(new java.io.PrintWriter(text, true));
    return text.toString();
  }
}
