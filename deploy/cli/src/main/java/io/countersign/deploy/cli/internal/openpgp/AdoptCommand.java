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
      "Given the result of the master key's meeting, it stores that in the ring, and updates the files in the directory keys. Repeat it whenever the subkey has been extended or revoked.",
      "For a master key in gpg, it first writes KEY-adopt.sh, which you run where gpg has the secret key. Give it what that script prints, and it asks KEY's approvers once.",
      "Example: countersign key openpgp adopt packages minutes",
      "Example: countersign key openpgp adopt nightly release.asc --expires 2y"
    },
    mixinStandardHelpOptions = true)
final class AdoptCommand implements Callable<Integer> {
  @Mixin private RingOptions options = new RingOptions();
  @Mixin private RequestOptions request = new RequestOptions();

  @Parameters(index = "0", paramLabel = "KEY", description = "The ring's key.")
  private String key = "";

  @Parameters(
      index = "1",
      paramLabel = "CERT",
      description = "The master's public key, or the folder of its meeting's minutes.")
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
      description = "Where to write the key to publish (default: keys/KEY.asc).")
  private Optional<String> output = Optional.empty();

  @Option(names = "--force", description = "Replace an existing output.")
  private boolean force;

  @Option(
      names = "--replace",
      description =
          "Move the key to another master key, and drop the certificate that the ring has.")
  private boolean replace;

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
              new KeyRequests(session, request.signing(), request.waitTime()),
              key,
              file,
              Path.of(""));
      boolean forScript = expiry.isPresent() || (output.isEmpty() && !adoption.isResult());
      SignatureOutput target = target(adoption, forScript);
      OutputFile written = target.signature().apartFromJson(options.json());
      if (forScript) {
        adoption.writeScript(new Expiry(expiry.orElse("never")), written);
      } else {
        Optional<Reply> asked = adoption.finish(written, replace);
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

  private SignatureOutput target(SubkeyAdoption adoption, boolean forScript) throws IOException {
    if (forScript || output.isPresent()) {
      return SignatureOutput.of(
          output.orElseGet(() -> OutputFile.derived(key + "-adopt.sh")),
          /* withEvidence= */ false,
          force,
          CommandInputs.of(options, file));
    }
    // This file may be the input too, because the result holds all of that.
    Path published = adoption.defaultOutput();
    return SignatureOutput.of(
        OutputFile.derived(published.toString()),
        /* withEvidence= */ false,
        force || adoption.supersedes(published),
        CommandInputs.of(options));
  }
}
