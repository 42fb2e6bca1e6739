package io.countersign.deploy.chaos;

import io.countersign.deploy.chaos.FaultInjector.ActiveFault;
import io.countersign.deploy.local.RingPlan;
import java.io.IOException;
import java.util.List;
import java.util.Random;

/** Changes of the people who approve. Every device keeps its quorum. */
final class MemberChanges {
  private static final String OWN_CARDS = "--accept-enrolments";

  private final Operator operator;
  private final Approvers people;

  MemberChanges(Operator operator, Approvers people) {
    this.operator = operator;
    this.people = people;
  }

  /**
   * Replaces two of the three machines with people, at all but t - 1 devices. The first of these
   * records moves the ring to the current version.
   */
  void enrolPeople(RingPlan plan) throws IOException, InterruptedException {
    for (String device : Approvers.deciding(plan)) {
      operator.run(
          "member",
          "add",
          people.newcomer(device).enrolment(),
          people.newcomer(device).enrolment(),
          "--device=" + device,
          "--revoke=" + String.join(",", plan.agents(device).subList(1, RingPlan.AGENTS)),
          OWN_CARDS);
    }
  }

  /** Revokes a person. Undoing the fault adds another at the same device. */
  ActiveFault revoke(Random random) throws IOException, InterruptedException {
    Approver leaving = anybody(random);
    operator.run("member", "revoke", leaving.name());
    return new ActiveFault(
        List.of(leaving.device()),
        leaving.name() + " is revoked, and another person is added",
        () ->
            operator.run(
                "member",
                "add",
                people.newcomer(leaving.device()).enrolment(),
                "--device=" + leaving.device(),
                OWN_CARDS));
  }

  /** Gives a person a new card. */
  ActiveFault replaceCard(Random random) throws IOException, InterruptedException {
    Approver person = anybody(random);
    operator.run("member", "replace-card", people.withNewCard(person).enrolment(), OWN_CARDS);
    return new ActiveFault(
        List.of(person.device()), person.name() + " has a new card", Undo.NOTHING);
  }

  private Approver anybody(Random random) {
    List<Approver> all = people.enrolled();
    return all.get(random.nextInt(all.size()));
  }
}
