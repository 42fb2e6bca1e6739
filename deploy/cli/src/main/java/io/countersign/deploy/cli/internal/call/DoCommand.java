package io.countersign.deploy.cli.internal.call;

import io.countersign.admin.internal.file.DocumentSource;
import io.countersign.admin.internal.file.InputFile;
import io.countersign.admin.internal.file.OutputFile;
import io.countersign.client.ClientException;
import io.countersign.client.service.Operation;
import io.countersign.client.service.PendingException;
import io.countersign.client.service.Sentence;
import io.countersign.client.service.ServiceClient;
import io.countersign.deploy.cli.CommandFailure;
import io.countersign.deploy.cli.ExitCode;
import io.countersign.deploy.cli.internal.file.CommandInputs;
import io.countersign.deploy.cli.internal.options.DurationConverter;
import io.countersign.deploy.cli.internal.options.RingOptions;
import io.countersign.deploy.cli.internal.terminal.Console;
import io.countersign.deploy.cli.internal.terminal.FailureHandler;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code countersign service do}. */
@Command(
    name = "do",
    description = {
      "Have the crypto service encrypt, sign or check a file.",
      "Say what, from whom and to whom; the service's policy chooses the key and the mechanism."
          + " Sender and recipient use the same --from and --to.",
      "Example: countersign service do encrypt --from billing --to archive --type invoice FILE",
      "Exit codes: 0 done, or valid; 1 local error or bad input; 2 service unreachable, sealed or"
          + " stopped; 3 logon or call refused; 4 the ring has not signed yet; 6 decryption failed;"
          + " 10 not valid."
    },
    mixinStandardHelpOptions = true)
public final class DoCommand implements Callable<Integer> {
  private static final String ENCRYPTED = ".enc";
  private static final int SIGNATURE_MAX = 4096;

  @Mixin private RingOptions options = new RingOptions();
  @Mixin private CallerOptions caller = new CallerOptions();

  @Parameters(
      index = "0",
      paramLabel = "OP",
      description = "encrypt, decrypt, translate, sign, verify, mac, verify-mac or random.")
  private String word = "";

  @Parameters(
      index = "1",
      arity = "0..1",
      paramLabel = "FILE",
      description = "The data ('-' is standard input). Not for random.")
  private @Nullable String file;

  @Option(
      names = "--from",
      required = true,
      paramLabel = "NAME",
      description = "The data's origin.")
  private String from = "";

  @Option(names = "--to", required = true, paramLabel = "NAME", description = "The data's target.")
  private String to = "";

  @Option(
      names = "--type",
      required = true,
      paramLabel = "NAME",
      description = "A data type of the policy.")
  private String type = "";

  @Option(
      names = {"-o", "--output"},
      paramLabel = "OUT",
      description =
          "Where to write the result ('-' is standard output). Default: FILE.enc, FILE.sig or"
              + " FILE.mac; for decrypt, FILE without .enc; otherwise FILE.out.")
  private @Nullable String output;

  @Option(names = "--force", description = "Replace an existing output file.")
  private boolean force;

  @Option(
      names = "--signature",
      paramLabel = "SIG",
      description = "The signature or MAC to verify (default: FILE.sig or FILE.mac).")
  private @Nullable String signature;

  @Option(names = "--size", paramLabel = "BYTES", description = "For random (default: 32).")
  private int size = 32;

  @Option(
      names = "--wait",
      paramLabel = "DURATION",
      converter = DurationConverter.Seconds.class,
      description = "How long to wait for a signature of the ring (default: 60s).")
  private Duration wait = Duration.ofSeconds(60);

  @Option(
      names = "--request",
      paramLabel = "ID",
      description = "For sign: fetch the signature of the request that exit code 4 left open.")
  private @Nullable String request;

  @Override
  public Integer call() throws IOException, InterruptedException {
    Sentence sentence = new Sentence(operation(), from, to, type);
    Operation op = sentence.op();
    requireFitting(op);
    try {
      return (op.verifies() ? verify(sentence) : produce(sentence)).code();
    } catch (PendingException e) {
      Console.say(e.getMessage() + ". To fetch it later, add --request " + e.request());
      if (options.json()) {
        Console.json(Map.of("op", word, "request", e.request()));
      } else if (!destination(op).equals(OutputFile.STANDARD_OUTPUT)) {
        Console.print(e.request());
      }
      return ExitCode.PENDING.code();
    } catch (ClientException e) {
      throw new CommandFailure(exit(e), String.valueOf(e.getMessage()));
    }
  }

  private Operation operation() {
    return Arrays.stream(Operation.values())
        .filter(op -> op.toString().equals(word))
        .findFirst()
        .orElseThrow(
            () ->
                new CommandFailure(
                    ExitCode.LOCAL,
                    "'%s' is not an operation: use one of %s"
                        .formatted(word, Arrays.toString(Operation.values()))));
  }

  private void requireFitting(Operation op) {
    refuseIf(file == null && op != Operation.RANDOM, "needs a FILE, or '-' for standard input");
    refuseIf(file != null && op == Operation.RANDOM, "takes no FILE: name its output with -o");
    refuseIf(signature != null && !op.verifies(), "takes no --signature: name its output with -o");
    refuseIf(output != null && op.verifies(), "writes nothing: remove --output");
    refuseIf(request != null && op != Operation.SIGN, "takes no --request: remove it");
  }

  private void refuseIf(boolean wrong, String problem) {
    if (wrong) {
      throw new CommandFailure(ExitCode.LOCAL, word + " " + problem);
    }
  }

  private static ExitCode exit(ClientException failure) {
    if (failure.code().equals("decryption-failed")) {
      return ExitCode.INTEGRITY;
    }
    return switch (failure.status()) {
      case 400, 413 -> ExitCode.LOCAL;
      case 401, 429 -> ExitCode.REFUSED;
      default -> FailureHandler.exit(failure);
    };
  }

  private ServiceClient connect() throws IOException {
    return caller.builder(options).patience(wait).build();
  }

  private DocumentSource source() {
    return new DocumentSource(file == null ? "-" : file);
  }

  private ExitCode verify(Sentence sentence) throws IOException, InterruptedException {
    String name = signature == null ? destination(sentence.op()) : signature;
    refuseIf(name.equals("-"), "needs --signature with the name of a file");
    byte[] claimed;
    try (InputStream in = new DocumentSource(name).open()) {
      claimed = in.readNBytes(SIGNATURE_MAX + 1);
    }
    refuseIf(
        claimed.length == 0 || claimed.length > SIGNATURE_MAX,
        "needs a detached signature or MAC of up to 4 KiB, which " + name + " is not");
    boolean valid;
    try (InputFile input = InputFile.of(source());
        ServiceClient client = connect()) {
      valid = client.verify(sentence, input.path(), claimed);
    }
    if (options.json()) {
      Console.json(Map.of("op", word, "valid", valid));
    } else {
      Console.print(
          "%s is %s for %s as %s from %s to %s"
              .formatted(name, valid ? "valid" : "NOT valid", file, type, from, to));
    }
    return valid ? ExitCode.DONE : ExitCode.BAD_SIGNATURE;
  }

  private ExitCode produce(Sentence sentence) throws IOException, InterruptedException {
    Operation op = sentence.op();
    List<Path> inputs = new ArrayList<>(caller.inputs());
    inputs.addAll(
        file == null ? CommandInputs.of(options) : CommandInputs.of(options, source().path()));
    OutputFile out =
        OutputFile.of(destination(op), OutputFile.Existing.forced(force), inputs)
            .apartFromJson(options.json());
    refuseIf(out.mayBeTerminal(), "may give binary data: use --output FILE, or a pipe");
    if (op != Operation.DECRYPT) {
      out.requireReplaceable(content -> false);
    }
    try (ServiceClient client = connect()) {
      OutputFile.Producer producer = staged -> write(client, sentence, staged);
      if (op == Operation.DECRYPT || op == Operation.RANDOM) {
        out.writeStagedPrivately(producer);
      } else {
        out.writeStaged(producer);
      }
    }
    if (options.json()) {
      Console.json(Map.of("op", word, "output", out.toString()));
    } else if (!out.isStandardOutput()) {
      Console.print("wrote " + out);
    }
    return ExitCode.DONE;
  }

  private void write(ServiceClient client, Sentence sentence, Path staged) throws IOException {
    try (OutputStream out = new BufferedOutputStream(Files.newOutputStream(staged))) {
      if (request != null) {
        out.write(client.awaitSignature(request));
      } else if (sentence.op() == Operation.RANDOM) {
        out.write(client.random(sentence, size));
      } else {
        try (InputFile input = InputFile.of(source())) {
          client.perform(sentence, input.path(), out);
        }
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException("interrupted", e);
    }
  }

  private String destination(Operation op) throws IOException {
    return output != null ? output : source().defaultOutput(name -> derived(op, name));
  }

  private static String derived(Operation op, String name) {
    return switch (op) {
      case ENCRYPT -> name + ENCRYPTED;
      case SIGN, VERIFY -> name + ".sig";
      case MAC, VERIFY_MAC -> name + ".mac";
      case DECRYPT ->
          name.matches("(?s).*[^/.-]\\" + ENCRYPTED)
              ? name.substring(0, name.length() - ENCRYPTED.length())
              : name + ".out";
      case TRANSLATE, RANDOM -> name + ".out";
    };
  }
}
