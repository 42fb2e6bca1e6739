package io.countersign.deploy.cli.internal.inbox;

import io.countersign.admin.internal.approving.Approver;
import io.countersign.admin.internal.approving.ChangeUnlocks;
import io.countersign.admin.internal.approving.DocumentCheck;
import io.countersign.admin.internal.approving.InboxListing;
import io.countersign.admin.internal.approving.ReleaseBatches;
import io.countersign.admin.internal.approving.ReleaseSheet;
import io.countersign.admin.internal.approving.Selection;
import io.countersign.admin.internal.approving.Sheet;
import io.countersign.admin.internal.approving.ShortSheet;
import io.countersign.admin.internal.file.OutputFile;
import io.countersign.assessment.internal.findings.PauseFindings;
import io.countersign.coordinator.internal.delegation.DelegationView;
import io.countersign.deploy.cli.CommandFailure;
import io.countersign.deploy.cli.ExitCode;
import io.countersign.deploy.cli.internal.terminal.Console;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.sheets.internal.SafeText;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * {@code countersign inbox}: lists an approver's requests, or shows one and fetches its document.
 */
@Command(
    name = "inbox",
    description = {
      "List the requests that await your decision.",
      "With REQUEST, show what it would sign. With --output, also fetch its document so that"
          + " you can read it.",
      "Example: countersign inbox REQUEST --output charter.txt --card ada.card"
          + " --connection local.connection",
      "Exit codes: 0 shown; 1 local error; 2 coordinator unreachable or no such request;"
          + " 3 your card is not accepted; 6 the data shown does not match the signed request."
    },
    mixinStandardHelpOptions = true)
public final class InboxCommand implements Callable<Integer> {
  @Mixin private ApproverOptions options = new ApproverOptions();

  @Mixin private DocumentOptions document = new DocumentOptions();

  @Parameters(
      arity = "0..1",
      paramLabel = "REQUEST",
      description = "Id of one request, or a unique prefix (default: list them).")
  private String request = "";

  @Option(
      names = "--all",
      description = "Also list requests that you have decided or that have ended.")
  private boolean all;

  @Option(
      names = {"-o", "--output"},
      paramLabel = "FILE",
      description = "Write the document of REQUEST to this new file, after checking its hash.")
  private String output = "";

  @Override
  public Integer call() throws IOException, InterruptedException {
    if (!output.isEmpty() && request.isEmpty()) {
      throw new CommandFailure(
          ExitCode.LOCAL, "--output is for one request: name it, see countersign inbox");
    }
    Optional<OutputFile> target = output.isEmpty() ? Optional.empty() : Optional.of(target());
    try (Approver person = options.open()) {
      if (request.isEmpty()) {
        return list(person).code();
      }
      show(person, Selection.toRead(person, request), target);
    }
    return ExitCode.DONE.code();
  }

  private ExitCode list(Approver person) throws InterruptedException {
    InboxListing listing = InboxListing.fetch(person, all, Console::say);
    if (options.json()) {
      Console.json(listing.json());
    } else {
      listing.pauses().forEach(one -> Console.say(SafeText.line(PauseFindings.line(one))));
      if (listing.lines().isEmpty() && listing.failed().isEmpty()) {
        Console.say("no requests are waiting for " + person.name());
      }
      listing.lines().forEach(Console::print);
      listing.grants().forEach(one -> Console.say("live grant " + one.line()));
      listing.delegations().stream()
          .filter(one -> one.state().equals(DelegationView.ACTIVE))
          .forEach(one -> Console.say(SafeText.line("in force: " + one.text())));
    }
    return listing.failed().isEmpty() ? ExitCode.DONE : ExitCode.INTEGRITY;
  }

  private void show(Approver person, Selection selected, Optional<OutputFile> target)
      throws IOException, InterruptedException {
    if (selected instanceof Selection.Single single) {
      single.warningRows().forEach(Console::say);
      show(person, single.asked(), target);
      ChangeUnlocks.of(person, single.asked(), Optional.empty()).lines().forEach(Console::say);
      return;
    }
    if (target.isPresent()) {
      throw new CommandFailure(
          ExitCode.LOCAL,
          "a release has no single document: leave out --output, and compare your copies with --document DIR");
    }
    ReleaseSheet sheet = ((ReleaseBatches) selected).read(document.check());
    if (options.json()) {
      Console.json(sheet.json());
    } else {
      sheet.shortForm().map(ShortSheet::lines).orElseGet(sheet::lines).forEach(Console::print);
    }
  }

  private void show(Approver person, Approver.VerifiedRequest asked, Optional<OutputFile> target)
      throws IOException, InterruptedException {
    DocumentCheck check = document.check();
    Optional<Octets> content = check.available(person, asked);
    if (target.isPresent()) {
      target.get().writePrivately(content.isPresent() ? content.get() : person.content(asked));
      Console.say("the document is in " + output + ", and its hash matches the request");
    }
    Sheet sheet =
        Sheet.of(person, asked).showing(check.review(person, asked, content)).comparedBy(check);
    if (options.json()) {
      Console.json(sheet.json());
    } else {
      sheet
          .shortForm()
          .map(ShortSheet::lines)
          .orElseGet(sheet::lines)
          .forEach(
              target.isPresent() ? line -> Console.report(target.get(), line) : Console::print);
    }
  }

  /**
   * Returns the document's destination. Untrusted content never goes to a terminal or over an
   * existing file.
   */
  private OutputFile target() {
    OutputFile target =
        OutputFile.of(output, OutputFile.Existing.KEEP, options.files())
            .apartFromJson(options.json());
    if (target.mayBeTerminal()) {
      throw new CommandFailure(
          ExitCode.LOCAL,
          "a document is not written to a terminal: name a new file, or pipe it into a viewer");
    }
    return target;
  }
}
