package io.countersign.deploy.cli.internal.openpgp;

import io.countersign.admin.internal.file.OutputFile;
import io.countersign.admin.internal.file.SignatureOutput;
import io.countersign.admin.internal.session.RequestOutcomes;
import io.countersign.admin.internal.session.Session;
import io.countersign.admin.internal.session.SigningSession;
import io.countersign.admin.internal.signing.gpg.GpgCall;
import io.countersign.admin.internal.signing.gpg.GpgListing;
import io.countersign.admin.internal.signing.gpg.GpgSigning;
import io.countersign.client.SigningOptions;
import io.countersign.client.internal.Reply;
import io.countersign.deploy.cli.CommandFailure;
import io.countersign.deploy.cli.ExitCode;
import io.countersign.deploy.cli.internal.file.CommandInputs;
import io.countersign.deploy.cli.internal.options.RequestOptions;
import io.countersign.deploy.cli.internal.options.RingOptions;
import io.countersign.deploy.cli.internal.session.Outcomes;
import io.countersign.deploy.cli.internal.sign.OidcOptions;
import io.countersign.deploy.cli.internal.terminal.Console;
import io.countersign.protocol.internal.subject.NamedFile;
import io.countersign.protocol.internal.text.Printable;
import io.countersign.protocol.thresholdrsa.Octets;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * {@code countersign key openpgp gpg}: signs or lists keys, given gpg's arguments. Tools such as
 * git reach it through {@code countersign-gpg}, which they call in place of gpg.
 */
@Command(
    name = "gpg",
    description = {
      "Sign with the arguments of gpg.",
      "Tools call this through countersign-gpg, which takes these options from COUNTERSIGN_GPG_OPTS. If the wait ends, the request is cancelled.",
      "Example: countersign key openpgp gpg --wait 1h -- --armor --detach-sign app.tar.gz",
      "Exit codes: 0 signed; 1 local error; 2 remote error; 3 refused or cancelled."
    },
    mixinStandardHelpOptions = true)
final class GpgCommand implements Callable<Integer> {
  private static final int STANDARD_ERROR = 2;

  @Mixin private RingOptions options = new RingOptions();
  @Mixin private RequestOptions request = new RequestOptions();
  @Mixin private OidcOptions oidc = new OidcOptions();

  @Option(
      names = "--key",
      paramLabel = "NAME",
      description = "The key, whichever user ID the tool names (default: the tool's choice).")
  private Optional<String> key = Optional.empty();

  @Parameters(
      arity = "1..*",
      paramLabel = "ARGUMENT",
      description = "The arguments of gpg, after '--'.")
  private List<String> arguments = new ArrayList<>();

  @Override
  public Integer call() throws IOException, InterruptedException {
    options.defaultToOnlyRing();
    Optional<GpgListing> listing = GpgListing.of(arguments);
    if (listing.isPresent()) {
      return list(listing.get());
    }
    GpgCall call = GpgCall.of(arguments);
    Optional<OutputFile> descriptor =
        call.status()
            .filter(number -> number != STANDARD_ERROR)
            .map(number ->
                OutputFile.of("/dev/fd/" + number, OutputFile.Existing.REPLACE, List.of()));
    List<String> status = new ArrayList<>();
    int exit = ExitCode.LOCAL.code();
    try {
      exit = sign(call, line -> status.add("[GNUPG:] " + line));
      return exit;
    } finally {
      if (exit != ExitCode.DONE.code()) {
        status.add("[GNUPG:] FAILURE sign 1");
      }
      if (descriptor.isPresent()) {
        descriptor
            .get()
            .write(Octets.of((String.join("\n", status) + "\n").getBytes(StandardCharsets.UTF_8)));
      } else if (call.status().isPresent()) {
        status.forEach(Console::say);
      }
    }
  }

  private int list(GpgListing listing) throws IOException, InterruptedException {
    try (SigningSession session = open(listing.keyName())) {
      List<String> lines = listing.run(session, key);
      if (options.json()) {
        Console.json(Map.of("exit", 0, "lines", lines));
      } else {
        lines.forEach(Console::print);
      }
    }
    return ExitCode.DONE.code();
  }

  private SigningSession open(Optional<String> named) throws IOException, InterruptedException {
    return oidc.isGiven()
        ? oidc.open(key.or(() -> named).orElse(SigningSession.MAIN_KEY), request)
        : Session.current(options.existing(), Console::say, request.patience());
  }

  private int sign(GpgCall call, Consumer<String> status) throws IOException, InterruptedException {
    List<Path> inputs =
        CommandInputs.of(
            options,
            Stream.concat(Stream.of(call.input().path()), oidc.inputs()).toArray(Path[]::new));
    SignatureOutput target =
        SignatureOutput.of(call.output(), /* withEvidence= */ false, call.overwrite(), inputs);
    target.signature().apartFromJson(options.json());
    if (!call.overwrite() && target.signature().content().isPresent()) {
      throw new CommandFailure(ExitCode.LOCAL, call.output() + " exists: remove it, or give --yes");
    }
    SigningOptions signing = request.signing();
    try (SigningSession session = open(call.keyName())) {
      Reply reply =
          new GpgSigning(session, call, status).run(key, signing, request.waitTime(), target);
      if (options.json()) {
        return Outcomes.report(reply, "signature", target, /* json= */ true);
      }
      // Tools read standard output as the signature, so it gets no name or id.
      Console.say(
          RequestOutcomes.sentence(
              reply, Printable.of(NamedFile.plain(RequestOutcomes.view(reply.answer()).name()))));
      if (!reply.isDone()) {
        Console.say("countersign-gpg takes options such as --wait from COUNTERSIGN_GPG_OPTS");
      }
      return Outcomes.exit(reply).code();
    }
  }
}
