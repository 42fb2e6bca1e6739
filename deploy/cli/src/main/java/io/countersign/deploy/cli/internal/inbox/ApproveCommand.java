package io.countersign.deploy.cli.internal.inbox;

import io.countersign.deploy.cli.CommandFailure;
import io.countersign.deploy.cli.ExitCode;
import io.countersign.deploy.cli.internal.file.DocumentSource;
import io.countersign.deploy.cli.internal.session.RequestIds;
import io.countersign.deploy.cli.internal.terminal.Console;
import io.countersign.deploy.client.Document;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.SignedApproval;
import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.thresholdrsa.Octets;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * {@code countersign approve}: checks a request's document and signs an approval with the
 * approver's card.
 */
@Command(
    name = "approve",
    description = {
      "Approve a request with your card.",
      "The document is fetched and hashed on this machine before your card signs the"
          + " approval.",
      "Example: countersign approve REQUEST --card ada.p12 --pin-file ada.pin",
      "Exit codes: 0 approved; 1 local error; 2 coordinator unreachable or no such"
          + " request; 3 the request cannot be approved, or your card is not accepted; 6 the"
          + " data shown does not match the signed request."
    },
    mixinStandardHelpOptions = true)
public final class ApproveCommand implements Callable<Integer> {
  @Mixin private Approver.Options options = new Approver.Options();

  @Parameters(paramLabel = "REQUEST", description = "The request id, or a unique prefix of it.")
  private String request = "";

  @Option(
      names = "--document",
      paramLabel = "FILE",
      description =
          "Hash your own copy of the document instead of the coordinator's. Required if the"
              + " document was too large to enclose, or only its digest was sent.")
  private String document = "";

  @Option(
      names = "--yes",
      description = "Do not ask for confirmation. Without a terminal, the command never asks.")
  private boolean yes;

  @Override
  public Integer call() throws IOException, InterruptedException {
    try (Approver person = Approver.open(options)) {
      String id = RequestIds.resolve(request, person.inbox());
      Approver.VerifiedRequest asked = person.asked(id);
      Optional<Octets> content = read(person, id, asked.signed().request());
      if (!options.json()) {
        RequestSummary.of(asked, person.name()).lines().subList(0, 6).forEach(Console::say);
      }
      confirm(person.name());
      SignedApproval approval = signed(person, asked, content.orElse(null));
      Decisions.report(
          person,
          asked,
          person.inbox().approve(id, approval.jws().text()),
          "approved",
          options.json());
    }
    return ExitCode.DONE.code();
  }

  /**
   * Asks the approver to confirm the summary just shown. Unlike the inbox list, which comes from
   * the coordinator, that summary was verified against the requester's signature.
   */
  @SuppressWarnings("SystemConsoleNull")
  private void confirm(String name) {
    java.io.Console terminal = System.console();
    if (terminal == null || yes || options.json()) {
      return;
    }
    String answer = terminal.readLine("%s, is this what you approve? Type yes: ", name);
    if (answer == null || !answer.strip().equals("yes")) {
      throw new CommandFailure(ExitCode.REFUSED, "not confirmed, so nothing is signed");
    }
  }

  /**
   * Returns the document if the request encloses it; the card's own check then verifies its hash. A
   * copy given with {@code --document} is checked against the request here.
   */
  private Optional<Octets> read(Approver person, String id, SigningRequest asked)
      throws IOException, InterruptedException {
    boolean enclosed = asked.form().equals(SigningRequest.FORM_CONTENT);
    if (document.isEmpty()) {
      if (!enclosed) {
        throw new CommandFailure(
            ExitCode.LOCAL,
            "only the document's digest was sent: name your own copy with --document FILE");
      }
      return Optional.of(person.inbox().content(id));
    }
    Document own = new DocumentSource(document).read(List.of(asked.algorithm().hashAlgorithm()));
    if (!asked.matches(own.size(), own.digest(asked.algorithm()))) {
      throw new CommandFailure(
          ExitCode.INTEGRITY, document + " is not the document of the request: nothing is signed");
    }
    return enclosed ? own.content() : Optional.empty();
  }

  private static SignedApproval signed(
      Approver person, Approver.VerifiedRequest asked, @Nullable Octets content) {
    try {
      return person.hand().approve(asked.signed().id(), asked.shown().request(), content);
    } catch (EvidenceException e) {
      boolean other = e.check().equals("request:digest");
      throw new CommandFailure(
          other ? ExitCode.INTEGRITY : ExitCode.REFUSED, "nothing is signed: " + e.getMessage());
    }
  }
}
