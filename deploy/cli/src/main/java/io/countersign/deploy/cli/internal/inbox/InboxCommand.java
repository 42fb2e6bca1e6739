package io.countersign.deploy.cli.internal.inbox;

import io.countersign.coordinator.RequestView;
import io.countersign.deploy.cli.CommandFailure;
import io.countersign.deploy.cli.ExitCode;
import io.countersign.deploy.cli.internal.file.OutputFile;
import io.countersign.deploy.cli.internal.session.RequestIds;
import io.countersign.deploy.cli.internal.terminal.Console;
import io.countersign.protocol.thresholdrsa.Octets;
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
      "With REQUEST, show that request. With --output, also fetch its document so that"
          + " you can read it.",
      "Example: countersign inbox REQUEST --output charter.txt --card ada.p12",
      "Exit codes: 0 shown; 1 local error; 2 coordinator unreachable or no such request;"
          + " 3 your card is not accepted; 6 the data shown does not match the signed request."
    },
    mixinStandardHelpOptions = true)
public final class InboxCommand implements Callable<Integer> {
  @Mixin private Approver.Options options = new Approver.Options();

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
  public Integer call() throws InterruptedException {
    if (!output.isEmpty() && request.isEmpty()) {
      throw new CommandFailure(
          ExitCode.LOCAL, "--output is for one request: name it, see countersign inbox");
    }
    Optional<OutputFile> target = output.isEmpty() ? Optional.empty() : Optional.of(target());
    try (Approver person = Approver.open(options)) {
      if (request.isEmpty()) {
        list(person);
      } else {
        show(person, target);
      }
    }
    return ExitCode.DONE.code();
  }

  private void list(Approver person) throws InterruptedException {
    List<RequestSummary> sheets =
        person.inbox().list().stream()
            .filter(view -> all || !view.over())
            .map((RequestView view) -> RequestSummary.of(view, person.name(), person.ring()))
            .filter(sheet -> all || sheet.decision().equals(RequestSummary.OPEN))
            .toList();
    if (options.json()) {
      Map<String, Object> result = new LinkedHashMap<>();
      result.put("agent", person.name());
      result.put("requests", sheets);
      Console.json(result);
      return;
    }
    sheets.forEach(sheet -> Console.print(sheet.line()));
    if (sheets.isEmpty()) {
      Console.say("no requests are waiting for " + person.name());
    }
  }

  private void show(Approver person, Optional<OutputFile> target) throws InterruptedException {
    String id = RequestIds.resolve(request, person.inbox());
    Approver.VerifiedRequest asked = person.asked(id);
    if (target.isPresent()) {
      Octets content = person.inbox().content(id);
      asked.signed().requireContent(content.toByteArray());
      target.get().writePrivately(content);
      Console.say("the document is in " + output + ", and its hash matches the request");
    }
    RequestSummary sheet = RequestSummary.of(asked, person.name());
    if (options.json()) {
      Console.json(sheet);
    } else {
      sheet.lines().forEach(target.isPresent() ? target.get()::report : Console::print);
    }
  }

  /**
   * Returns the document's destination. Untrusted content never goes to a terminal or over an
   * existing file.
   */
  private OutputFile target() {
    OutputFile target =
        OutputFile.of(output, OutputFile.Existing.KEEP, List.of()).apartFromJson(options.json());
    if (target.mayBeTerminal()) {
      throw new CommandFailure(
          ExitCode.LOCAL,
          "a document is not written to a terminal: name a new file, or pipe it into a viewer");
    }
    return target;
  }
}
