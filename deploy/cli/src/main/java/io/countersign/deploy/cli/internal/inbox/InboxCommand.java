package io.countersign.deploy.cli.internal.inbox;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.countersign.admin.internal.file.OutputFile;
import io.countersign.admin.internal.session.RequestIds;
import io.countersign.coordinator.RequestView;
import io.countersign.coordinator.internal.delegation.DelegationView;
import io.countersign.deploy.cli.CommandFailure;
import io.countersign.deploy.cli.ExitCode;
import io.countersign.deploy.cli.internal.terminal.Console;
import io.countersign.deploy.client.ApiException;
import io.countersign.deploy.review.internal.SafeText;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.thresholdrsa.Octets;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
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
  /** Each request that is verified costs a signature by the card, which may take a second. */
  private static final int MOST_VERIFIED = 25;

  private static final int ID_DIGITS = 64;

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
    try (Approver person = Approver.open(options)) {
      if (request.isEmpty()) {
        return list(person).code();
      }
      show(person, target);
    }
    return ExitCode.DONE.code();
  }

  /** Lists the requests, except those that fail verification, which it reports. */
  private ExitCode list(Approver person) throws InterruptedException {
    List<String> lines = new ArrayList<>();
    List<ObjectNode> entries = new ArrayList<>();
    List<String> failed = new ArrayList<>();
    int verified = 0;
    Seats seats = new Seats(person.name(), person.ring(), DelegationsCommand.of(person));
    for (RequestView view : person.inbox().list()) {
      RequestSummary summary = RequestSummary.of(view, person.name(), person.ring());
      List<DelegationView> others = seats.forOthers(view);
      if (!all && !seats.awaitsOwn(view) && others.isEmpty()) {
        continue;
      }
      boolean verify = !view.over() && verified < MOST_VERIFIED;
      if (verify) {
        verified++;
        try {
          person.asked(view.id()).requireDescribedBy(view);
        } catch (EvidenceException e) {
          String id = SafeText.line(view.id(), ID_DIGITS);
          Console.say(
              "request " + id + " is left out: " + SafeText.line(String.valueOf(e.getMessage())));
          failed.add(id);
          continue;
        }
      }
      lines.add(summary.line() + (verify ? "" : " (not verified)"));
      others.forEach(
          one ->
              lines.add(
                  SafeText.line("  decide with --for " + one.principal() + ": " + one.text())));
      ObjectNode entry = Sheet.json(summary).put("verified", verify);
      entries.add(
          entry.putPOJO("for", others.stream().map(DelegationView::principal).distinct().toList()));
    }
    boolean rehearsal = awaitsRehearsal(person);
    if (rehearsal) {
      lines.add("a rehearsal waits for your card: run countersign rehearse with the same options");
    }
    if (options.json()) {
      Map<String, Object> result = new LinkedHashMap<>();
      result.put("agent", person.name());
      result.put("requests", entries);
      result.put("failed", failed);
      result.put("rehearsal", rehearsal);
      result.put("delegations", seats.delegations());
      Console.json(result);
    } else if (lines.isEmpty() && failed.isEmpty()) {
      Console.say("no requests are waiting for " + person.name());
    } else {
      lines.forEach(Console::print);
    }
    if (!options.json()) {
      seats.delegations().stream()
          .filter(one -> one.state().equals(DelegationView.ACTIVE))
          .forEach(one -> Console.say(SafeText.line("in force: " + one.text())));
    }
    return failed.isEmpty() ? ExitCode.DONE : ExitCode.INTEGRITY;
  }

  private static boolean awaitsRehearsal(Approver person) throws InterruptedException {
    try {
      return !person.inbox().rehearsals().isEmpty();
    } catch (ApiException earlierRelease) {
      return false;
    }
  }

  private void show(Approver person, Optional<OutputFile> target)
      throws IOException, InterruptedException {
    String id = RequestIds.resolve(request, person.inbox());
    Approver.VerifiedRequest asked = person.asked(id);
    Optional<Octets> content = Optional.empty();
    if (document.isGiven()) {
      content = document.ownCopy(person, asked);
    } else if (asked.shown().content()) {
      content = Optional.of(person.content(asked));
    }
    if (target.isPresent()) {
      target.get().writePrivately(content.isPresent() ? content.get() : person.content(asked));
      Console.say("the document is in " + output + ", and its hash matches the request");
    }
    Sheet sheet = Sheet.of(person, asked).showing(document.review(person, asked, content));
    if (options.json()) {
      Console.json(sheet.json());
    } else {
      sheet
          .lines()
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
