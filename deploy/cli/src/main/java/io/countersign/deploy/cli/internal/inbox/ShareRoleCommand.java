package io.countersign.deploy.cli.internal.inbox;

import io.countersign.admin.internal.approving.Approver;
import io.countersign.deploy.cli.ExitCode;
import io.countersign.deploy.cli.internal.terminal.Console;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.sheets.internal.SafeText;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code countersign card share-role}: passes a role's key on to its current holders. */
@Command(
    name = "share-role",
    description = {
      "Let the new holders of a role use its key.",
      "Run it as an earlier holder, once the record with the new holders is active. Any use of the"
          + " role has the same effect.",
      "Example: countersign card share-role release-desk",
      "Exit codes: 0 shared; 1 local error; 2 coordinator or node unreachable; 3 refused."
    },
    mixinStandardHelpOptions = true)
public final class ShareRoleCommand implements Callable<Integer> {
  @Mixin private ApproverOptions options = new ApproverOptions();

  @Parameters(paramLabel = "ROLE", description = "The role's name.")
  private String role = "";

  @Override
  public Integer call() throws InterruptedException {
    try (Approver person = options.open()) {
      List<String> holders = person.delegating().share(role);
      if (options.json()) {
        Console.json(Map.of("role", role, "holders", holders));
      } else {
        Console.print(SafeText.line(String.join(", ", holders)) + " can act as " + role);
      }
    } catch (EvidenceException e) {
      throw e.check().startsWith("delegation") ? Approver.unsigned(e) : e;
    }
    return ExitCode.DONE.code();
  }
}
