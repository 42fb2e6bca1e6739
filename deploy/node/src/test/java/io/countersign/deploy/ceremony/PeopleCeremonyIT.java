package io.countersign.deploy.ceremony;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.countersign.agent.CardException;
import io.countersign.deploy.ceremony.internal.KeyCheck;
import io.countersign.deploy.config.Endpoint;
import io.countersign.deploy.config.FurtherKeysReader;
import io.countersign.protocol.ceremony.Board;
import io.countersign.protocol.ceremony.Fault;
import io.countersign.protocol.ceremony.Kind;
import io.countersign.protocol.ceremony.Outcome;
import io.countersign.protocol.ceremony.Plan;
import io.countersign.protocol.ceremony.Said;
import io.countersign.protocol.ceremony.TableMessages;
import io.countersign.protocol.ceremony.TranscriptCheck;
import io.countersign.protocol.engine.IdentitySigner;
import io.countersign.protocol.engine.P256KeyPair;
import io.countersign.protocol.engine.P256Keys;
import io.countersign.protocol.evidence.Jws;
import io.countersign.protocol.evidence.RecordKeys;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingState;
import io.countersign.protocol.testing.TestPorts;
import io.countersign.protocol.thresholdrsa.Octets;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Ceremonies in which people bring enrolments, and the temporary administrator a card. */
@SuppressWarnings("AddressSelection") // A literal address has no alternatives.
class PeopleCeremonyIT {
  private static final Optional<Jws.Signer> ADMINISTRATOR =
      Optional.of(RingOfPeople.CARDS.signer("eve"));
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  @TempDir private Path folder = Path.of("");

  private Plan plan() throws IOException {
    return RingOfPeople.plan(folder, RingOfPeople.TEXT);
  }

  private TableRun table(Plan plan, Optional<Jws.Signer> card) throws IOException {
    return table(plan, card, 0);
  }

  private TableRun table(Plan plan, Optional<Jws.Signer> card, int port) throws IOException {
    return TableRun.begin(
        plan,
        card,
        CeremonyFolder.of(folder, plan.ring()),
        new InetSocketAddress("127.0.0.1", port),
        roster -> {},
        line -> {},
        Clock.systemUTC());
  }

  private static X509Certificate certificate(Map<String, Octets> all, String name) {
    return RecordKeys.certificate(name, Objects.requireNonNull(all.get(name)).hex());
  }

  @Test
  void theTablesObjectionToAKeyEndsTheCeremonyWithoutARing() throws Exception {
    Plan plan = plan();
    CeremonyFolder ceremony = CeremonyFolder.of(folder, plan.ring());
    KeyCheck check =
        (name, key) ->
            Optional.of(name + " is another " + key.getAlgorithm() + " key")
                .filter(any -> name.equals("main"));
    try (TableRun table =
        TableRun.begin(
            Board.of(plan),
            ADMINISTRATOR,
            check,
            ceremony,
            new InetSocketAddress("127.0.0.1", 0),
            roster -> {},
            line -> {},
            Clock.systemUTC())) {
      BroughtCards.give(ceremony, plan);
      assertThat(CeremonyInOneProcess.join(folder, plan, table.port()).orElseThrow().toString())
          .contains("main is another RSA key");
    }
    assertThat(ceremony.ring().exists()).isFalse();
  }

  @Test
  void recordZeroHasThePolicyAndTheRingCanGetFurtherKeys() throws Exception {
    Plan plan = plan();
    CeremonyFolder ceremony = CeremonyFolder.of(folder, plan.ring());

    assertThat(CeremonyInOneProcess.make(folder, plan, ADMINISTRATOR)).isEmpty();

    TranscriptFile transcript = TranscriptFile.read(ceremony.transcript(), true);
    TranscriptCheck.Report report = transcript.check();
    Outcome made = report.outcome().orElseThrow();
    Ring ring = Ring.pinned(made.record(), made.pin());
    assertThat(ring.formatVersion()).isEqualTo(6);
    assertThat(ring.policy()).isEqualTo(plan.access().policy());
    assertThat(report.proven())
        .anyMatch(line -> line.contains("the card of the temporary administrator eve"));
    assertThat(TableRun.needsCard(plan, ceremony)).isFalse();

    X509Certificate lasting = certificate(made.certificates(), "ada");
    lasting.verify(certificate(made.certificates(), "swa").getPublicKey());
    assertThat(lasting.getPublicKey().getEncoded())
        .isEqualTo(RingOfPeople.CARDS.card("ada").getPublic().getEncoded());
    for (String name : List.of("amber", "ada", "table", "administrator")) {
      X509Certificate temporary = certificate(transcript.temporary(), name);
      temporary.verify(RingOfPeople.CARDS.card("eve").getPublic());
      assertThat(temporary.getNotAfter().toInstant().getEpochSecond())
          .isEqualTo(plan.issued() + 3 * 3600);
    }

    Path keys =
        Files.writeString(
            folder.resolve("keys.conf"),
            "version = 2, ring = small, lead = amber, keys = [ { name = more, purpose = document,"
                + " bits = 2048, threshold = 2, quorum = 2 } ]");
    assertThat(FurtherKeysReader.read(keys, ring, "cd".repeat(16), Instant.now()).distinctAgents())
        .extracting(Plan.Agent::name)
        .containsExactlyInAnyOrder("ada", "bo", "cy", "ci");
  }

  @Test
  @Tag("slow")
  void aFileOfVersion4StartsTheRingAtTheNewestVersion() throws Exception {
    String text =
        RingOfPeople.TEXT
            .replace("version = 2", "version = 4")
            .replaceAll("\"h:[12]\"", "$0, split = off");
    Plan plan = RingOfPeople.plan(folder, text);
    assertThat(Plan.read(plan.octets())).isEqualTo(plan);
    assertThat(StandIns.of(plan.rehearsed("cd".repeat(16))).plan().v()).isEqualTo(plan.v());

    assertThat(CeremonyInOneProcess.make(folder, plan, ADMINISTRATOR)).isEmpty();

    Path transcript = CeremonyFolder.of(folder, plan.ring()).transcript();
    Outcome made = TranscriptFile.read(transcript, true).check().outcome().orElseThrow();
    Ring ring = Ring.pinned(made.record(), made.pin());
    assertThat(RingState.decodeTrusted(RingState.encode(ring)).formatVersion()).isEqualTo(6);
  }

  @Test
  void aTableWithAnotherCardCannotOpenTheCeremony() throws IOException {
    Board board = Board.of(plan());
    try (P256KeyPair pair = P256Keys.generate();
        IdentitySigner key = IdentitySigner.fromPem(pair.pkcs8Pem())) {
      Function<String, Said> opened =
          name ->
              Said.say(
                  TableMessages.next(
                      board,
                      board.stage().orElseThrow(),
                      key,
                      Optional.of(RingOfPeople.CARDS.signer(name))),
                  key);

      assertThat(board.take(opened.apply("eve")).isOver(Kind.OPENED, 1)).isTrue();
      assertThatThrownBy(() -> board.take(opened.apply("ada")))
          .hasMessageContaining("ceremony:certificate");
    }
  }

  @Test
  void aCeremonyThatTheCardNeverOpenedIsAbortedWithoutIt() throws Exception {
    Plan plan = plan();
    CeremonyFolder ceremony = CeremonyFolder.of(folder, plan.ring());
    Jws.Signer gone =
        bytes -> {
          throw new CardException("the token is gone");
        };

    assertThatThrownBy(() -> table(plan, Optional.of(gone)).close())
        .hasMessageContaining("the token is gone");

    assertThat(TableRun.needsCard(plan, ceremony)).isTrue();
    assertThat(TableRun.abort(folder, ceremony, "no card", line -> {}, Clock.systemUTC())).isTrue();
    assertThat(ceremony.path()).doesNotExist();
  }

  @Test
  @Tag("slow")
  void aCardThatIsPulledOutBeforeTheRosterStopsOnlyTheTable() throws Exception {
    Plan plan = plan();
    AtomicBoolean isIn = new AtomicBoolean(true);
    Jws.Signer once =
        bytes -> {
          if (!isIn.getAndSet(false)) {
            throw new CardException("the token is gone");
          }
          return ADMINISTRATOR.orElseThrow().sign(bytes);
        };
    ExecutorService parties = Executors.newSingleThreadExecutor();
    try {
      Future<Optional<Fault>> joined;
      int port = TestPorts.reserve();
      try (TableRun table = table(plan, Optional.of(once), port)) {
        joined = parties.submit(() -> CeremonyInOneProcess.join(folder, plan, port));
        assertThatThrownBy(() -> table.await(new CompletableFuture<>()))
            .hasMessageContainingAll("the token is gone", "same command to resume");
      }
      try (TableRun table = table(plan, ADMINISTRATOR, port)) {
        assertThat(table.await(new CompletableFuture<>())).isEmpty();
        assertThat(joined.get()).isEmpty();
      }
    } finally {
      parties.shutdownNow();
    }
  }

  @Test
  void aPartyGetsOnlyThePlanWhoseHashItKnows() throws Exception {
    Plan plan = plan();
    Path home = folder.resolve("party");
    Endpoint at;
    try (TableRun table = table(plan, ADMINISTRATOR)) {
      at = new Endpoint("127.0.0.1", table.port());

      assertThat(PlanFetch.of(plan.id(), home, at, TIMEOUT, line -> {})).isEqualTo(plan);
      assertThatThrownBy(() -> PlanFetch.of("0".repeat(64), home, at, TIMEOUT, line -> {}))
          .hasMessageContaining("does not have the plan");
      assertThatThrownBy(() -> PlanFetch.of("ring.plan", home, at, TIMEOUT, line -> {}))
          .hasMessageContaining("64 hexadecimal digits");
    }
    // A party that has begun needs no table for it.
    assertThat(PlanFetch.of(plan.id(), folder, at, Duration.ZERO, line -> {})).isEqualTo(plan);
  }

  @Test
  @Tag("slow")
  void aRehearsalNeedsNobodysCard() throws Exception {
    Rehearsal.Result result =
        new Rehearsal(line -> {}, Clock.systemUTC())
            .run(plan().rehearsed("cd".repeat(16)), CeremonyInOneProcess::make);

    assertThat(result.trial().problems()).isEmpty();
    assertThat(result.trial().approved()).contains(new RingTrial.Approved("di", "basalt", "main"));
    assertThat(result.trial().refused())
        .contains(
            new RingTrial.Approved("di", "basalt", "swa"),
            new RingTrial.Approved("ada", "amber", "main"));
  }
}
