package io.countersign.deploy.cli.internal.inbox;

import io.countersign.coordinator.InboxView;
import io.countersign.deploy.cli.CommandFailure;
import io.countersign.deploy.cli.ExitCode;
import io.countersign.deploy.cli.internal.session.RequestIds;
import io.countersign.deploy.cli.internal.terminal.Console;
import io.countersign.protocol.evidence.Dissent;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.SignedDissent;

/** Code that {@code approve}, {@code refuse} and {@code withdraw} share. */
final class Decisions {
  private Decisions() {}

  /**
   * Signs and submits a refusal or a withdrawal.
   *
   * @param act {@link Dissent#REFUSE} or {@link Dissent#WITHDRAW}
   * @return the exit code
   */
  static int dissent(ApproverOptions options, String request, String act, String reason)
      throws InterruptedException {
    try (Approver person = Approver.open(options)) {
      String id = RequestIds.resolve(request, person.inbox());
      Approver.VerifiedRequest asked = person.asked(id);
      SignedDissent signed = signed(person, asked, act, reason);
      InboxView after = person.inbox().dissent(id, signed.jws().text());
      String word = act.equals(Dissent.REFUSE) ? "refused" : "withdrew the approval of";
      report(person, Sheet.of(person, asked.now(after)), word, options.json());
    }
    return ExitCode.DONE.code();
  }

  private static SignedDissent signed(
      Approver person, Approver.VerifiedRequest asked, String act, String reason) {
    try {
      return person.hand().dissent(asked.signed().id(), asked.shown().request(), act, reason);
    } catch (EvidenceException e) {
      throw new CommandFailure(ExitCode.LOCAL, "nothing is signed: " + e.getMessage());
    }
  }

  /**
   * Prints the accepted decision and the request's new state.
   *
   * @param word the decision in the past tense, such as {@code approved}
   */
  static void report(Approver person, Sheet sheet, String word, boolean json) {
    if (json) {
      Console.json(sheet.json());
      return;
    }
    Console.print(person.name() + " " + word + " " + sheet.summary().id());
    Console.say("it is " + sheet.summary().progress());
  }
}
