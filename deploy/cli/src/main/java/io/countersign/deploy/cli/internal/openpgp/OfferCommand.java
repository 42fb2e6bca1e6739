package io.countersign.deploy.cli.internal.openpgp;

import io.countersign.admin.internal.file.OutputFile;
import io.countersign.admin.internal.file.SignatureOutput;
import io.countersign.admin.internal.session.Session;
import io.countersign.admin.internal.signing.openpgp.KeyRequests;
import io.countersign.admin.internal.signing.openpgp.SubkeyOffer;
import io.countersign.client.internal.Reply;
import io.countersign.client.internal.openpgp.OutsideSubkey;
import io.countersign.deploy.cli.ExitCode;
import io.countersign.deploy.cli.internal.file.CommandInputs;
import io.countersign.deploy.cli.internal.options.RequestOptions;
import io.countersign.deploy.cli.internal.options.RingOptions;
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

/** {@code countersign key openpgp offer}: lets a primary key in another place bind a key. */
@Command(
    name = "offer",
    description = {
      "Offer a key as a subkey of another ring's key.",
      "It writes the public key and its back-signature, for an agenda or 'bind --from'. A key in gpg or on a smart card needs no ring here. For a ring key, its approvers are asked once, and 'status' reports the offer until 'adopt' has taken the result in.",
      "Example: countersign key openpgp offer master.asc nightly -o offer.asc"
    },
    mixinStandardHelpOptions = true)
final class OfferCommand implements Callable<Integer> {
  @Mixin private RingOptions options = new RingOptions();
  @Mixin private RequestOptions request = new RequestOptions();

  @Parameters(
      index = "0",
      paramLabel = "FILE",
      description = "The primary key, as it is published.")
  private Path published = Path.of("");

  @Parameters(
      index = "1",
      paramLabel = "KEY",
      description = "The fingerprint of a key in gpg, or the name of a key in this ring.")
  private String key = "";

  @Option(
      names = {"-o", "--output"},
      required = true,
      paramLabel = "FILE",
      description = "Where to write the offer.")
  private String output = "";

  @Option(names = "--force", description = "Replace an existing output.")
  private boolean force;

  @Override
  public Integer call() throws IOException, InterruptedException {
    Optional<String> inGpg = OutsideSubkey.fingerprintIn(key);
    if (inGpg.isEmpty()) {
      options.defaultToOnlyRing();
    }
    SignatureOutput target =
        SignatureOutput.of(
            output, /* withEvidence= */ false, force, CommandInputs.of(options, published));
    OutputFile written = target.signature().apartFromJson(options.json());
    SubkeyOffer offer = new SubkeyOffer(published, written, Console::say);
    if (inGpg.isEmpty()) {
      try (Session session =
          Session.current(options.existing(), Console::say, request.patience())) {
        Optional<Reply> asked =
            offer.ofRingKey(new KeyRequests(session, request.signing(), request.waitTime()), key);
        if (asked.isPresent()) {
          return Outcomes.report(
              asked.get(),
              "output",
              target,
              Map.of("fingerprint", offer.fingerprint()),
              options.json());
        }
      }
    } else {
      offer.ofGpgKey(inGpg.get());
    }
    if (options.json()) {
      Console.json(
          Map.of("exit", 0, "output", written.toString(), "fingerprint", offer.fingerprint()));
    } else if (!written.isStandardOutput()) {
      Console.print(written.toString());
    }
    return ExitCode.DONE.code();
  }
}
