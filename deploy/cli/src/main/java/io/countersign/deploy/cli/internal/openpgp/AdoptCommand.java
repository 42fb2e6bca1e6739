package io.countersign.deploy.cli.internal.openpgp;

import io.countersign.admin.internal.file.OutputFile;
import io.countersign.admin.internal.file.SignatureOutput;
import io.countersign.admin.internal.session.Session;
import io.countersign.admin.internal.signing.openpgp.KeyRequests;
import io.countersign.admin.internal.signing.openpgp.SubkeyAdoption;
import io.countersign.client.internal.Reply;
import io.countersign.client.internal.openpgp.Expiry;
import io.countersign.deploy.cli.CommandFailure;
import io.countersign.deploy.cli.ExitCode;
import io.countersign.deploy.cli.internal.file.CommandInputs;
import io.countersign.deploy.cli.internal.options.DefaultOutput;
import io.countersign.deploy.cli.internal.options.RequestOptions;
import io.countersign.deploy.cli.internal.options.RingOptions;
import io.countersign.deploy.cli.internal.options.Writes;
import io.countersign.deploy.cli.internal.session.Outcomes;
import io.countersign.deploy.cli.internal.terminal.Console;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code countersign key openpgp adopt}: makes a ring key a signing subkey of an offline key. */
@Writes(DefaultOutput.ADOPTION_SCRIPT)
@Command(
    name = "adopt",
    description = {
      "Make a ring key a signing subkey of an offline key.",
      "Without --output, it writes KEY-adopt.sh, which you run where gpg has the secret key. With --output, it takes what that script prints, and asks KEY's approvers once. Repeat that step after gpg has extended or revoked the subkey.",
      "Example: countersign key openpgp adopt nightly release.asc --expires 2y"
    },
    mixinStandardHelpOptions = true)
final class AdoptCommand implements Callable<Integer> {
  @Mixin private RingOptions options = new RingOptions();
  @Mixin private RequestOptions request = new RequestOptions();

  @Parameters(index = "0", paramLabel = "KEY", description = "The ring's key.")
  private String key = "";

  @Parameters(index = "1", paramLabel = "CERT", description = "The public key, as gpg exports it.")
  private Path file = Path.of("");

  @Option(
      names = "--expires",
      paramLabel = "EXPIRY",
      description =
          "For the script: a date such as 2035-01-31, a time from now such as 2y, or never (default: never).")
  private Optional<String> expiry = Optional.empty();

  @Option(
      names = {"-o", "--output"},
      paramLabel = "FILE",
      description = "Where to write the key to publish.")
  private Optional<String> output = Optional.empty();

  @Option(names = "--force", description = "Replace an existing output.")
  private boolean force;

  @Override
  public Integer call() throws IOException, InterruptedException {
    if (expiry.isPresent() && output.isPresent()) {
      throw new CommandFailure(
          ExitCode.LOCAL,
          "gpg sets the expiry: give --expires without --output, which writes its script");
    }
    options.defaultToOnlyRing();
    try (Session session = Session.current(options.existing(), Console::say, request.patience())) {
      SubkeyAdoption adoption =
          new SubkeyAdoption(
              new KeyRequests(session, request.signing(), request.waitTime()), key, file);
      SignatureOutput target =
          SignatureOutput.of(
              output.orElseGet(() -> OutputFile.derived(key + "-adopt.sh")),
              /* withEvidence= */ false,
              force,
              CommandInputs.of(options, file));
      OutputFile written = target.signature().apartFromJson(options.json());
      if (output.isEmpty()) {
        adoption.writeScript(new Expiry(expiry.orElse("never")), written);
      } else {
        Optional<Reply> asked = adoption.finish(written);
        if (asked.isPresent()) {
          return Outcomes.report(
              asked.get(),
              "output",
              target,
              Map.of("fingerprint", adoption.fingerprint()),
              options.json());
        }
      }
      if (options.json()) {
        Console.json(
            Map.of("exit", 0, "output", written.toString(), "fingerprint", adoption.fingerprint()));
      } else if (!written.isStandardOutput()) {
        Console.print(written.toString());
      }
      return ExitCode.DONE.code();
    }
  }
}
