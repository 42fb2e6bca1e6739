package io.countersign.deploy.doctor.internal;

import io.countersign.admin.internal.approving.card.CardReport;
import io.countersign.admin.internal.approving.card.Cards;
import io.countersign.admin.internal.session.AccessRepair;
import io.countersign.admin.internal.session.Proposer;
import io.countersign.agent.ApproverCard;
import io.countersign.agent.CardException;
import io.countersign.agent.internal.CardLocation;
import io.countersign.agent.internal.PublicCard;
import io.countersign.agent.internal.held.HeldAnswer;
import io.countersign.assessment.internal.Finding;
import io.countersign.assessment.internal.Finding.State;
import io.countersign.assessment.internal.FindingCause;
import io.countersign.assessment.internal.Step;
import io.countersign.assessment.internal.findings.ExpiryFindings;
import io.countersign.client.ClientException;
import io.countersign.client.internal.CheckCodes;
import io.countersign.deploy.client.internal.CardConnection;
import io.countersign.deploy.client.internal.HeldState;
import io.countersign.deploy.doctor.Diagnosis;
import io.countersign.protocol.engine.internal.token.ProtectedFiles;
import io.countersign.protocol.evidence.Enrolment;
import io.countersign.protocol.evidence.Name;
import io.countersign.protocol.internal.text.Causes;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Checks for {@code doctor} that a person's card opens, and that the ring accepts it.
 *
 * @param card its file or token, as the user named it
 * @param approver the name that the user gave, or empty
 */
public record CardCheck(Proposer holder, String card, String approver) {
  private static final int HEAD_BYTES = 4096;

  public Examination examine() throws InterruptedException {
    List<Finding> findings = new ArrayList<>();
    Diagnosis result;
    try {
      finding().ifPresent(findings::add);
      result =
          findings.isEmpty()
              ? Diagnoses.good("card", "it opens, and the ring accepts it")
              : Diagnoses.wrong("card", card + " cannot approve");
    } catch (ClientException e) {
      result = Diagnoses.of("coordinator", Diagnosis.Verdict.AWAY, Causes.of(e));
    }
    return new Examination(
        Diagnoses.group("ring " + holder.connection().ring(), List.of(result)),
        findings,
        List.of());
  }

  private Optional<Finding> finding() throws InterruptedException {
    CardLocation location = Cards.locate(card);
    String name = approver.isEmpty() ? nameOfFile(location) : approver;
    if (location.file().filter(Files::notExists).isPresent()) {
      return replace(FindingCause.CARD_LOST, name, card + " is gone", location);
    }
    Optional<PublicCard> known;
    try {
      known = location.publicData();
    } catch (CardException e) {
      Path file = location.file().filter(CardCheck::mayBeCard).orElseThrow(() -> e);
      List<Step> repair = AccessRepair.of(file);
      return repair.isEmpty()
          ? replace(FindingCause.CARD_LOST, name, Causes.of(e), location)
          : fault(FindingCause.CARD_UNREACHABLE, name, Causes.of(e), repair);
    }
    Optional<Finding> held =
        known.flatMap(one -> ofCopies(CardReport.of(one).at(location), location));
    return held.isPresent() ? held : atRing(location);
  }

  /** Returns false for a path that was named by mistake, and for a node's file under its token. */
  private static boolean mayBeCard(Path file) {
    if (!Files.isReadable(file)) {
      return true;
    }
    if (!Files.isRegularFile(file)) {
      return false;
    }
    try (var in = Files.newInputStream(file)) {
      return !ProtectedFiles.isEncrypted(file)
          && !new String(in.readNBytes(HEAD_BYTES), StandardCharsets.UTF_8)
              .contains(Enrolment.LABEL);
    } catch (IOException damaged) {
      return true;
    }
  }

  private static String nameOfFile(CardLocation location) {
    return location
        .file()
        .map(file -> String.valueOf(file.getFileName()).replaceFirst("\\..*", ""))
        .filter(Name::isValid)
        .orElse("NAME");
  }

  /** Returns a finding if no node has a usable copy of a held key. */
  private Optional<Finding> ofCopies(CardReport report, CardLocation location) {
    List<HeldState> copies = report.heldAt();
    String name = report.name();
    if (copies.isEmpty() || copies.stream().anyMatch(copy -> copy.is(HeldAnswer.OK))) {
      return Optional.empty();
    }
    for (HeldState copy : copies) {
      if (copy.is(HeldAnswer.LOCKED)) {
        return fault(
            FindingCause.CARD_LOCKED,
            name,
            "wrong PINs have locked it at " + copy.node(),
            List.of(
                Step.run("card", "unlock", name, "--card", "CARD")
                    .approvedBy("a quorum, who each run it")));
      }
      if (!copy.is(HeldAnswer.DESTROYED) && !copy.is(HeldAnswer.UNKNOWN)) {
        return fault(
            FindingCause.CARD_UNREACHABLE,
            name,
            "its node %s is %s".formatted(copy.node(), copy.state()),
            List.of(Step.run("doctor").at(copy.node())));
      }
    }
    return replace(
        FindingCause.CARD_LOST,
        name,
        "its key is destroyed or missing at every node that held it",
        location);
  }

  private Optional<Finding> atRing(CardLocation location) throws InterruptedException {
    try (ApproverCard opened = holder.card().get()) {
      String name = opened.name();
      CardConnection connection =
          new CardConnection(
              holder.connection(), holder.home().resolve("connections"), opened, line -> {});
      connection.requireIntactRecords();
      try {
        connection.synchronize();
      } catch (ClientException e) {
        return switch (CheckCodes.ofRefusal(String.valueOf(e.getMessage()))) {
          case "call:card" ->
              replace(
                  FindingCause.CARD_REPLACED,
                  name,
                  "the ring does not list "
                      + card
                      + ", which is an old copy or was never enrolled. Use the current card if it exists",
                  location);
          case "call:revoked" ->
              fault(
                  FindingCause.CARD_REVOKED,
                  name,
                  "it is revoked",
                  List.of(Step.byHand("enrol a new card under another name")));
          default -> throw e;
        };
      }
      long now = Clock.systemUTC().instant().getEpochSecond();
      return connection
          .ring()
          .agent(name)
          .filter(listed -> listed.notAfter() < now)
          .flatMap(listed ->
              fault(
                  FindingCause.CARD_EXPIRED,
                  name,
                  "it has expired",
                  List.of(ExpiryFindings.RENEW)));
    }
  }

  private Optional<Finding> replace(
      FindingCause cause, String name, String text, CardLocation location) {
    List<Step> cure = new ArrayList<>();
    if (location.file().filter(Files::exists).isPresent()) {
      String aside =
          Stream.iterate(card + ".old", file -> file + ".old")
              .filter(file -> !Files.exists(Path.of(file)))
              .findFirst()
              .orElseThrow();
      cure.add(Step.rename(card, aside));
    }
    cure.add(
        Step.run(
            "card", "new", name, "--card", location.file().isPresent() ? card : "CARD", "--force"));
    cure.add(
        Step.run("member", "replace-card", name + ".enrol", "--words", "WORDS").administered());
    return fault(cause, name, text, cure);
  }

  private static Optional<Finding> fault(
      FindingCause cause, String name, String text, List<Step> cure) {
    return Optional.of(new Finding(cause, "card " + name, State.NEEDS_STEP, text, cure));
  }
}
