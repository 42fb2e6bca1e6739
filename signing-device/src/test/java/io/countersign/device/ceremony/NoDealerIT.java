package io.countersign.device.ceremony;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.countersign.protocol.ceremony.Board;
import io.countersign.protocol.ceremony.CeremonyMessage;
import io.countersign.protocol.ceremony.Fault;
import io.countersign.protocol.ceremony.Kind;
import io.countersign.protocol.ceremony.Outcome;
import io.countersign.protocol.ceremony.Plan;
import io.countersign.protocol.ceremony.Said;
import io.countersign.protocol.ceremony.TranscriptCheck;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.internal.x509.Certificates;
import io.countersign.protocol.thresholdrsa.Octets;
import java.nio.file.Path;
import java.security.PublicKey;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the ceremony of a ring whose admin key is Ed25519. */
class NoDealerIT {
  /** A device that signs in both rounds. */
  private static final String VICTIM = "birch";

  /** The steps after which it has a stored commitment, and no stored answer. */
  private static final String NONCES_OPEN = "(stored committed|computed partials) .";

  @TempDir Path folder;

  private Simulation ceremony() {
    return new Simulation(Fixture.withoutDealer(), folder, 1);
  }

  @Test
  void makesARingWhoseTranscriptAndCertificatesVerify() throws Exception {
    Simulation run = ceremony().run();

    TranscriptCheck.Report report = assertFinished(run);
    assertThat(report.proven())
        .anyMatch(one -> one.matches("swa .* had no dealer.*"))
        .anyMatch(one -> one.matches("main .* had no dealer.*"))
        .noneMatch(one -> one.contains(" dealt "));
    Outcome made = report.outcome().orElseThrow();
    assertThat(Ring.pinned(made.record(), made.pin()).formatVersion()).isEqualTo(6);
    PublicKey admin =
        Certificates.read(made.certificates().getOrDefault("swa", Octets.EMPTY)).getPublicKey();
    assertThat(made.certificates()).hasSize(10);
    for (Octets certificate : made.certificates().values()) {
      assertThat(Certificates.read(certificate).getSigAlgName()).isEqualTo("Ed25519");
      Certificates.read(certificate).verify(admin);
    }
  }

  @Test
  @Tag("slow")
  void takesAnRsaKeyTooAndOutlastsItsTableAndNetwork() {
    Simulation run =
        new Simulation(Fixture.withEd25519Admin(Fixture.plan().key("main")), folder, 2);
    run.trouble = 0.3;
    run.dies = (party, step) -> party.equals(Plan.TABLE);

    assertThat(assertFinished(run.run()).proven())
        .anyMatch(one -> one.startsWith("amber dealt main"));
  }

  @Test
  void aSeatThatIsKilledWheneverNoNoncesAreOpenResumesAndAnswersOnce() {
    Simulation run = ceremony();
    SimulatedSeat victim = run.seat(VICTIM);
    List<String> deaths = new ArrayList<>();
    run.dies =
        (party, step) ->
            party.equals(VICTIM)
                && !victim.lastStep().matches(NONCES_OPEN)
                && deaths.add(victim.lastStep());

    assertFinished(run.run());

    assertThat(deaths)
        .containsExactly(
            "stored hello 1",
            "stored agreed 1",
            "computed contributed 1",
            "stored contributed 1",
            "computed holds 1",
            "stored holds 1",
            "forgot",
            "computed committed 1",
            "stored partials 1",
            "computed committed 2",
            "stored partials 2",
            "placed",
            "stored installed 1");
    assertThat(answeredRounds(victim)).containsExactly(1, 2);
    assertThat(victim.computed)
        .filteredOn(NoDealerIT::commits)
        .as("each life draws other nonces")
        .hasSize(4)
        .doesNotHaveDuplicates();
  }

  @ParameterizedTest
  @ValueSource(strings = {"computed partials 1"})
  void aSeatThatIsKilledWithOpenNoncesEndsTheCeremony(String last) {
    Simulation run = ceremony();
    run.dies = (party, step) -> party.equals(VICTIM) && run.seat(VICTIM).lastStep().equals(last);

    assertLostNonces(run.run());
  }

  @ParameterizedTest
  @ValueSource(strings = {"stored committed 1", "stored committed 2", "computed partials 2"})
  @Tag("slow")
  void aKillAtAnyOtherStepWithOpenNoncesEndsTheCeremony(String last) {
    aSeatThatIsKilledWithOpenNoncesEndsTheCeremony(last);
  }

  @Test
  void aSeatWhoseDiskLostItsAnswerComputesNoSecond() {
    Simulation run = ceremony();
    SimulatedSeat victim = run.seat(VICTIM);
    run.dies =
        (party, step) ->
            party.equals(VICTIM)
                && victim.said().removeIf(text -> Said.read(text).kind() == Kind.PARTIALS);

    assertLostNonces(run.run());
    assertThat(answeredRounds(victim)).containsExactly(1);
  }

  @Test
  void aSeatThatIsShownOtherCommitmentsComputesNoSecondAnswer() {
    Simulation run = ceremony().run();
    SimulatedSeat victim = run.seat(VICTIM);
    List<String> before =
        victim.board().texts().stream().takeWhile(text -> !is(text, Kind.COMMITTED, 2)).toList();
    Board open = Board.of(run.plan, before);
    Board other = open.take(victim.board().said(Kind.COMMITTED, 2, VICTIM).orElseThrow());
    for (String signer : List.of("amber", "cobalt")) {
      var again = (SeatInput.Worked) run.seat(signer).run(new SeatTask(Kind.COMMITTED, 2, open));
      other = other.take(Said.say(again.message(), Fixture.keys(signer).identity()));
    }
    SeatTask second = new SeatTask(Kind.PARTIALS, 2, other);

    assertThat(victim.run(second))
        .as("in the life that answered")
        .isInstanceOf(SeatInput.Failed.class);
    victim.run(new SeatTask(Kind.COMMITTED, 2, open));
    assertThat(victim.run(second)).as("with new nonces").isInstanceOf(SeatInput.Failed.class);
    victim.start();
    other.texts().forEach(text -> victim.happens(new SeatInput.Heard(text)));

    assertThat(victim.objection().orElseThrow().toString())
        .startsWith("ceremony:committed: table: it shows a different history");
    assertThat(answeredRounds(victim)).containsExactly(1, 2);
  }

  @Test
  void theBoardRefusesMissingInvalidAndRepeatedCommitments() {
    Simulation run = ceremony().run();
    Board whole = run.seat(VICTIM).board();
    Board open =
        Board.of(
            run.plan,
            whole.texts().stream().takeWhile(text -> !is(text, Kind.COMMITTED, 2)).toList());
    List<Octets> good = commitments(whole, 2);

    refuses(open, good.subList(1, good.size()), "documents");
    refuses(open, withFirst(good, Octets.EMPTY), "outside of its group");
    refuses(open, withFirst(good, Octets.of(new byte[64])), "outside of its group");
    refuses(open, withFirst(good, good.get(1)), "twice");
    refuses(open, withFirst(good, commitments(whole, 1).get(0)), "twice");
  }

  @ParameterizedTest
  @ValueSource(ints = {32})
  void theTranscriptProvesAShortOrWrongPartialSignature(int zeros) {
    Simulation run = ceremony();
    run.liars.put(
        VICTIM,
        message ->
            message instanceof CeremonyMessage.Partials p
                ? new CeremonyMessage.Partials(
                    p.v(),
                    p.ceremony(),
                    p.from(),
                    p.roster(),
                    p.round(),
                    p.parts().stream()
                        .map(part ->
                            new CeremonyMessage.Part(
                                part.output(),
                                "00".repeat(zeros) + part.y().substring(64),
                                part.proof()))
                        .toList())
                : message);

    assertThat(TranscriptCheck.check(run.plan, run.run().lines).proven())
        .contains("the transcript proves that birch is at fault: ceremony:partial");
  }

  @ParameterizedTest
  @ValueSource(ints = {31})
  @Tag("slow")
  void theTranscriptProvesAShortPartialSignature(int zeros) {
    theTranscriptProvesAShortOrWrongPartialSignature(zeros);
  }

  private static List<Octets> commitments(Board board, int round) {
    return board.outputs(round, VICTIM).stream()
        .map(output -> board.commitments(round, output).getOrDefault(2, Octets.EMPTY))
        .toList();
  }

  private static List<Octets> withFirst(List<Octets> all, Octets first) {
    List<Octets> changed = new ArrayList<>(all);
    changed.set(0, first);
    return changed;
  }

  private static void refuses(Board board, List<Octets> commitments, String why) {
    Said said = signed(new SeatMessages(VICTIM, board).committed(2, commitments));
    assertThatThrownBy(() -> board.take(said))
        .hasMessageContainingAll("ceremony:committed", VICTIM, why);
  }

  private static Said signed(CeremonyMessage message) {
    return Said.say(message, Fixture.keys(message.from()).identity());
  }

  private static boolean commits(CeremonyMessage message) {
    return signed(message).kind() == Kind.COMMITTED;
  }

  private static boolean is(String text, Kind kind, int round) {
    Said said = Said.read(text);
    return said.kind() == kind && said.message().round() == round;
  }

  private static List<Integer> answeredRounds(SimulatedSeat seat) {
    return seat.computed.stream()
        .filter(CeremonyMessage.Partials.class::isInstance)
        .map(CeremonyMessage::round)
        .toList();
  }

  private static TranscriptCheck.Report assertFinished(Simulation run) {
    assertThat(run.finished()).as(run.waitingFor()).isTrue();
    TranscriptCheck.Report report = TranscriptCheck.check(run.plan, run.lines);
    for (SimulatedSeat seat : run.seats.values()) {
      assertThat(seat.installed()).isPresent().isEqualTo(report.outcome());
      assertThat(answeredRounds(seat)).doesNotHaveDuplicates();
    }
    return report;
  }

  private static void assertLostNonces(Simulation run) {
    Fault fault = TranscriptCheck.check(run.plan, run.lines).fault().orElseThrow();
    assertThat(fault.toString())
        .startsWith("ceremony:nonces: birch was interrupted")
        .contains("Start a new ceremony");
    for (SimulatedSeat seat : run.seats.values()) {
      assertThat(seat.stopped()).contains(fault);
      assertThat(seat.installed()).isEmpty();
      assertThat(answeredRounds(seat)).doesNotHaveDuplicates();
    }
  }
}
