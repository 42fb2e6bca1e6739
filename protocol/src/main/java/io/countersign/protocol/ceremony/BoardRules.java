package io.countersign.protocol.ceremony;

import io.countersign.protocol.ceremony.Board.Facts;
import io.countersign.protocol.engine.IdentityPublicKey;
import io.countersign.protocol.engine.IdentityVerifier;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.KeyRecord;
import io.countersign.protocol.evidence.Name;
import io.countersign.protocol.evidence.RecordKeys;
import io.countersign.protocol.evidence.internal.key.AdminKey;
import io.countersign.protocol.thresholdrsa.Octets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Validates a ceremony message and derives the new state from it, with one rule for each {@link
 * Kind}.
 */
final class BoardRules {
  private final Plan plan;
  private final Board board;
  private final Facts facts;

  BoardRules(Board board, Facts facts) {
    this.plan = board.plan();
    this.board = board;
    this.facts = facts;
  }

  /**
   * Verifies that a message is signed with the key that its sender first announced.
   *
   * @throws EvidenceException {@code ceremony:signature}, or {@code ceremony:early} if the sender
   *     has not announced a key
   */
  void requireSpeaker(Said next) {
    Optional<IdentityPublicKey> key =
        next.from().equals(Plan.TABLE)
            ? facts.administrator()
            : board
                .said(Kind.HELLO, 1, next.from())
                .map(hello -> RecordKeys.identity(hello(hello).identity()));
    if (key.isPresent()) {
      next.requireSignedBy(key.get());
    } else if (next.kind() != Kind.OPENED && next.kind() != Kind.HELLO) {
      throw new EvidenceException(
          "ceremony:early", Name.printable(next.from()) + " has not shown a key yet");
    }
  }

  private static CeremonyMessage.Hello hello(Said said) {
    return (CeremonyMessage.Hello) said.message();
  }

  /**
   * Returns the state after a message of the current stage.
   *
   * @throws EvidenceException if the message is rejected without blame
   * @throws CeremonyException if its sender or an earlier one broke the protocol
   */
  Facts learn(Said next) {
    if (next.kind().afterRoster()) {
      requireRoster(next);
    }
    CeremonyMessage message = next.message();
    return switch (next.kind()) {
      case OPENED -> opened(next, (CeremonyMessage.Opened) message);
      case HELLO -> {
        Members.member(plan, next);
        yield facts;
      }
      case ROSTER -> roster(next, (CeremonyMessage.Roster) message);
      case AGREED, REVEAL -> facts;
      case DEALT, CONTRIBUTED ->
          facts.deal(
              board
                  .checkCache()
                  .of(
                      Deal.class,
                      List.of(rosterText(), facts.deal().map(Deal::hash).orElse(""), next.text()),
                      () -> Deal.check(plan, members(), facts.deal(), next)));
      case HOLDS -> holds(next, (CeremonyMessage.Holds) message);
      case ERASED -> erased(next, (CeremonyMessage.Erased) message);
      case COMMITTED -> {
        new SigningRound(board, message.round()).checkCommitments(next);
        yield facts;
      }
      case PARTIALS -> {
        new SigningRound(board, message.round()).checkPartials(next);
        yield facts;
      }
      case SIGNED -> signed(next, (CeremonyMessage.Signed) message);
      case INSTALLED -> installed(next, (CeremonyMessage.Installed) message);
      case FINISHED -> sameRecord(next, ((CeremonyMessage.Finished) message).record());
      case OBJECTS -> facts.fault(found(next, ((CeremonyMessage.Objects) message).fault()));
      case ABORTED ->
          facts.fault(
              new Fault("ceremony:aborted", "", ((CeremonyMessage.Aborted) message).reason()));
    };
  }

  /**
   * Adds the objector's name to a fault, since an objection is only a claim unless its evidence
   * proves it.
   */
  private static Fault found(Said said, Fault fault) {
    return new Fault(
        fault.check(), fault.who(), fault.detail() + " (found by " + said.from() + ")");
  }

  private Facts opened(Said next, CeremonyMessage.Opened opened) {
    if (!next.from().equals(Plan.TABLE)) {
      throw new EvidenceException("ceremony:speaker", "only the table opens a ceremony");
    }
    IdentityPublicKey key =
        TemporaryCertificates.administratorKey(plan, hex(opened.administrator()));
    next.requireSignedBy(key);
    return facts.administrator(key);
  }

  private Facts roster(Said next, CeremonyMessage.Roster roster) {
    try {
      CeremonyMessage.Opened opened =
          (CeremonyMessage.Opened)
              board
                  .said(Kind.OPENED, 1, Plan.TABLE)
                  .orElseThrow(IllegalStateException::new)
                  .message();
      require(
          roster.administrator().equals(opened.administrator()),
          "it names a different temporary administrator");
      List<Said> hellos = new ArrayList<>();
      for (Plan.Seat seat : plan.seats()) {
        hellos.add(board.said(Kind.HELLO, 1, seat.name()).orElseThrow(IllegalStateException::new));
      }
      require(
          roster.hellos().equals(hellos.stream().map(Said::text).toList()),
          "it does not list the hello messages that were received, in the plan's order");
      // The roster's text is a complete cache key: it contains the hellos and the administrator.
      return facts.members(
          board
              .checkCache()
              .of(Members.class, List.of(next.text()), () -> members(hellos, roster)));
    } catch (EvidenceException e) {
      throw new CeremonyException(
          new Fault("ceremony:roster", Plan.TABLE, String.valueOf(e.getMessage())),
          List.of(next.text()));
    }
  }

  private Members members(List<Said> hellos, CeremonyMessage.Roster roster) {
    Members members =
        Members.of(plan, hellos.stream().map(hello -> Members.member(plan, hello)).toList());
    TemporaryCertificates.check(
        plan,
        members,
        facts.administrator().orElseThrow(IllegalStateException::new),
        roster.certificates().stream().map(BoardRules::hex).toList());
    return members;
  }

  private String rosterText() {
    return board.roster().orElseThrow(IllegalStateException::new).text();
  }

  /**
   * Requires a message to name this board's roster. This detects parties that were shown different
   * rosters, before any secret is generated.
   */
  private void requireRoster(Said next) {
    String ours = board.roster().map(Said::hash).orElse("");
    if (!next.message().roster().equals(ours)) {
      throw new CeremonyException(
          new Fault(
              "ceremony:roster",
              "",
              "the %s of %s is about roster %s, here is %s: that party, the table, or a relay shows different things to different parties"
                  .formatted(
                      next.kind().label(),
                      next.from(),
                      Name.printable(next.message().roster()),
                      ours)),
          List.of(next.text()));
    }
  }

  private Facts sameDeal(Said next, String dealt) {
    String ours = board.deal().orElseThrow(IllegalStateException::new).hash();
    return same(next, "deal", dealt, ours);
  }

  /**
   * Applies a lead device's erasure statement. When keys are added to an existing ring, no signing
   * rounds follow, so the last such statement is the point of no return.
   */
  private Facts erased(Said next, CeremonyMessage.Erased erased) {
    Facts same = sameDeal(next, erased.dealt());
    boolean isLast =
        plan.leads().stream()
            .allMatch(
                lead -> lead.equals(next.from()) || board.said(Kind.ERASED, 1, lead).isPresent());
    return plan.addsKeys() && isLast
        ? same.outcome(board.deal().orElseThrow(IllegalStateException::new).outcome())
        : same;
  }

  /**
   * Applies a device's confirmation. If keys are added and none has a dealer, the last one is the
   * point of no return.
   */
  private Facts holds(Said next, CeremonyMessage.Holds holds) {
    Facts same = sameDeal(next, holds.dealt());
    return plan.addsKeys()
            && plan.leads().isEmpty()
            && board.missing(board.stage().orElseThrow()).size() == 1
        ? same.outcome(board.deal().orElseThrow().outcome())
        : same;
  }

  private Facts sameRecord(Said next, String record) {
    String ours = board.outcome().orElseThrow(IllegalStateException::new).pin().hex();
    return same(next, "ring's record", record, ours);
  }

  /**
   * Applies an installation message. For keys added to an existing ring it must carry the device's
   * signed receipts, which go into the configuration record.
   */
  private Facts installed(Said next, CeremonyMessage.Installed installed) {
    Facts same = sameRecord(next, installed.record());
    Deal deal = board.deal().orElseThrow(IllegalStateException::new);
    if (!hasSigned(next, installed.receipts(), deal.furtherOf(next.from()))) {
      throw new CeremonyException(
          new Fault(
              "ceremony:installed", next.from(), "it did not sign that it has shares of its keys"),
          List.of(next.text()));
    }
    boolean isLast =
        plan.seats().stream()
            .allMatch(seat ->
                seat.name().equals(next.from())
                    || board.said(Kind.INSTALLED, 1, seat.name()).isPresent());
    return plan.addsKeys() && isLast
        ? same.outcome(
            deal.outcome(
                device -> device.equals(next.from()) ? installed.receipts() : receipts(device)))
        : same;
  }

  private boolean hasSigned(Said next, List<String> receipts, List<KeyRecord> keys) {
    boolean good = receipts.size() == keys.size();
    for (int i = 0; good && i < keys.size(); i++) {
      good =
          IdentityVerifier.verify(
              members().of(next.from()).identity(),
              keys.get(i).receipt(plan.ring(), next.from()).toByteArray(),
              hex(receipts.get(i)).toByteArray());
    }
    return good;
  }

  private List<String> receipts(String device) {
    Said said = board.said(Kind.INSTALLED, 1, device).orElseThrow(IllegalStateException::new);
    return ((CeremonyMessage.Installed) said.message()).receipts();
  }

  /** Requires equal hashes. The sender may have been shown other messages, so nobody is blamed. */
  private Facts same(Said next, String what, String theirs, String ours) {
    if (!theirs.equals(ours)) {
      throw new CeremonyException(
          new Fault(
              "ceremony:" + next.kind().label(),
              "",
              "%s has %s %s, here is %s: it lies, or another party has sent two versions"
                  .formatted(next.from(), what, Name.printable(theirs), ours)),
          List.of(next.text()));
    }
    return facts;
  }

  /**
   * The verified signatures of one round.
   *
   * @param outcome present after the last round
   */
  private record Signatures(List<Octets> octets, Optional<Outcome> outcome) {}

  private Facts signed(Said next, CeremonyMessage.Signed signed) {
    List<String> messages = new ArrayList<>(board.signedBefore(signed.round()));
    messages.add(next.text());
    Signatures found =
        board.checkCache().of(Signatures.class, messages, () -> signatures(next, signed));
    Facts learned = facts.signed(found.octets());
    return found.outcome().map(learned::outcome).orElse(learned);
  }

  /** Verifies the table's signatures under the admin key, so that the table need not be trusted. */
  private Signatures signatures(Said next, CeremonyMessage.Signed signed) {
    List<Outputs.Output> outputs = board.outputs(signed.round());
    AdminKey swa = AdminKey.of(board.deal().orElseThrow(IllegalStateException::new).swa());
    List<Octets> signatures = signed.signatures().stream().map(BoardRules::hex).toList();
    boolean good = signatures.size() == outputs.size();
    for (int i = 0; good && i < outputs.size(); i++) {
      good =
          swa.verifies(outputs.get(i).toBeSigned().toByteArray(), signatures.get(i).toByteArray());
    }
    if (!good) {
      throw new CeremonyException(
          new Fault(
              "ceremony:signed",
              Plan.TABLE,
              "it sent signatures that do not verify under the admin key (swa)"),
          List.of(next.text()));
    }
    return new Signatures(
        signatures,
        signed.round() < Outputs.ROUNDS
            ? Optional.empty()
            : Optional.of(board.outputs().outcome(facts.signatures().get(0), signatures)));
  }

  private Members members() {
    return facts.members().orElseThrow(IllegalStateException::new);
  }

  private static Octets hex(String hex) {
    try {
      return Octets.ofHex(hex);
    } catch (IllegalArgumentException e) {
      throw new EvidenceException("ceremony:message", "not hexadecimal");
    }
  }

  private static void require(boolean holds, String otherwise) {
    if (!holds) {
      throw new EvidenceException("ceremony:roster", otherwise);
    }
  }
}
