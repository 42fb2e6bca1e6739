package io.countersign.deploy.cli.internal.service;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.countersign.admin.internal.file.OutputFile;
import io.countersign.admin.internal.file.PublicKeyFile;
import io.countersign.admin.internal.service.OperatorClient;
import io.countersign.deploy.cli.ExitCode;
import io.countersign.deploy.cli.internal.terminal.Confirmation;
import io.countersign.deploy.cli.internal.terminal.Console;
import io.countersign.deploy.config.internal.TextFile;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.service.internal.admin.Calls;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The commands for the keys of a service's labels. */
final class LabelCommands {
  private LabelCommands() {}

  private static List<String> current(Calls.Key key) {
    return List.of(
        "version %d of %s is %s: %s".formatted(key.version(), key.label(), key.state(), key.uid()));
  }

  @Command(name = "list", description = "List the versions of the service's keys.")
  static final class Keys extends AdminCommand {
    @Parameters(arity = "0..1", paramLabel = "LABEL", description = "Only this label.")
    private String label = "";

    @Option(
        names = "--where",
        paramLabel = "NAME=VALUE",
        description =
            "Only keys that a rule uses so: user, group, function, base-function, from, to or type. May be repeated.")
    private Map<String, String> attributes = new LinkedHashMap<>();

    @Override
    ExitCode run(OperatorClient service) throws InterruptedException {
      List<Calls.Key> keys =
          service.keys(attributes).keys().stream()
              .filter(key -> label.isEmpty() || key.label().equals(label))
              .toList();
      if (keys.isEmpty()) {
        return print(
            new Calls.Keys(keys), List.of("no key: a label gets its first one when it is used"));
      }
      int width = keys.stream().mapToInt(key -> key.label().length()).reduce(5, Math::max);
      String row = "%-" + width + "s  %-7s  %-7s  %-14s  %s%s";
      List<String> text = new ArrayList<>();
      text.add(row.formatted("LABEL", "VERSION", "STATE", "MECHANISM", "CREATED", ""));
      for (Calls.Key key : keys) {
        String origin = key.imported() ? " (imported)" : "";
        text.add(
            row.formatted(
                key.label(), key.version(), key.state(), key.mechanism(), key.created(), origin));
      }
      return print(new Calls.Keys(keys), text);
    }
  }

  @Command(
      name = "rotate",
      description = {
        "Give a label a new key for new data.",
        "Older versions still decrypt and verify. Callers change nothing."
      })
  static final class Rotate extends AdminCommand {
    @Parameters(paramLabel = "LABEL", description = "A label of the policy, or such as base/token.")
    private String label = "";

    @Override
    ExitCode run(OperatorClient service) throws InterruptedException {
      Calls.Key key = service.post("rotate", new Calls.Rotate(label), Calls.Key.class);
      return print(key, current(key));
    }
  }

  @Command(
      name = "export",
      description = {
        "Fetch a key whose export the ring has permitted.",
        "Run 'countersign service key allow-export' first. The result is the key's JWK in a JWE that only"
            + " the permitted recipient can open."
      })
  static final class Export extends AdminCommand {
    @Parameters(index = "0", paramLabel = "LABEL", description = "The key's label.")
    private String label = "";

    @Parameters(index = "1", paramLabel = "VERSION", description = "The key's version, from 1.")
    private int version;

    @Option(
        names = "--to",
        paramLabel = "FILE",
        description = "The recipient's public key, if several recipients are permitted.")
    private @Nullable Path to;

    @Option(
        names = {"-o", "--output"},
        paramLabel = "FILE",
        description = "The new file to write (default: standard output).")
    private String out = OutputFile.STANDARD_OUTPUT;

    @Override
    ExitCode run(OperatorClient service) throws IOException, InterruptedException {
      OutputFile file = OutputFile.of(out, OutputFile.Existing.KEEP, List.of());
      String recipient =
          to == null ? "" : Octets.of(PublicKeyFile.readRecipient(to).getEncoded()).sha256().hex();
      Calls.Exported key =
          service.post("export", new Calls.Export(label, version, recipient), Calls.Exported.class);
      // jose takes no line feed after a compact JWE.
      if (!(options().json() && file.isStandardOutput())) {
        file.writePrivately(Octets.of(key.jwe().getBytes(US_ASCII)));
      }
      return print(key, file.isStandardOutput() ? List.of() : List.of("wrote " + out));
    }
  }

  @Command(
      name = "import-key",
      description = "Print the public JWK to which imports are encrypted.")
  static final class ImportKey extends AdminCommand {
    @Override
    ExitCode run(OperatorClient service) throws InterruptedException {
      Console.json(service.get("import-key", Map.class));
      return ExitCode.DONE;
    }
  }

  @Command(name = "import", description = "Make a partner's key the current one of a label.")
  static final class Import extends AdminCommand {
    private static final int MAX_BYTES = 16 * 1024;

    @Mixin private Confirmation confirmation = new Confirmation();

    @Parameters(index = "0", paramLabel = "LABEL", description = "An importable label.")
    private String label = "";

    @Parameters(
        index = "1",
        paramLabel = "FILE",
        description = "The key's JWK in a compact JWE for the key that import-key prints.")
    private Path file = Path.of("");

    @Override
    ExitCode run(OperatorClient service) throws IOException, InterruptedException {
      Calls.Import given = new Calls.Import(label, TextFile.line(file, MAX_BYTES));
      confirmation.require(
          List.of("New data under " + label + " will use a key that is also known elsewhere."),
          options().isNonInteractive());
      Calls.Key key = service.post("import", given, Calls.Key.class);
      return print(key, current(key));
    }
  }
}
