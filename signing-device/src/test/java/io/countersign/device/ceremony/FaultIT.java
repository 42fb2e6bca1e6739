package io.countersign.device.ceremony;

import static org.assertj.core.api.Assertions.assertThat;

import io.countersign.protocol.ceremony.CeremonyMessage;
import io.countersign.protocol.ceremony.CeremonyMessage.Dealt;
import io.countersign.protocol.ceremony.CeremonyMessage.DealtKey;
import io.countersign.protocol.ceremony.CeremonyMessage.Hello;
import io.countersign.protocol.ceremony.CeremonyMessage.Part;
import io.countersign.protocol.ceremony.CeremonyMessage.Partials;
import io.countersign.protocol.ceremony.Fault;
import io.countersign.protocol.ceremony.PlanKey;
import io.countersign.protocol.ceremony.Said;
import io.countersign.protocol.ceremony.SealedOctets;
import io.countersign.protocol.ceremony.ShareDescription;
import io.countersign.protocol.ceremony.SharePacket;
import io.countersign.protocol.ceremony.TranscriptCheck;
import io.countersign.protocol.engine.AgreementKey;
import io.countersign.protocol.engine.Engines;
import io.countersign.protocol.internal.ed25519.Point;
import io.countersign.protocol.thresholdrsa.Dealer;
import io.countersign.protocol.thresholdrsa.Dealing;
import io.countersign.protocol.thresholdrsa.Family;
import io.countersign.protocol.thresholdrsa.InsecureTestPrimes;
import io.countersign.protocol.thresholdrsa.Octets;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests that a violation is reported with its check code and culprit, and stops the ceremony before
 * anything is valid.
 */
class FaultIT {
  @TempDir Path folder;
  private Simulation run;

  @BeforeEach
  void begin() {
    run = new Simulation(Fixture.plan(), folder, 3);
  }

  @Test
  void namesWhoRunsOtherSoftware() {
    run.hellos.put("birch", hello -> with(hello, Octets.EMPTY.sha256().hex(), hello.commitment()));

    run.run();

    assertStopped("ceremony:software", "birch");
    assertProven(true);
  }

  @Test
  void namesTheDeviceThatNoApprovedManufacturerCertifies() {
    run = new Simulation(Fixture.certified(), folder, 3);

    run.run();

    assertStopped("ceremony:manufacturer", "amber");
    assertProven(true);
  }

  @Test
  void namesWhoseTlsCertificateExpiresBeforeTheRingBegins() {
    byte[] old = Fixture.certificate("cobalt", Fixture.ISSUED - 1);
    run.hellos.put("cobalt", hello -> withTls(hello, HexFormat.of().formatHex(old)));

    run.run();

    assertStopped("ceremony:certificate", "cobalt");
    assertProven(true);
  }

  private static Hello withTls(Hello hello, String tls) {
    return new Hello(
        hello.v(),
        hello.ceremony(),
        hello.from(),
        hello.role(),
        hello.address(),
        hello.identity(),
        hello.agreement(),
        tls,
        hello.software(),
        hello.cards(),
        hello.ceremonyKey(),
        hello.commitment(),
        hello.made());
  }

  @Test
  void namesWhoRevealsAnotherSeedThanItCommittedTo() {
    run.hellos.put("cobalt", hello -> with(hello, hello.software(), Octets.EMPTY.sha256().hex()));

    run.run();

    assertStopped("ceremony:seed", "cobalt");
    assertProven(false);
  }

  private static Hello with(Hello hello, String software, String commitment) {
    return new Hello(
        hello.v(),
        hello.ceremony(),
        hello.from(),
        hello.role(),
        hello.address(),
        hello.identity(),
        hello.agreement(),
        hello.tls(),
        software,
        hello.cards(),
        hello.ceremonyKey(),
        commitment,
        hello.made());
  }

  /** The plan decides which keys a lead may deal. */
  @Test
  void namesTheLeadThatDealsAnotherLeadsKey() {
    run = new Simulation(Fixture.withTwoLeads(), folder, 3);
    run.liars.put(
        "birch",
        message ->
            message instanceof Dealt dealt
                ? new Dealt(
                    dealt.v(),
                    dealt.ceremony(),
                    dealt.from(),
                    dealt.roster(),
                    List.of(
                        new DealtKey(
                            "swa", dealt.keys().get(0).families(), dealt.keys().get(0).shares())))
                : message);

    run.run();

    assertStopped("ceremony:dealt", "birch");
  }

  @Test
  void namesTheLeadThatDealsAShareToTheWrongDevice() {
    run.liars.put("amber", FaultIT::swapShares);

    run.run();

    assertStopped("ceremony:share", "amber");
  }

  private static CeremonyMessage swapShares(CeremonyMessage message) {
    if (!(message instanceof Dealt dealt)) {
      return message;
    }
    List<SealedOctets> shares = new ArrayList<>(dealt.keys().get(0).shares());
    Collections.swap(shares, 1, 2);
    return with(dealt, shares);
  }

  @Test
  void namesTheLeadThatDealsAShareThatDoesNotFitTheRecord() {
    run.liars.put("amber", this::wrongShare);

    run.run();

    assertStopped("ceremony:share", "amber");
    assertThat(run.stopped().orElseThrow().detail()).contains("birch").contains("share:value");
  }

  /** Gives birch a well-formed share from another dealing of the same primes. */
  private CeremonyMessage wrongShare(CeremonyMessage message) {
    if (!(message instanceof Dealt dealt)) {
      return message;
    }
    PlanKey swa = run.plan.swa();
    int birch = swa.indexOf("birch").orElseThrow();
    DealtKey first = dealt.keys().get(0);
    try (Dealing other =
            new Dealer(Engines.best(), new SecureRandom())
                .deal(InsecureTestPrimes.first(), swa.tOfN(), Set.of(Family.ADD));
        SeatSecrets secrets = SeatSecrets.read(run.seat("amber").places().secrets());
        AgreementKey key = secrets.key()) {
      byte[] packet =
          SharePacket.pack(
              ShareDescription.of(
                  run.plan, swa, List.of(first.families().get(0).toRecord()), birch),
              List.of(other.share(Family.ADD, birch)));
      List<SealedOctets> shares = new ArrayList<>(first.shares());
      shares.set(
          birch - 1,
          SealedOctets.seal(
              new SealedOctets.Line(
                  dealt.ceremony(), dealt.roster(), "amber", "birch", "share/swa"),
              key,
              run.seat("birch").ceremonyKey(),
              packet));
      return with(dealt, shares);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static Dealt with(Dealt dealt, List<SealedOctets> sharesOfTheFirst) {
    DealtKey first = dealt.keys().get(0);
    List<DealtKey> keys = new ArrayList<>(dealt.keys());
    keys.set(0, new DealtKey(first.name(), first.families(), sharesOfTheFirst));
    return new Dealt(dealt.v(), dealt.ceremony(), dealt.from(), dealt.roster(), keys);
  }

  @Test
  void blamesNoDeviceWhenTheLeadShowsDifferentDeals() {
    run.shown =
        (seat, text) -> {
          if (seat.equals("cobalt") && Said.read(text).message() instanceof Dealt dealt) {
            List<SealedOctets> shares = new ArrayList<>(dealt.keys().get(0).shares());
            shares.set(1, shares.get(0));
            return Said.say(with(dealt, shares), Fixture.keys("amber").identity()).text();
          }
          return text;
        };

    run.run();

    assertThat(run.stopped().orElseThrow().check()).isEqualTo("ceremony:holds");
    assertThat(run.stopped().orElseThrow().who()).isEmpty();
    assertThat(run.seats.values()).allMatch(seat -> seat.installed().isEmpty());
  }

  @Test
  void namesTheDeviceWhosePartialSignatureIsWrong() {
    run.liars.put(
        "birch", message -> message instanceof Partials partials ? wrong(partials) : message);

    run.run();

    assertStopped("ceremony:partial", "birch");
    assertProven(true);
  }

  /** Swaps in the partial signature of another output: a valid group element, but wrong. */
  private static Partials wrong(Partials partials) {
    Part first = partials.parts().get(0);
    Part second = partials.parts().get(1);
    List<Part> parts = new ArrayList<>(partials.parts());
    parts.set(0, new Part(first.output(), second.y(), second.proof()));
    return new Partials(
        partials.v(),
        partials.ceremony(),
        partials.from(),
        partials.roster(),
        partials.round(),
        parts);
  }

  @Test
  void namesWhoSaysTwoDifferentThings() {
    run.hellos.put(
        "cobalt",
        hello -> {
          Hello other = with(hello, hello.software(), Octets.EMPTY.sha256().hex());
          run.soon(() -> run.toTable(Said.say(other, Fixture.keys("cobalt").identity()).text()));
          return hello;
        });

    run.run();

    assertStopped("ceremony:equivocation", "cobalt");
    assertProven(true);
  }

  /** Asserts whether the fault is publicly verifiable or only one party's claim. */
  private void assertProven(boolean proven) {
    assertThat(TranscriptCheck.check(run.plan, run.lines).proven())
        .as(run.waitingFor())
        .filteredOn(sentence -> sentence.contains("is at fault"))
        .hasSize(proven ? 1 : 0);
  }

  private void assertStopped(String check, String who) {
    Fault fault = run.stopped().orElseThrow(() -> new AssertionError(run.waitingFor()));
    assertThat(fault.check()).isEqualTo(check);
    assertThat(fault.who()).isEqualTo(who);
    assertThat(run.seats.values())
        .allSatisfy(seat -> {
          assertThat(seat.stopped()).contains(fault);
          assertThat(seat.installed()).isEmpty();
          assertThat(seat.places().secrets()).doesNotExist();
        });
  }

  @Test
  void namesWhoContributesWithoutAProof() {
    contribute(own ->
        new CeremonyMessage.Contribution(
            Octets.ofHex(Point.BASE + own.commitments().hex().substring(64)),
            own.salt(),
            own.subShares()));
    assertStopped("ceremony:dealt", "birch");
    assertProven(true);
  }

  @Test
  void namesWhoContributesAWrongSubShare() {
    contribute(own ->
        new CeremonyMessage.Contribution(
            Octets.ofHex(
                own.commitments().hex().replaceFirst("(?<=^.{64}).{64}", Point.BASE.toString())),
            own.salt(),
            own.subShares()));
    assertStopped("ceremony:share", "birch");
  }

  private void contribute(UnaryOperator<CeremonyMessage.Contribution> lie) {
    run = new Simulation(Fixture.withEd25519(), folder, 3);
    run.liars.put(
        "birch",
        message ->
            message instanceof CeremonyMessage.Contributed m
                ? new CeremonyMessage.Contributed(
                    m.v(), m.ceremony(), m.from(), m.roster(), m.keys().stream().map(lie).toList())
                : message);
    run.run();
  }
}
