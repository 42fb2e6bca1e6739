package io.countersign.assessment.internal.findings;

import io.countersign.assessment.internal.Finding;
import io.countersign.assessment.internal.Finding.State;
import io.countersign.assessment.internal.FindingCause;
import io.countersign.assessment.internal.SignOfLife;
import io.countersign.assessment.internal.Stage;
import io.countersign.assessment.internal.Step;
import io.countersign.assessment.internal.Wording;
import io.countersign.assessment.internal.cures.Cures;
import io.countersign.assessment.internal.cures.Restoring;
import io.countersign.assessment.internal.facts.CoordinatorMargin;
import io.countersign.assessment.internal.facts.CoordinatorReport;
import io.countersign.assessment.internal.facts.CoordinatorReport.Member;
import io.countersign.assessment.internal.facts.PartyState;
import io.countersign.assessment.internal.facts.RingKind;
import io.countersign.assessment.internal.facts.TokensAndBackups;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.Role;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Reports for {@code status} the coordinators that run but could not take over, and whether enough
 * others are left. Several coordinators form a group that replicates the journal of requests: one
 * of them serves, and a majority must work. {@link PartyFindings} covers those that do not answer.
 */
public record CoordinatorFindings(
    TokensAndBackups tokensAndBackups, CoordinatorReport report, List<PartyState> parties) {
  private static final String GROUP_SUBJECT = "coordinators";
  static final String NEW_GROUP = "docs/setup/coordinators.md#start-a-new-group";
  static final Step WAIT = Step.byHand("wait a minute, and ask again").in(Stage.REPAIR);

  private static final Step BRING_BACK =
      Step.byHand(
              "once most coordinators run, ask again: if most were restored, the next plan starts a new group. If most have neither their files nor a backup, read docs/operate/recovery.md")
          .in(Stage.REGROUP);

  /** Returns the findings while a coordinator serves. */
  public List<Finding> whileServing() {
    List<Finding> found = ofMembers(/* isAnyServing= */ true);
    report.members().stream()
        .filter(this::hasUnconfirmedRestore)
        .map(this::unconfirmedRestore)
        .forEach(found::add);
    CoordinatorMargin margin = new CoordinatorMargin(parties, report);
    if (margin.all().size() > 1 && margin.spare() <= 0) {
      found.add(noSpare(margin));
    }
    report
        .settings()
        .forEach((name, ownSettings) -> lackingSettings(name, ownSettings).ifPresent(found::add));
    return found;
  }

  /** Returns the findings while none serves. A ring with one coordinator has none. */
  public List<Finding> whileStopped() {
    List<Finding> found = ofMembers(/* isAnyServing= */ false);
    if (tokensAndBackups.ring().inForce(Role.COORDINATOR).size() > 1) {
      found.add(0, noneServes());
    }
    return found;
  }

  /**
   * Returns a finding for each coordinator that answers, but could not serve, and those of its
   * disk.
   */
  private List<Finding> ofMembers(boolean isAnyServing) {
    List<Finding> found = new ArrayList<>();
    for (Member member : report.members()) {
      if (!member.couldServe()
          && !member.is(Member.SILENT)
          && !member.isSuspended()
          && (isAnyServing || !awaitsGroup(member))) {
        found.add(of(member));
      }
      found.addAll(new DiskFindings(member).all());
    }
    return found;
  }

  /** Returns true if a member's state may only follow from the group having no leader. */
  private boolean awaitsGroup(Member member) {
    return member.is(Member.JOINING)
        || member.is(Member.BEHIND)
        || (member.is(Member.UNREADY) && !hasMajority());
  }

  private boolean hasMajority() {
    int voters = report.names(Member::votes).size();
    return 2 * voters > report.members().size();
  }

  private Finding of(Member member) {
    String subject = "coordinator " + member.name();
    Step doctor =
        Cures.at(tokensAndBackups.ring(), member.name(), Step.run("doctor")).in(Stage.REPAIR);
    return switch (member.state()) {
      case Member.JOINING ->
          Finding.of(
              FindingCause.COORDINATOR_JOINING,
              subject,
              member.detail().isEmpty() ? State.UNKNOWN : State.NEEDS_STEP,
              "has no vote until it has copied the journal, which it does by itself"
                  + Wording.aside(member.detail()),
              WAIT,
              doctor.onlyIf("this lasts"));
      case Member.BEHIND ->
          Finding.of(
              FindingCause.COORDINATOR_LAGGING,
              subject,
              State.NEEDS_STEP,
              "is more than 10 s behind the leader, so it cannot take over"
                  + Wording.aside(member.detail()),
              WAIT,
              Cures.openApiPort(member.name()).onlyIf("this lasts"),
              doctor.onlyIf("this lasts"));
      case Member.UNREADY ->
          Finding.of(
              FindingCause.COORDINATOR_UNREADY,
              subject,
              State.NEEDS_STEP,
              "has the journal, but could not serve: it is outside the cluster, or its clock is wrong",
              repair(
                  member,
                  "correct its clock, and let the other nodes reach it at "
                      + tokensAndBackups
                          .ring()
                          .party(member.name())
                          .map(Ring.Party::address)
                          .orElse("its address")),
              doctor.onlyIf("this lasts"));
      case Member.OTHER_STORE -> otherStore(subject, member);
      default ->
          Finding.of(
              FindingCause.COORDINATOR_UNKNOWN,
              subject,
              State.UNKNOWN,
              "is '%s', which only a later release knows".formatted(member.state()),
              doctor);
    };
  }

  /** Returns true if a coordinator was restored from a backup, and no record lists that yet. */
  private boolean hasUnconfirmedRestore(Member member) {
    return !member.restore().isEmpty()
        && tokensAndBackups.ring().policy().custody().restore(member.restore()).isEmpty();
  }

  private Finding unconfirmedRestore(Member member) {
    return Finding.of(
        FindingCause.RESTORE_UNCONFIRMED,
        "coordinator " + member.name(),
        State.NEEDS_STEP,
        "was restored, but no record lists the ticket that 'backup restore' printed"
            + (tokensAndBackups.renews(member.name()) ? ", so its backup is not renewed" : ""),
        new Restoring(tokensAndBackups).confirm());
  }

  private Finding otherStore(String subject, Member member) {
    return Finding.of(
        FindingCause.COORDINATOR_STORE_DIFFERS,
        subject,
        State.NEEDS_STEP,
        "has %s database, unlike %s, so it cannot take over"
            .formatted(report.isGroup() ? "a" : "no", report.reporter()),
        repair(
            member,
            report.isGroup()
                ? "if the others are leaving PostgreSQL, give it their 'countersign node regroup'; otherwise remove coordinator.database from its node.conf"
                : "give its node.conf the coordinator.database of the others"),
        RingKind.of(tokensAndBackups.ring()).stop(member.name()).in(Stage.REPAIR),
        RingKind.of(tokensAndBackups.ring()).start(member.name()).in(Stage.REPAIR));
  }

  /** Returns a finding if a coordinator lacks a setting that another one has. */
  private Optional<Finding> lackingSettings(String name, List<String> ownSettings) {
    List<String> lacking =
        report.settings().values().stream()
            .flatMap(List::stream)
            .filter(setting -> !ownSettings.contains(setting))
            .distinct()
            .toList();
    if (lacking.isEmpty()) {
      return Optional.empty();
    }
    return Optional.of(
        Finding.of(
            FindingCause.COORDINATOR_SETTINGS_DIFFER,
            "coordinator " + name,
            State.ADVICE,
            "lacks %s, unlike another coordinator, so it would serve differently after a takeover"
                .formatted(Wording.list(lacking)),
            Step.byHand(
                    "copy %s from that coordinator, and restart this one"
                        .formatted(Wording.list(lacking)))
                .at(name)));
  }

  static Step repair(Member member, String action) {
    return Step.byHand(action).at(member.name()).in(Stage.REPAIR);
  }

  /**
   * Returns the advice that one more loss stops the ring. Each faulty coordinator has its own
   * finding and cure.
   */
  private static Finding noSpare(CoordinatorMargin margin) {
    int all = margin.all().size();
    return new Finding(
        FindingCause.NO_SPARE_COORDINATOR,
        GROUP_SUBJECT,
        State.ADVICE,
        "the next loss can stop the ring: it needs %d of its %d coordinators, and can count on %s"
            .formatted(margin.majority(), all, Wording.list(margin.able())),
        all == 2
            ? List.of(Step.byHand("add a third coordinator, as docs/setup/coordinators.md says"))
            : List.of());
  }

  private Finding noneServes() {
    String answers =
        parties.stream()
            .filter(party -> party.role().equals(Role.COORDINATOR.label()))
            .map(party -> party.name() + " " + answerOf(party))
            .collect(Collectors.joining("; "));
    return new Finding(
        FindingCause.NO_COORDINATOR_SERVES,
        GROUP_SUBJECT,
        State.NEEDS_STEP,
        "none serves, so nothing can be signed: " + answers,
        cureOfGroup());
  }

  private String answerOf(PartyState party) {
    if (party.is(SignOfLife.DOWN)) {
      return "does not answer";
    }
    if (party.is(SignOfLife.UNKNOWN)) {
      return "was not asked";
    }
    boolean lacksVote =
        report
            .member(party.name())
            .filter(one -> one.is(Member.JOINING) || one.isSuspended())
            .isPresent();
    return lacksVote ? "answers, but has no vote" : "answers" + Wording.aside(party.detail());
  }

  /** Returns the steps that remain once each coordinator's own cure is done. */
  private List<Step> cureOfGroup() {
    List<String> silent = report.names(one -> one.is(Member.SILENT));
    if (!report.isGroup() || report.forming() || hasMajority() || regainsMajority()) {
      return parties.stream().anyMatch(one -> one.is(SignOfLife.DOWN)) ? List.of() : List.of(WAIT);
    }
    if (2 * silent.size() >= report.members().size()) {
      return List.of(BRING_BACK);
    }
    return regroup().stream()
        .map(step ->
            silent.isEmpty() ? step : step.given("no silent coordinator can be brought back"))
        .toList();
  }

  /** Returns true if most coordinators still have their ids, and one of them a sound journal. */
  private boolean regainsMajority() {
    List<String> withId = report.names(one -> one.votes() || one.isSuspended());
    return 2 * withId.size() > report.members().size()
        && withId.size() > report.names(one -> one.is(Member.REPAIRING)).size();
  }

  /** Returns the steps that start a new group from the newest journal that is left. */
  private List<Step> regroup() {
    // After a restart, a voter may not know yet what is committed.
    Optional<String> newest =
        report.members().stream()
            .filter(one -> one.votes() || one.committed() >= 0)
            .max(Comparator.comparing(Member::votes).thenComparingLong(Member::committed))
            .map(Member::name);
    List<Step> steps = new ArrayList<>();
    if (newest.isEmpty() && !report.names(one -> one.is(Member.REPAIRING)).isEmpty()) {
      steps.add(
          Step.byHand(
              "if every journal is damaged, first restore the coordinator with the newest backup, as docs/operate/recovery.md#restore says"));
    }
    steps.add(
        Step.byHand(
            "read %s; if an intruder had a coordinator's host, add --fresh to each 'node regroup'%s"
                .formatted(
                    NEW_GROUP,
                    newest.isEmpty()
                        ? "; SOURCE is the coordinator with the newest journal, which after a restore is the one with the newest backup"
                        : "")));
    for (String name : report.names(one -> !one.is(Member.SILENT))) {
      steps.add(
          Cures.at(
                  tokensAndBackups.ring(),
                  name,
                  Step.run("node", "regroup", name, "--from", newest.orElse("SOURCE")))
              .irreversibleBecause("open requests, grants and access tokens end"));
    }
    steps.replaceAll(step -> step.in(Stage.REGROUP));
    steps.add(WAIT.in(Stage.REVIEW));
    return steps;
  }
}
