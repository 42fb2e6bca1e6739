package io.countersign.protocol.ceremony;

import io.countersign.protocol.engine.IdentitySigner;
import io.countersign.protocol.evidence.Jws;
import io.countersign.protocol.thresholdrsa.Octets;
import java.util.List;
import java.util.Optional;

/** Computes the messages of the table, the ceremony's relay, from the current {@link Board}. */
public final class TableMessages {
  private TableMessages() {}

  /** Returns true if the table's message for a stage needs the administrator's card. */
  public static boolean needsCard(Plan plan, Stage stage) {
    return (stage.kind() == Kind.OPENED || stage.kind() == Kind.ROSTER)
        && !plan.access().administrator().isEmpty();
  }

  /**
   * Returns the table's message for one of its stages.
   *
   * @param administrator the temporary administrator's key
   * @param card signs with RS256; required if {@link #needsCard}
   * @throws CeremonyException if a party broke the protocol: {@code ceremony:software}, {@code
   *     ceremony:key}, {@code ceremony:partial}
   */
  public static CeremonyMessage next(
      Board board, Stage stage, IdentitySigner administrator, Optional<Jws.Signer> card) {
    String id = board.plan().id();
    String roster = board.roster().map(Said::hash).orElse("");
    return switch (stage.kind()) {
      case OPENED ->
          new CeremonyMessage.Opened(
              CeremonyMessage.VERSION,
              id,
              Plan.TABLE,
              TemporaryCertificates.administrator(board.plan(), administrator, card).hex());
      case ROSTER -> roster(board, id, administrator, card);
      case SIGNED ->
          new CeremonyMessage.Signed(
              CeremonyMessage.VERSION,
              id,
              Plan.TABLE,
              roster,
              stage.round(),
              signatures(board, stage.round()));
      case FINISHED ->
          new CeremonyMessage.Finished(
              CeremonyMessage.VERSION,
              id,
              Plan.TABLE,
              roster,
              board.outcome().orElseThrow(IllegalStateException::new).pin().hex());
      default -> throw new IllegalStateException("the table does not send " + stage.kind().label());
    };
  }

  private static CeremonyMessage roster(
      Board board, String id, IdentitySigner administrator, Optional<Jws.Signer> card) {
    Plan plan = board.plan();
    Members members = members(board);
    return new CeremonyMessage.Roster(
        CeremonyMessage.VERSION,
        id,
        Plan.TABLE,
        ((CeremonyMessage.Opened) board.said(Kind.OPENED, 1, Plan.TABLE).orElseThrow().message())
            .administrator(),
        members.all().stream().map(member -> member.said().text()).toList(),
        TemporaryCertificates.issue(plan, members, administrator, card).stream()
            .map(Octets::hex)
            .toList());
  }

  /**
   * Checks all hello messages.
   *
   * @throws CeremonyException {@code ceremony:software}, {@code ceremony:key}
   */
  static Members members(Board board) {
    Plan plan = board.plan();
    return Members.of(
        plan,
        plan.seats().stream()
            .map(seat -> board.said(Kind.HELLO, 1, seat.name()))
            .map(hello -> Members.member(plan, hello.orElseThrow(IllegalStateException::new)))
            .toList());
  }

  /**
   * Combines a round's partial signatures.
   *
   * @throws CeremonyException {@code ceremony:partial}
   */
  static List<String> signatures(Board board, int round) {
    return new RoundCombiner(board, round).combine().stream().map(Octets::hex).toList();
  }
}
