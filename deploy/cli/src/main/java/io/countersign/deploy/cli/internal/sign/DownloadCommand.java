package io.countersign.deploy.cli.internal.sign;

import io.countersign.admin.AdminException;
import io.countersign.admin.internal.approving.Approver;
import io.countersign.admin.internal.file.DocumentSource;
import io.countersign.admin.internal.file.OutputFile;
import io.countersign.admin.internal.file.SignatureOutput;
import io.countersign.admin.internal.incidents.lookup.CardDownload;
import io.countersign.admin.internal.incidents.lookup.ReleaseDownload;
import io.countersign.admin.internal.incidents.lookup.SignedRequests;
import io.countersign.admin.internal.session.Session;
import io.countersign.admin.internal.session.SigningSession;
import io.countersign.admin.internal.signing.SignatureDownload;
import io.countersign.client.ClientException;
import io.countersign.client.internal.Patience;
import io.countersign.client.internal.PendingRequests;
import io.countersign.client.internal.Reply;
import io.countersign.coordinator.RequestView;
import io.countersign.deploy.cli.CommandFailure;
import io.countersign.deploy.cli.ExitCode;
import io.countersign.deploy.cli.internal.file.CommandInputs;
import io.countersign.deploy.cli.internal.inbox.ApproverOptions;
import io.countersign.deploy.cli.internal.options.CardOptions;
import io.countersign.deploy.cli.internal.options.DefaultOutput;
import io.countersign.deploy.cli.internal.options.DurationConverter;
import io.countersign.deploy.cli.internal.options.RingOptions;
import io.countersign.deploy.cli.internal.options.Writes;
import io.countersign.deploy.cli.internal.session.Outcomes;
import io.countersign.deploy.cli.internal.terminal.Console;
import io.countersign.deploy.client.ApiException;
import io.countersign.deploy.config.internal.StateFile;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingState;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * {@code countersign request download}: fetches and verifies the signature of an earlier request.
 */
@Writes({DefaultOutput.SIGNATURE, DefaultOutput.SIGNED_COPY, DefaultOutput.EVIDENCE})
@Command(
    name = "download",
    description = {
      "Fetch the signature of an earlier request.",
      "This works on any machine that has the requester's credentials, and in a CI job of the run that asked. The signature is"
          + " verified against its evidence before it is written.",
      "With --card and --connection, an approver of the key fetches any signed request.",
      "With --evidence, the id may be that of a release or of one of its batches. That writes the evidence of the whole release.",
      "Example: countersign request download 9c41e0b2 --document release.jar --wait 10m",
      "Exit codes: 0 written; 1 local error; 2 coordinator unreachable or no such"
          + " request; 3 refused or expired; 4 pending; 5 cannot succeed at present; 6 the"
          + " answer is not the signature of this request or document."
    },
    mixinStandardHelpOptions = true)
public final class DownloadCommand implements Callable<Integer> {
  @Mixin private RingOptions options = new RingOptions();
  @Mixin private OidcOptions oidc = new OidcOptions();
  @Mixin private CardOptions card = new CardOptions();

  @Parameters(paramLabel = "REQUEST", description = "The request id, or a unique prefix of it.")
  private String request = "";

  @Option(
      names = "--document",
      paramLabel = "FILE",
      description = "Also check that the request is for this file.")
  private Optional<String> document = Optional.empty();

  @Option(
      names = "--wait",
      paramLabel = "DURATION",
      defaultValue = "0",
      converter = DurationConverter.Seconds.class,
      description = "How long to wait for the signature, such as 90s or 10m (default: 0).")
  private Duration wait = Duration.ZERO;

  @Option(
      names = "--evidence",
      description = "Also write NAME.evidence, which names who requested, approved and signed.")
  private boolean evidence;

  @Option(
      names = "--evidence-from",
      paramLabel = "STATE",
      description =
          "Like --evidence, but short: for a verifier who has this file of 'ring record --state'.")
  private Optional<Path> stateFile = Optional.empty();

  @Option(names = "--force", description = "Replace existing files that have different content.")
  private boolean force;

  @Option(
      names = {"-o", "--output"},
      paramLabel = "OUT",
      description =
          "Where to write the signature (default: FILE.sig with --document, otherwise NAME.sig"
              + " after the name in the request; '-' is standard output).")
  private String output = "";

  @Override
  public Integer call() throws IOException, InterruptedException {
    options.defaultToOnlyRing();
    Optional<DocumentSource> source = document.map(DocumentSource::new);
    Optional<Ring> state =
        stateFile.isPresent()
            ? Optional.of(RingState.decodeTrusted(StateFile.bytes(stateFile.get())))
            : Optional.empty();
    if (isPerson()) {
      return withCard(source, state);
    }
    try (SigningSession session =
        oidc.openFor(request, options, new Patience(wait, Console::say))) {
      SignatureDownload download;
      try {
        download = SignatureDownload.of(session, request);
      } catch (AdminException | ApiException | ClientException e) {
        if (session instanceof Session own
            && wroteRelease(
                new SignedRequests(own.ring(), own.api()::history, own::evidence, Console::say))) {
          return ExitCode.DONE.code();
        }
        throw e;
      }
      RequestView first = download.first();
      SignatureOutput target = target(source, first.name());
      Reply outcome = download.run(source, target, state, wait);
      return Outcomes.report(
          outcome, PendingRequests.printable(first.name()), "signature", target, options.json());
    }
  }

  /** Returns true for a typed card. The environment's card yields to a requester's credentials. */
  private boolean isPerson() {
    return card.isTyped()
        || (card.isGiven()
            && !oidc.hasToken()
            && (oidc.isGiven() || !options.folder().hasRequester()));
  }

  private int withCard(Optional<DocumentSource> source, Optional<Ring> state)
      throws IOException, InterruptedException {
    if (!wait.isZero()) {
      throw new CommandFailure(
          ExitCode.LOCAL, "a card fetches only requests that are signed already: leave out --wait");
    }
    try (Approver person = ApproverOptions.approver(options, card, oidc.connectionFile())) {
      SignedRequests requests = SignedRequests.of(person.ring(), person.inbox(), Console::say);
      CardDownload download;
      try {
        download = CardDownload.of(requests, request);
      } catch (AdminException e) {
        if (wroteRelease(requests)) {
          return ExitCode.DONE.code();
        }
        throw e;
      }
      SignatureOutput target = target(source, download.name());
      download.write(document, target, state);
      if (options.json()) {
        Map<String, Object> result = new LinkedHashMap<>();
        result.put("exit", ExitCode.DONE.code());
        result.put("id", download.id());
        result.put("state", RequestView.SIGNED);
        result.put("signature", target.signature().toString());
        target.evidence().ifPresent(file -> result.put("evidence", file.toString()));
        Console.json(result);
      } else if (!target.signature().isStandardOutput()) {
        Console.print(target.signature().toString());
        target.evidence().ifPresent(file -> Console.say("the evidence is in " + file));
      }
      return ExitCode.DONE.code();
    }
  }

  /** Writes the evidence of the release that the id names, or returns false if it names none. */
  private boolean wroteRelease(SignedRequests requests) throws IOException, InterruptedException {
    Optional<ReleaseDownload> found =
        evidence && document.isEmpty() ? ReleaseDownload.find(requests, request) : Optional.empty();
    if (found.isEmpty()) {
      return false;
    }
    String release = found.get().release();
    OutputFile file =
        OutputFile.of(
                output.isEmpty() ? OutputFile.derived(release + ".evidence") : output,
                OutputFile.Existing.forced(force),
                CommandInputs.of(
                    options,
                    Stream.concat(
                            oidc.inputs(),
                            isPerson() ? card.files().stream() : Stream.<Path>empty())
                        .toArray(Path[]::new)))
            .apartFromJson(options.json());
    file.writePrivately(found.get().fetch());
    if (options.json()) {
      Map<String, Object> result = new LinkedHashMap<>();
      result.put("exit", ExitCode.DONE.code());
      result.put("release", release);
      result.put("evidence", file.toString());
      Console.json(result);
    } else if (!file.isStandardOutput()) {
      Console.print(file.toString());
    }
    return true;
  }

  private SignatureOutput target(Optional<DocumentSource> source, String requestName)
      throws IOException {
    String name = output;
    if (name.isEmpty()) {
      name =
          source.isPresent()
              ? source.get().defaultOutput()
              : OutputFile.derived(PendingRequests.printable(requestName) + ".sig");
    }
    // Never overwrite a local file with the request's name, even though it is not read.
    Path input =
        source.map(DocumentSource::path).orElse(Path.of(PendingRequests.printable(requestName)));
    SignatureOutput target =
        SignatureOutput.of(
            name,
            evidence || stateFile.isPresent(),
            force,
            CommandInputs.of(
                options,
                Stream.of(
                        Stream.of(input, stateFile.orElse(input)),
                        oidc.inputs(),
                        isPerson() ? card.files().stream() : Stream.<Path>empty())
                    .flatMap(paths -> paths)
                    .toArray(Path[]::new)));
    target.signature().apartFromJson(options.json());
    return target;
  }
}
