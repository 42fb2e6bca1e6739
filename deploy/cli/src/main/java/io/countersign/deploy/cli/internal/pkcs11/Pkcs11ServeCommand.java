package io.countersign.deploy.cli.internal.pkcs11;

import io.countersign.client.internal.pkcs11.TokenServer;
import io.countersign.client.internal.tool.RingSigner;
import io.countersign.client.internal.tool.ToolKey;
import io.countersign.client.internal.tool.ToolSettings;
import io.countersign.deploy.cli.CommandFailure;
import io.countersign.deploy.cli.ExitCode;
import io.countersign.deploy.cli.internal.options.DurationConverter;
import io.countersign.deploy.cli.internal.options.NoteOption;
import io.countersign.deploy.cli.internal.options.RingOptions;
import io.countersign.deploy.cli.internal.terminal.Console;
import io.countersign.deploy.cli.internal.terminal.Shell;
import io.countersign.protocol.evidence.internal.key.KeyType;
import io.countersign.protocol.internal.text.Causes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code countersign serve pkcs11}: runs the token until the process is stopped. */
@Command(
    name = "pkcs11",
    description = {
      "Serve the ring's keys as a PKCS#11 token.",
      "Tools load p11-kit-client.so, which reaches this process on a socket that only you can open."
          + " The command prints the variables that they need, and runs until it is stopped. Each"
          + " signature is a request of this requester; standard error says which are pending.",
      "Example: countersign serve pkcs11 --key main --certificate chain.pem",
      "Exit codes: 1 local error; 2 remote error."
    },
    mixinStandardHelpOptions = true)
final class Pkcs11ServeCommand implements Callable<Integer> {
  private static final String MODULE = "pkcs11/p11-kit-client.so";

  /** Where distributions and Homebrew install libraries. */
  private static final List<String> LIBRARY_DIRECTORIES =
      List.of(
          "/usr/lib/x86_64-linux-gnu",
          "/usr/lib/aarch64-linux-gnu",
          "/usr/lib64",
          "/usr/lib",
          "/usr/local/lib",
          "/opt/homebrew/lib");

  @Mixin private RingOptions options = new RingOptions();

  @Option(
      names = "--key",
      paramLabel = "NAME",
      description = "A key to serve; may be repeated (default: all RSA keys but the admin key).")
  private List<String> keys = new ArrayList<>();

  @Option(
      names = "--certificate",
      paramLabel = "FILE|DIR",
      description = "The keys' certificates and their issuers, to serve as objects too.")
  private Optional<Path> certificates = Optional.empty();

  @Option(
      names = "--socket",
      paramLabel = "PATH",
      description =
          "Where to listen. Its directory must be new, or yours with mode 700 (default: a new"
              + " directory in $XDG_RUNTIME_DIR, or else in /tmp).")
  private Optional<Path> socket = Optional.empty();

  @Mixin private NoteOption note = new NoteOption();

  @Option(
      names = "--wait",
      paramLabel = "DURATION",
      defaultValue = "5m",
      converter = DurationConverter.Seconds.class,
      description =
          "How long a tool waits for each signature (default: 5m; a bare number is seconds).")
  private Duration wait = Duration.ZERO;

  @Option(
      names = "--grant",
      paramLabel = "ID",
      description = "Sign under this approved grant, so that nobody is asked for each signature.")
  private Optional<String> grant = Optional.empty();

  @Option(
      names = "--name",
      paramLabel = "NAME",
      defaultValue = "pkcs11",
      description = "The document name that approvers see (default: pkcs11).")
  private String name = "";

  @Override
  public Integer call() throws IOException, InterruptedException {
    ToolSettings settings =
        new ToolSettings(
            options.existing().clientConfig(), keys, certificates, wait, grant, name, note.text());
    // OpenSSL's engine (libp11 0.4.12) finds no key at all on a token that has an Ed25519 key.
    Set<KeyType> types = keys.isEmpty() ? Set.of(KeyType.RSA) : Set.of(KeyType.values());
    try (RingSigner signer = RingSigner.open(settings, types, Console::say);
        TokenServer server =
            TokenServer.listen(
                socket.orElseGet(Pkcs11ServeCommand::newSocketPath), signer, Console::say)) {
      Runtime.getRuntime().addShutdownHook(new Thread(() -> stop(server)));
      announce(server, signer.keys().stream().map(ToolKey::name).toList());
      if (signer.keys().isEmpty()) {
        Console.say("the ring has no RSA key for tools: name an Ed25519 key with --key");
      } else if (signer.keys().stream()
          .anyMatch(key -> KeyType.of(key.publicKey()) == KeyType.ED25519)) {
        Console.say(
            "p11-kit 0.26.5 and earlier do not forward CKM_EDDSA, and OpenSSL's engine may find no"
                + " key beside an Ed25519 key: see docs/sign/existing-tools.md");
      }
      server.serve();
    }
    return ExitCode.DONE.code();
  }

  private void announce(TokenServer server, List<String> served) {
    Map<String, String> variables = new LinkedHashMap<>();
    variables.put("P11_KIT_SERVER_ADDRESS", server.address());
    module()
        .ifPresentOrElse(
            module -> variables.put("PKCS11_MODULE_PATH", module.toString()),
            () ->
                Console.say(
                    "p11-kit-client.so was not found: install it (Debian: apt-get install"
                        + " p11-kit-modules)"));
    if (options.json()) {
      Console.json(new Serving(server.path().toString(), served, variables));
    } else {
      Stream<String> assignments =
          variables.entrySet().stream()
              .map(set -> set.getKey() + "=" + Shell.quote(set.getValue()));
      // One line, so that a script that has read a line has everything.
      Console.print("export " + String.join(" ", assignments.toList()));
    }
    if (Console.writeFailed()) {
      throw new CommandFailure(
          ExitCode.LOCAL, "the variables could not be written to standard output");
    }
    Console.say("serving " + String.join(", ", served) + "; stop with Ctrl-C");
  }

  private record Serving(String socket, List<String> keys, Map<String, String> environment) {}

  private static Optional<Path> module() {
    return LIBRARY_DIRECTORIES.stream()
        .map(directory -> Path.of(directory, MODULE))
        .filter(Files::isRegularFile)
        .findFirst();
  }

  private static Path newSocketPath() {
    Path parent =
        Optional.ofNullable(System.getenv("XDG_RUNTIME_DIR"))
            .map(Path::of)
            .filter(directory -> directory.isAbsolute() && Files.isWritable(directory))
            .orElse(Path.of("/tmp"));
    String unique = HexFormat.of().toHexDigits(new SecureRandom().nextLong());
    return parent.resolve("countersign-" + unique).resolve("pkcs11");
  }

  private static void stop(TokenServer server) {
    try {
      server.close();
    } catch (IOException e) {
      Console.say("cannot remove " + server.path() + ": " + Causes.of(e));
    }
  }
}
