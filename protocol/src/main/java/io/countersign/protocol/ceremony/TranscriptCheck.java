package io.countersign.protocol.ceremony;

import static java.util.stream.Collectors.joining;

import io.countersign.protocol.evidence.Enrolment;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.internal.key.KeyType;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Verifies a ceremony's transcript offline, from the plan and the lines alone, by applying every
 * party's checks again.
 */
public final class TranscriptCheck {
  private TranscriptCheck() {}

  /**
   * The findings of a transcript check.
   *
   * @param head SHA-256 of the last line, hex, which identifies the transcript
   * @param proven one sentence for each finding
   * @param waitingFor the messages still missing at its end; empty if the ceremony ended
   * @param outcome the ceremony's result, once that is signed
   * @param fault the reason why the ceremony stopped, if it did
   */
  public record Report(
      String head,
      List<String> proven,
      Optional<String> waitingFor,
      Optional<Outcome> outcome,
      Optional<Fault> fault) {
    public Report {
      proven = List.copyOf(proven);
    }
  }

  /**
   * Verifies a transcript.
   *
   * @param lines without line endings
   * @throws CeremonyException naming the first invalid line
   */
  public static Report check(Plan plan, List<String> lines) {
    return check(Board.of(plan), lines);
  }

  /**
   * Verifies a transcript for a participant, reusing its cached checks.
   *
   * @param empty the board that the participant started with
   */
  public static Report check(Board empty, List<String> lines) {
    Transcript transcript = Transcript.of(empty.plan());
    List<Transcript.Next> read = new ArrayList<>();
    for (String line : lines) {
      Transcript.Next next = transcript.read(line);
      read.add(next);
      transcript = next.with();
    }
    Board board = empty;
    Optional<String> proof = Optional.empty();
    for (Transcript.Next next : read) {
      Board before = board;
      board = take(before, next);
      proof = ObjectionCheck.proof(before, Said.read(next.text()));
    }
    Board last = board;
    List<String> proven = proven(board);
    proof.ifPresent(proven::add);
    return new Report(
        transcript.head(),
        proven,
        board.stage().map(last::describe),
        board.outcome(),
        board.fault());
  }

  private static Board take(Board board, Transcript.Next next) {
    String where = "line " + next.with().length() + ": ";
    try {
      Board after = board.take(Said.read(next.text()));
      if (after != board) {
        return after;
      }
      throw new CeremonyException(
          "ceremony:transcript", "", where + "it repeats an earlier message");
    } catch (EvidenceException e) {
      throw new CeremonyException("ceremony:transcript", "", where + e.getMessage());
    }
  }

  private static String dealt(PlanKey key) {
    return "%s (%s, %s%s)"
        .formatted(
            key.name(),
            key.tOfN(),
            KeyType.describe(key.bits()),
            key.existed()
                ? ", which existed whole before: anyone who kept a copy can sign without the ring"
                : "");
  }

  /**
   * Reports which hardware is attested, and warns that the sites needed physical protection where
   * it is not.
   */
  private static List<String> makes(Plan plan, Members members) {
    List<String> sentences = new ArrayList<>();
    for (Attestation.Kind kind : Attestation.Kind.values()) {
      sentences.add(
          Attestation.isWanted(plan, kind)
              ? "manufacturers certify the %s: %s"
                  .formatted(
                      kind.label(),
                      members.made().entrySet().stream()
                          .filter(one -> plan.seat(one.getKey()).isPresent() == kind.isDevice())
                          .map(one -> one.getKey() + " " + one.getValue())
                          .collect(joining(", ")))
              : "NOT proven: who made the %s. The plan requires no manufacturer's certificates for them, so the sites where their keys were generated had to be physically protected"
                  .formatted(kind.label()));
    }
    return sentences;
  }

  /** Reports the cards that people brought, and the one that signed the temporary certificates. */
  private static List<String> cards(Plan plan) {
    PlanAccess access = plan.access();
    List<String> sentences = new ArrayList<>();
    for (Enrolment card : access.people()) {
      sentences.add(
          card.name() + " brought an enrolment that their own card signed: " + words(card));
    }
    access
        .administratorCard()
        .ifPresent(card ->
            sentences.add(
                "the card of the temporary administrator %s signed all temporary certificates, valid until %s: %s"
                    .formatted(card.name(), access.temporaryEnd(plan), words(card))));
    return sentences;
  }

  private static String words(Enrolment card) {
    return String.join(" ", HashWords.of(card.fingerprint()));
  }

  private static List<String> proven(Board board) {
    Plan plan = board.plan();
    List<String> proven = new ArrayList<>();
    board
        .members()
        .ifPresent(members ->
            proven.add(
                "%d parties took part, each with keys of its own, all with software %s"
                    .formatted(members.all().size(), members.of(plan.lead()).hello().software())));
    if (!plan.addsKeys()) {
      board.members().ifPresent(members -> proven.addAll(makes(plan, members)));
      board.members().ifPresent(members -> proven.addAll(cards(plan)));
    }
    if (board.isOver(Kind.AGREED, 1)) {
      proven.add("all of them agreed to roster " + board.roster().orElseThrow().hash());
    }
    if (board.isOver(Kind.DEALT, 1)) {
      for (String lead : plan.leads()) {
        proven.add(
            lead
                + " dealt "
                + plan.dealtBy(lead).stream().map(TranscriptCheck::dealt).collect(joining(", "))
                + "; the public records fit together");
      }
    }
    for (PlanKey key : plan.keys()) {
      if (!key.hasDealer() && board.isOver(Kind.CONTRIBUTED, 1)) {
        proven.add(
            "%s (%s, Ed25519) had no dealer: it is the sum of the polynomials of %s, each with a valid proof of knowledge"
                .formatted(key.name(), key.tOfN(), String.join(", ", key.devices())));
      }
    }
    if (board.isOver(Kind.HOLDS, 1)) {
      proven.add("every device signed that its shares fit the public records");
    }
    if (!plan.leads().isEmpty() && board.isOver(Kind.ERASED, 1)) {
      proven.add(
          String.join(" and ", plan.leads())
              + " signed that the whole keys are erased; nobody can prove that");
    }
    if (plan.addsKeys()) {
      proven.add(
          "these are further keys for ring %s after its record %d, %s: they take effect once its configuration record lists them"
              .formatted(plan.ring(), plan.before().sequence(), plan.before().hash()));
      if (board.isOver(Kind.FINISHED, 1)) {
        proven.add("every device signed that it has installed its shares");
      }
      return proven;
    }
    if (plan.swa().type().needsNonces() && board.isOver(Kind.COMMITTED, Outputs.ROUNDS)) {
      proven.add(
          "the signers committed to their nonces before each round, and none repeated a commitment");
    }
    board
        .outcome()
        .ifPresent(outcome ->
            proven.add(
                "the swa key signed the ring's record %s and %d certificates, with partial signatures of %s"
                    .formatted(
                        outcome.pin().hex(),
                        outcome.certificates().size(),
                        String.join(", ", Outputs.speakers(plan, Outputs.ROUNDS)))));
    if (board.isOver(Kind.FINISHED, 1)) {
      proven.add("every party signed that it has installed that record");
    }
    return proven;
  }
}
