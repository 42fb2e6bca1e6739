package io.countersign.device.ceremony;

import static org.assertj.core.api.Assertions.assertThat;

import io.countersign.protocol.ceremony.Board;
import io.countersign.protocol.ceremony.CeremonyMessage.Hello;
import io.countersign.protocol.ceremony.CeremonyMessage.Holds;
import io.countersign.protocol.ceremony.CeremonyMessage.Roster;
import io.countersign.protocol.ceremony.CeremonyMessage.Signed;
import io.countersign.protocol.ceremony.Kind;
import io.countersign.protocol.ceremony.Plan;
import io.countersign.protocol.ceremony.Said;
import io.countersign.protocol.engine.IdentitySigner;
import java.math.BigInteger;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that a malicious relay can stop the ceremony but do nothing else. */
class HostileTableIT {
  /** Order of P-256. */
  private static final BigInteger ORDER =
      new BigInteger("ffffffff00000000ffffffffffffffffbce6faada7179e84f3b9cac2fc632551", 16);

  @TempDir Path folder;
  private Simulation run;

  @BeforeEach
  void begin() {
    run = new Simulation(Fixture.plan(), folder, 4);
  }

  @Test
  void cannotShowDifferentRostersToDifferentParties() {
    run.shown = this::otherRoster;

    run.run();

    assertThat(run.seat("amber").objection().orElseThrow().check()).isEqualTo("ceremony:roster");
    assertThat(run.seat("amber").objection().orElseThrow().who()).isEmpty();
    assertThat(run.seats.values()).allMatch(seat -> seat.installed().isEmpty());
    assertThat(run.seats.values())
        .noneMatch(seat -> seat.said().stream().anyMatch(text -> isOf(Kind.REVEAL, text)));
  }

  /** Shows birch a different roster, and forwards its agreement to amber. */
  private String otherRoster(String seat, String text) {
    Said said = Said.read(text);
    if (seat.equals("birch") && said.kind() == Kind.HELLO && said.from().equals("cobalt")) {
      return otherSignature(text);
    }
    if (seat.equals("birch") && said.message() instanceof Roster roster) {
      List<String> hellos = new ArrayList<>(roster.hellos());
      hellos.replaceAll(
          hello -> Said.read(hello).from().equals("cobalt") ? otherSignature(hello) : hello);
      return run.sayAsTable(with(roster, hellos));
    }
    if (said.kind() == Kind.OBJECTS && said.from().equals(Plan.TABLE)) {
      return run.seat("birch").said().stream()
          .filter(own -> isOf(Kind.AGREED, own))
          .findFirst()
          .orElseThrow();
    }
    return text;
  }

  private static boolean isOf(Kind kind, String text) {
    return Said.read(text).kind() == kind;
  }

  /** (r, n - s) verifies as (r, s) does. */
  private static String otherSignature(String text) {
    int dot = text.lastIndexOf('.');
    byte[] raw = Base64.getUrlDecoder().decode(text.substring(dot + 1));
    BigInteger s = ORDER.subtract(new BigInteger(1, Arrays.copyOfRange(raw, 32, 64)));
    byte[] other = s.toByteArray();
    Arrays.fill(raw, 32, 64, (byte) 0);
    int length = Math.min(32, other.length);
    System.arraycopy(other, other.length - length, raw, 64 - length, length);
    return text.substring(0, dot + 1) + Base64.getUrlEncoder().withoutPadding().encodeToString(raw);
  }

  @Test
  void cannotPassOnASignatureThatTheSwaKeyHasNotMade() {
    run.shown =
        (seat, text) ->
            seat.equals("cobalt")
                    && Said.read(text).message() instanceof Signed signed
                    && signed.round() == 2
                ? run.sayAsTable(swapped(signed))
                : text;

    run.run();

    assertThat(run.seat("cobalt").objection().orElseThrow().check()).isEqualTo("ceremony:signed");
    assertThat(run.seat("cobalt").objection().orElseThrow().who()).isEqualTo(Plan.TABLE);
    assertThat(run.seat("cobalt").installed()).isEmpty();
  }

  private static Signed swapped(Signed signed) {
    List<String> signatures = new ArrayList<>(signed.signatures());
    Collections.swap(signatures, 0, 1);
    return new Signed(
        signed.v(), signed.ceremony(), signed.from(), signed.roster(), signed.round(), signatures);
  }

  /** A device that has not verified its share must not appear to hold it. */
  @Test
  void cannotSpeakInTheNameOfADevice() {
    run.shown =
        (seat, text) ->
            Said.read(text).message() instanceof Holds holds && holds.from().equals("birch")
                ? run.sayAsTable(holds)
                : text;

    run.run();

    assertThat(run.seats.values()).allMatch(seat -> seat.objection().isEmpty());
    assertThat(run.seat("amber").said()).noneMatch(text -> isOf(Kind.ERASED, text));
    assertThat(run.seats.values()).allMatch(seat -> seat.installed().isEmpty());
  }

  @Test
  void cannotGiveASeatToSomebodyElse() {
    run.shown = this::withAnotherBirch;

    run.run();

    assertThat(run.seat("birch").objection().orElseThrow().check()).isEqualTo("ceremony:roster");
    assertThat(run.seat("birch").said()).noneMatch(text -> isOf(Kind.AGREED, text));
  }

  @Test
  void cannotGiveASeatToSomebodyWhoWasQuicker() {
    SeatSetup setup = Fixture.setup(run.plan, "hub", Optional.empty());
    SeatCore hub = new SeatCore(setup, Board.of(setup.plan()));
    TableStep opened =
        new TableCore(Board.of(run.plan), Fixture.keys("table").identity(), Optional.empty())
            .begin(List.of());
    String stranger = stranger(Said.say(setup.hello(), setup.identity()).text());

    SeatState before =
        hub.step(hub.begin(List.of()).state(), new SeatInput.Heard(stranger)).state();
    SeatStep step = hub.step(before, new SeatInput.Heard(opened.state().texts().get(0)));

    assertThat(step.effects())
        .containsExactly(new SeatEffect.Say(Said.say(setup.hello(), setup.identity()).text()));
  }

  /** Shows birch an impostor with its name from the start. */
  private String withAnotherBirch(String seat, String text) {
    Said said = Said.read(text);
    if (seat.equals("birch") && said.kind() == Kind.HELLO && said.from().equals("birch")) {
      return stranger(text);
    }
    if (seat.equals("birch") && said.message() instanceof Roster roster) {
      List<String> hellos = new ArrayList<>(roster.hellos());
      hellos.replaceAll(hello -> Said.read(hello).from().equals("birch") ? stranger(hello) : hello);
      return run.sayAsTable(with(roster, hellos));
    }
    return text;
  }

  private static String stranger(String text) {
    Hello hello = (Hello) Said.read(text).message();
    IdentitySigner key = Fixture.keys("stranger").identity();
    return Said.say(
            new Hello(
                hello.v(),
                hello.ceremony(),
                hello.from(),
                hello.role(),
                hello.address(),
                HexFormat.of().formatHex(key.publicKey().spki()),
                hello.agreement(),
                hello.tls(),
                hello.software(),
                hello.cards(),
                hello.ceremonyKey(),
                hello.commitment(),
                hello.made()),
            key)
        .text();
  }

  private static Roster with(Roster roster, List<String> hellos) {
    return new Roster(
        roster.v(),
        roster.ceremony(),
        roster.from(),
        roster.administrator(),
        hellos,
        roster.certificates());
  }

  @Test
  void cannotChangeWhatASeatHasAgreedToWhileItWasAway() {
    run.dies = (party, step) -> party.equals("birch") && run.seat("birch").said().size() == 2;
    run.shown =
        (seat, text) -> run.seat("birch").said().size() < 2 ? text : otherRoster(seat, text);

    run.run();

    assertThat(run.seat("birch").objection().orElseThrow().check()).isEqualTo("ceremony:roster");
    assertThat(run.seat("birch").objection().orElseThrow().who()).isEqualTo(Plan.TABLE);
  }

  @Test
  void canStopAndNobodyHasAnythingThen() {
    run.shown =
        (seat, text) -> {
          if (isOf(Kind.ERASED, text)) {
            run.soon(() -> run.abort("lunch"));
          }
          return text;
        };
    run.trouble = 0.1;

    run.run();

    assertThat(run.stopped().orElseThrow().check()).isEqualTo("ceremony:aborted");
    assertThat(run.seats.values())
        .allSatisfy(seat -> {
          assertThat(seat.stopped()).isEqualTo(run.stopped());
          assertThat(seat.installed()).isEmpty();
        });
  }

  @Test
  void cannotStopItAnyMoreOnceTheRecordIsSigned() {
    run.shown =
        (seat, text) -> {
          if (isOf(Kind.INSTALLED, text)) {
            run.soon(() -> run.abort("too late"));
          }
          return text;
        };

    run.run();

    assertThat(run.finished()).as(run.waitingFor()).isTrue();
    assertThat(run.refused).anyMatch(fault -> fault.check().equals("ceremony:over"));
  }
}
