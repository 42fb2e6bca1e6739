package io.countersign.deploy.cli.internal.sign;

import io.countersign.admin.internal.file.DocumentSource;
import io.countersign.admin.internal.file.OutputFile;
import io.countersign.admin.internal.file.SignatureOutput;
import io.countersign.admin.internal.session.RequestIds;
import io.countersign.admin.internal.session.RequestProgress;
import io.countersign.admin.internal.session.Session;
import io.countersign.coordinator.RequestView;
import io.countersign.deploy.cli.CommandFailure;
import io.countersign.deploy.cli.ExitCode;
import io.countersign.deploy.cli.internal.file.CommandInputs;
import io.countersign.deploy.cli.internal.options.DurationConverter;
import io.countersign.deploy.cli.internal.options.RingOptions;
import io.countersign.deploy.cli.internal.session.Outcomes;
import io.countersign.deploy.cli.internal.terminal.Console;
import io.countersign.deploy.client.ApiClient;
import io.countersign.deploy.client.Document;
import io.countersign.deploy.client.Requests;
import io.countersign.deploy.client.Signing;
import io.countersign.deploy.client.SigningOutcome;
import io.countersign.protocol.offline.Subject;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.SignatureAlgorithm;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code countersign download}: fetches and verifies the signature of an earlier request. */
@Command(
    name = "download",
    description = {
      "Fetch the signature of an earlier request.",
      "This works on any machine that has the requester's credentials. The signature is"
          + " verified against its evidence before it is written.",
      "Example: countersign download 9c41e0b2 --document release.jar --wait 10m",
      "Exit codes: 0 written; 1 local error; 2 coordinator unreachable or no such"
          + " request; 3 refused or expired; 4 pending; 5 cannot succeed at present; 6 the"
          + " answer is not the signature of this request or document."
    },
    mixinStandardHelpOptions = true)
public final class DownloadCommand implements Callable<Integer> {
  @Mixin private RingOptions options = new RingOptions();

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
    Optional<DocumentSource> source = document.map(DocumentSource::new);
    try (Session session = Session.open(options.existing())) {
      String id = RequestIds.resolve(request, session.api());
      RequestView first = session.api().show(id, Duration.ZERO);
      if (session.ring().key(first.key()).filter(key -> key.record().unwraps()).isPresent()) {
        throw new CommandFailure(
            ExitCode.LOCAL,
            "request %s unwraps a secret for the process that made it, and has no signature: see it with 'countersign status'"
                .formatted(id));
      }
      if (List.of(RequestView.APPROVED, RequestView.COMPLETED).contains(first.state())) {
        throw new CommandFailure(
            ExitCode.LOCAL,
            "request "
                + id
                + " is a batch or grant, which has no signature itself: give the id of a request"
                + " under it, from 'countersign status'");
      }
      SignatureOutput target = target(source, first);
      Subject subject = subject(source, first);
      RequestView view =
          new Signing(
                  session.api(),
                  session.requests(),
                  Clock.systemUTC(),
                  new RequestProgress(Console::say))
              .await(first, wait);
      SigningOutcome outcome = outcome(view);
      if (outcome instanceof SigningOutcome.Signed signed) {
        VerifiedEvidence verified =
            VerifiedEvidence.fetch(session, id, subject, signed.signature());
        if (!verified.findings().request().name().equals(first.name())) {
          throw new CommandFailure(
              ExitCode.INTEGRITY, "the coordinator shows another name than the request has");
        }
        target.signature().write(signed.signature());
        if (target.evidence().isPresent()) {
          target.evidence().get().writePrivately(verified.file());
        }
      }
      return Outcomes.report(
          outcome, Requests.printable(first.name()), "signature", target, options.json());
    }
  }

  private SignatureOutput target(Optional<DocumentSource> source, RequestView view)
      throws IOException {
    String name = output;
    if (name.isEmpty()) {
      name =
          source.isPresent()
              ? source.get().defaultOutput()
              : OutputFile.derived(Requests.printable(view.name()) + ".sig");
    }
    // Never overwrite a local file with the request's name, even though it is not read.
    Path input = source.map(DocumentSource::path).orElse(Path.of(Requests.printable(view.name())));
    SignatureOutput target =
        SignatureOutput.of(name, evidence, force, CommandInputs.of(options, input));
    target.signature().apartFromJson(options.json());
    return target;
  }

  /**
   * Returns the size and digest that the coordinator reports, after comparing the digest with the
   * user's copy if there is one. The evidence must then confirm them.
   */
  private static Subject subject(Optional<DocumentSource> source, RequestView view)
      throws IOException {
    Octets digest = Octets.ofHex(view.digest());
    if (source.isPresent()) {
      SignatureAlgorithm algorithm = SignatureAlgorithm.fromLabel(view.algorithm());
      Document own = source.get().read(List.of(algorithm.hashAlgorithm()));
      if (!own.digest(algorithm).equals(digest)) {
        throw new CommandFailure(
            ExitCode.INTEGRITY,
            "%s is not the document of request %s, which is for '%s': check the id and the file"
                .formatted(source.get().argument(), view.id(), view.name()));
      }
    }
    return new Subject(view.size(), wanted -> digest);
  }

  private static SigningOutcome outcome(RequestView view) {
    if (view.state().equals(RequestView.SIGNED)) {
      return new SigningOutcome.Signed(view, ApiClient.signature(view));
    }
    if (view.over()) {
      return new SigningOutcome.Refused(view);
    }
    return view.canSucceed()
        ? new SigningOutcome.Pending(view)
        : new SigningOutcome.CannotSucceed(view);
  }
}
