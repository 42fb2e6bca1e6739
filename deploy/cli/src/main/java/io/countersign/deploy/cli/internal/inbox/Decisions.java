package io.countersign.deploy.cli.internal.inbox;

import io.countersign.admin.internal.approving.Approver;
import io.countersign.admin.internal.approving.ChangeUnlocks;
import io.countersign.admin.internal.approving.Decision;
import io.countersign.admin.internal.approving.Dissents;
import io.countersign.admin.internal.approving.ReleaseBatches;
import io.countersign.admin.internal.approving.ReleaseDecision;
import io.countersign.admin.internal.approving.Selection;
import io.countersign.admin.internal.approving.Sheet;
import io.countersign.admin.internal.approving.ShortSheet;
import io.countersign.agent.internal.delegation.DelegationCalls.Outcome;
import io.countersign.deploy.cli.ExitCode;
import io.countersign.deploy.cli.internal.terminal.Console;
import io.countersign.protocol.evidence.Dissent;
import io.countersign.protocol.evidence.internal.delegation.Statement;
import io.countersign.sheets.internal.SafeText;
import java.util.List;
import java.util.Optional;

/** Code that {@code approve}, {@code refuse} and {@code withdraw} share. */
final class Decisions {
  private Decisions() {}

  /**
   * Signs and submits a refusal or a withdrawal.
   *
   * @param act {@link Dissent#REFUSE} or {@link Dissent#WITHDRAW}
   * @return the exit code
   */
  static int dissent(
      ApproverOptions options, ForOption behalf, String request, String act, String reason)
      throws InterruptedException {
    Optional<String> principal = behalf.principal();
    try (Approver person = options.open()) {
      Selection selected = Selection.toDecide(person, request, principal);
      if (selected instanceof ReleaseBatches release) {
        return report(
            person,
            ReleaseDecision.dissent(release, act, reason, Console::say),
            act,
            options.json());
      }
      Selection.Single single = (Selection.Single) selected;
      single.warningRows().forEach(Console::say);
      ChangeUnlocks unlocks = ChangeUnlocks.of(person, single.asked(), principal);
      Decision decision = Dissents.submit(person, single.asked(), act, reason, Console::say);
      unlocks.dissent(act, reason, Console::say);
      return report(person, decision, act, options.json());
    }
  }

  /** Prints the decision on each batch of a release, and returns the exit code. */
  static int report(Approver person, ReleaseDecision decision, String act, boolean json) {
    if (json) {
      Console.json(decision.json());
    } else {
      for (Decision batch : decision.batches()) {
        print(person, batch, act, /* inRelease= */ true);
      }
    }
    return (decision.isPending() ? ExitCode.PENDING : ExitCode.DONE).code();
  }

  /** Prints an approval of a release once for all keys, and returns the exit code. */
  static int reportShortly(Approver person, ReleaseDecision decision) {
    List<Sheet> sheets = decision.batches().stream().map(Decision::sheet).toList();
    ShortSheet.merged(
            sheets,
            sheet ->
                List.of(
                    person.name()
                        + " approved the release"
                        + (sheet.authority().isPresent() ? " for " + sheet.agent() : "")
                        + "; "
                        + sheet.summary().outlook()))
        .forEach(Console::print);
    return ExitCode.DONE.code();
  }

  /** Prints a decision and the request's new state, and returns the exit code. */
  static int report(Approver person, Decision decision, String act, boolean json) {
    if (json) {
      Console.json(decision.json());
    } else {
      print(person, decision, act, /* inRelease= */ false);
    }
    return (decision.isPending() ? ExitCode.PENDING : ExitCode.DONE).code();
  }

  private static void print(Approver person, Decision decision, String act, boolean inRelease) {
    Sheet sheet = decision.sheet();
    if (decision.isPending()) {
      waiting(person, sheet, act, decision.signing());
    } else {
      String behalf = sheet.authority().isPresent() ? " for " + sheet.agent() : "";
      Console.print(
          person.name() + " " + verb(decision, act) + " " + sheet.summary().id() + behalf);
      effects(decision, act, inRelease).forEach(Console::say);
    }
  }

  /** Returns the lines on what follows from a decision. In a release, each names its key. */
  static List<String> effects(Decision decision, String act, boolean inRelease) {
    Sheet sheet = decision.sheet();
    String prefix = inRelease ? "key " + SafeText.line(sheet.summary().key()) + ": " : "";
    String outlook = prefix + sheet.summary().outlook();
    return act.equals(Dissent.REFUSE) && !decision.signing().signed().isEmpty()
        ? List.of(prefix + "your refusal " + sheet.refusing(), outlook)
        : List.of(outlook);
  }

  private static String verb(Decision decision, String act) {
    if (act.equals(Statement.APPROVE)) {
      return "approved";
    }
    if (decision.signing().signed().isEmpty()) {
      return "no longer approves";
    }
    return act.equals(Dissent.REFUSE) ? "refused" : "withdrew the approval of";
  }

  /** Prints who else must sign before the node acts. */
  private static void waiting(Approver person, Sheet sheet, String act, Outcome outcome) {
    Console.print(
        "%s signed to %s %s for %s"
            .formatted(person.name(), act, sheet.summary().id(), sheet.agent()));
    Console.say(
        outcome.others().size() < outcome.missing()
            ? "too few other delegates are left, so only " + sheet.agent() + " can " + act
            : "%d more of %s must run: countersign %s %s --for %s"
                .formatted(
                    outcome.missing(),
                    SafeText.line(String.join(", ", outcome.others())),
                    act.equals(Dissent.WITHDRAW) ? "request withdraw" : act,
                    sheet.summary().id(),
                    sheet.agent()));
  }
}
