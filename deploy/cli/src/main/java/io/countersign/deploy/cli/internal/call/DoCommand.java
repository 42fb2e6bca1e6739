package io.countersign.deploy.cli.internal.call;

import io.countersign.admin.internal.file.DocumentSource;
import io.countersign.admin.internal.file.InputFile;
import io.countersign.admin.internal.file.OutputFile;
import io.countersign.admin.internal.service.BatchFile;
import io.countersign.client.ClientException;
import io.countersign.client.service.DataKey;
import io.countersign.client.service.Operation;
import io.countersign.client.service.PendingException;
import io.countersign.client.service.Sentence;
import io.countersign.client.service.ServiceClient;
import io.countersign.deploy.cli.CommandFailure;
import io.countersign.deploy.cli.ExitCode;
import io.countersign.deploy.cli.internal.file.CommandInputs;
import io.countersign.deploy.cli.internal.options.DefaultOutput;
import io.countersign.deploy.cli.internal.options.DurationConverter;
import io.countersign.deploy.cli.internal.options.RingOptions;
import io.countersign.deploy.cli.internal.options.Writes;
import io.countersign.deploy.cli.internal.terminal.Console;
import io.countersign.deploy.cli.internal.terminal.FailureHandler;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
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
@Writes({DefaultOutput.SERVICE_RESULT, DefaultOutput.DECRYPTED})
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
      description =
          "encrypt, decrypt, rewrap, translate, data-key, sign, verify, mac, verify-mac or random.")
  private String word = "";

  @Parameters(
      index = "1",
      arity = "0..1",
      paramLabel = "FILE",
      description = "The data ('-' is standard input). Not for random or data-key.")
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
              + " FILE.mac; for decrypt, FILE without .enc; otherwise FILE.out."
              + " data-key writes the key to OUT, and its ciphertext to OUT.enc.")
  private @Nullable String output;

  @Option(names = "--force", description = "Replace an existing output file.")
  private boolean force;

  @Option(
      names = "--signature",
      paramLabel = "SIG",
      description = "The signature or MAC to verify (default: FILE.sig or FILE.mac).")
  private @Nullable String signature;

  @Option(
      names = "--context",
      paramLabel = "TEXT",
      description =
          "Associated data in ASCII, such as a row's id. The ciphertext opens only with the same.")
  private @Nullable String context;

  @Option(
      names = "--batch",
      description =
          "FILE and the result are JSON arrays of up to 250 objects with data and optionally"
              + " context, in base64.")
  private boolean batch;

  @Option(
      names = "--size",
      paramLabel = "BYTES",
      description = "For random and data-key (default: 32).")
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
      if (op == Operation.DATA_KEY) {
        return dataKey(sentence).code();
      }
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
        .orElseThrow(() ->
            new CommandFailure(
                ExitCode.LOCAL,
                "'%s' is not an operation: use one of %s"
                    .formatted(word, Arrays.toString(Operation.values()))));
  }

  private void requireFitting(Operation op) {
    boolean generates = op == Operation.RANDOM || op == Operation.DATA_KEY;
    refuseIf(file == null && !generates, "needs a FILE, or '-' for standard input");
    refuseIf(file != null && generates, "takes no FILE: name its output with -o");
    refuseIf(signature != null && !op.verifies(), "takes no --signature: name its output with -o");
    refuseIf(output != null && op.verifies(), "writes nothing: remove --output");
    refuseIf(request != null && op != Operation.SIGN, "takes no --request: remove it");
    refuseIf(
        batch && (generates || op.verifies() || request != null), "takes no --batch: remove it");
    if (context != null) {
      refuseIf(
          op.verifies() || op == Operation.SIGN || op == Operation.MAC || op == Operation.RANDOM,
          "takes no --context: remove it");
      refuseIf(batch, "takes no --context with --batch: put it into each item");
      // Other characters depend on the locale, so the data might not open on another machine.
      refuseIf(
          !context.matches("[ -~]{1,256}"),
          "needs a --context of 1 to 256 printable ASCII characters");
    }
  }

  private byte @Nullable [] contextBytes() {
    return context == null ? null : context.getBytes(StandardCharsets.US_ASCII);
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

  private OutputFile outputFile(String name) throws IOException {
    List<Path> inputs = new ArrayList<>(caller.inputs());
    inputs.addAll(
        file == null ? CommandInputs.of(options) : CommandInputs.of(options, source().path()));
    return OutputFile.of(name, OutputFile.Existing.forced(force), inputs)
        .apartFromJson(options.json());
  }

  private ExitCode dataKey(Sentence sentence) throws IOException, InterruptedException {
    String name = output == null ? OutputFile.STANDARD_OUTPUT : output;
    refuseIf(name.equals(OutputFile.STANDARD_OUTPUT), "writes OUT and OUT.enc: add -o OUT");
    OutputFile clear = outputFile(name);
    OutputFile wrapped = outputFile(name + ENCRYPTED);
    refuseIf(clear.mayBeTerminal(), "gives binary data: name a file with -o");
    clear.requireReplaceable(content -> false);
    wrapped.requireReplaceable(content -> false);
    try (ServiceClient client = connect()) {
      DataKey made = client.dataKey(sentence, size, contextBytes());
      // The ciphertext comes first, so that nobody uses a key that cannot be recovered.
      wrapped.writeStaged(staged -> Files.write(staged, made.wrapped()));
      clear.writeStagedPrivately(staged -> Files.write(staged, made.key()));
    }
    if (options.json()) {
      Console.json(Map.of("op", word, "output", clear.toString(), "wrapped", wrapped.toString()));
    } else {
      Console.print(
          "wrote %s and %s. Keep the second, and delete the first after use"
              .formatted(clear, wrapped));
    }
    return ExitCode.DONE;
  }

  private ExitCode produce(Sentence sentence) throws IOException, InterruptedException {
    Operation op = sentence.op();
    OutputFile out = outputFile(destination(op));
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
      } else if (batch) {
        try (InputStream in = source().open()) {
          BatchFile given = BatchFile.read(in);
          out.write(given.with(client.performAll(sentence, given.items())));
        }
      } else {
        try (InputFile input = InputFile.of(source())) {
          client.perform(sentence, input.path(), contextBytes(), out);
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
      case TRANSLATE, REWRAP, DATA_KEY, RANDOM -> name + ".out";
    };
  }
}
