package io.countersign.deploy.cli;

import io.countersign.coordinator.InboxView;
import io.countersign.protocol.evidence.Dissent;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.SignedDissent;

/** What people's decisions have in common. */
final class Decided {
  private Decided() {}

  /**
   * Signs a dissent and hands it in.
   *
   * @param act {@link Dissent#REFUSE} or {@link Dissent#WITHDRAW}
   * @return the exit code
   */
  static int dissent(Person.Options options, String request, String act, String reason)
      throws InterruptedException {
    try (Person person = Person.open(options)) {
      String id = RequestIds.resolve(request, person.inbox());
      Person.Asked asked = person.asked(id);
      SignedDissent signed = signed(person, asked, act, reason);
      InboxView after = person.inbox().dissent(id, signed.jws().text());
      String word = act.equals(Dissent.REFUSE) ? "refused" : "withdrew the approval of";
      tell(person, asked, after, word, options.json());
    }
    return ExitCode.DONE.code();
  }

  private static SignedDissent signed(
      Person person, Person.Asked asked, String act, String reason) {
    try {
      return person.hand().dissent(asked.signed().id(), asked.shown().request(), act, reason);
    } catch (EvidenceException e) {
      throw new CommandFailure(ExitCode.LOCAL, "nothing is signed: " + e.getMessage());
    }
  }

  /**
   * Says that a decision counts, and how the request stands with it.
   *
   * @param word what the person did, such as {@code approved}
   */
  static void tell(Person person, Person.Asked asked, InboxView after, String word, boolean json) {
    Sheet sheet = Sheet.of(new Person.Asked(asked.signed(), after), person.name());
    if (json) {
      Console.json(sheet);
      return;
    }
    String why = sheet.missing().isEmpty() ? "" : ": " + sheet.missing();
    Console.print(person.name() + " " + word + " " + sheet.id());
    Console.say("it is " + sheet.state() + why);
  }
}
