package io.countersign.admin.internal.incidents.pause;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.countersign.admin.internal.incidents.devicelog.Trust;
import io.countersign.admin.internal.incidents.pause.PauseResult.State;
import io.countersign.admin.internal.session.FakeTicker;
import io.countersign.assessment.internal.PauseView;
import io.countersign.client.ClientException;
import io.countersign.coordinator.internal.pause.HeldRequests;
import io.countersign.deploy.client.ApiException;
import io.countersign.device.internal.check.PauseFile;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingChange;
import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.evidence.internal.request.Mandate;
import io.countersign.protocol.internal.pause.Pause;
import io.countersign.protocol.internal.pause.PauseReceipt;
import io.countersign.protocol.internal.pause.Repair;
import io.countersign.protocol.internal.pause.Resume;
import io.countersign.protocol.internal.pause.SignedPause;
import io.countersign.protocol.testing.TestMandates;
import io.countersign.protocol.testing.TestPauses;
import io.countersign.protocol.testing.TestPeople;
import io.countersign.protocol.testing.TestRing;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Pausing and resuming through a coordinator that always says "stopped". */
class PausingTest implements PauseCalls {
  private static final TestRing MADE = TestRing.shared(2, 3, 2, 2);
  private static final TestPeople PEOPLE = new TestPeople(MADE);
  private static final Ring RING = MADE.freshRing();
  private static final Duration WAIT = Duration.ofSeconds(60);
  private static final TestMandates MAKE =
      new TestMandates(MADE, Instant.ofEpochSecond(1_700_000_000));
  private static final Mandate MANDATE = MAKE.grant(1000);
  private static final SignedRequest DOCUMENT = MAKE.use(MANDATE, "a").sign();
  private static final String GRANT = MANDATE.parent().id().hex();
  private static final String REQUEST = DOCUMENT.id().hex();

  static {
    PEOPLE.take(RING, PEOPLE.handOver(RING, "ada", "bo", "cy"));
    PEOPLE.upgrade(RING, 6);
  }

  private final FakeTicker ticker = new FakeTicker();
  private final List<String> said = new ArrayList<>();
  private final List<String> receipts = new ArrayList<>();
  private final List<Resume> consents = new ArrayList<>();
  private String signed = "";
  private int outages;
  private HeldRequests held =
      new HeldRequests(
          List.of(
              new HeldRequests.Entry(GRANT, MANDATE.parent().jws().text(), MANDATE.content().hex()),
              new HeldRequests.Entry(REQUEST, DOCUMENT.jws().text(), "")),
          0);

  @Override
  public List<PauseView> list() {
    return List.of(
        new PauseView(
            id(),
            signed,
            "ada",
            Pause.KEY,
            "main",
            "theft",
            1,
            consents.size() < 2 ? PauseView.STOPPED : PauseView.RESUMING,
            receipts,
            List.of(),
            "swa",
            List.of("ada", "bo", "cy"),
            consents.stream().map(Resume::person).toList(),
            List.of(
                new PauseView.Waiting(GRANT, "main", "ci", "grant", "nightly", 1),
                new PauseView.Waiting(REQUEST, "main", "ci", "document", "a\nb", 1))));
  }

  @Override
  public List<PauseView> pause(String text) {
    if (outages-- > 0) {
      throw ApiException.of(new ClientException("unreachable", 0, "no answer"));
    }
    signed = SignedPause.verified(text, RING, Instant.now()).text();
    return list();
  }

  @Override
  public List<PauseView> resume(String text) {
    consents.add(Resume.verified(text, RING));
    return list();
  }

  @Override
  public HeldRequests held(Optional<String> pause) {
    return held;
  }

  private String id() {
    return SignedPause.read(signed).id();
  }

  private void acknowledge(String device, String signer, String pause, boolean ended) {
    receipts.add(
        new PauseReceipt(1, RING.genesis().hex(), device, pause, ended)
            .sign(RING.party(device).orElseThrow().serial(), MADE.identity(signer)::sign));
  }

  private void answersIn(int seconds, String device, boolean ended) {
    ticker.in(seconds, () -> acknowledge(device, device, id(), ended));
  }

  private CardHolder person(String name) {
    return new CardHolder(
        RING, name, RING.agent(name).orElseThrow().serial(), PEOPLE.signer(name), this, ticker);
  }

  private PauseResult pauseKey(Duration wait) throws InterruptedException {
    return new Pausing(Pause.KEY, "main", "theft", wait, said::add, Set.of()).run(person("ada"));
  }

  private PauseResult resumeKey(String name, Optional<List<String>> keep)
      throws InterruptedException {
    return new Resuming(Pause.KEY, "main", keep, WAIT, said::add).run(person(name));
  }

  @Test
  void keepsTryingUntilTooFewDevicesAreLeftToSign() throws InterruptedException {
    outages = 3;
    answersIn(2, "device-1", false);
    answersIn(20, "device-3", false);

    PauseResult result = pauseKey(WAIT);

    assertThat(result.text()).startsWith("stopped: key main (2 of 3");
    assertThat(result.missing()).containsExactly("device-2");
    assertThat(ticker.seconds()).isBetween(20L, 26L);
  }

  @Test
  void countsNoRepeatedForgedOrForeignReceipt() throws InterruptedException {
    answersIn(1, "device-1", false);
    answersIn(1, "device-1", false);
    answersIn(1, "device-2", true);
    ticker.in(1, () -> acknowledge("device-2", "device-1", id(), false));
    acknowledge("device-3", "device-3", GRANT, false);

    PauseResult result = pauseKey(Duration.ofSeconds(3));

    assertThat(result.state()).isEqualTo(State.PAUSING);
    assertThat(result.text()).startsWith("NOT stopped: key main (1 of 3").contains("--device");
  }

  @Test
  void resumingEndsWhatIsNotKeptAndWaitsForAThreshold() throws InterruptedException {
    pauseKey(Duration.ZERO);

    assertThat(resumeKey("ada", Optional.empty()).state()).isEqualTo(State.PAUSED);
    assertThat(said)
        .anyMatch(line -> line.matches(".* grant of operator, .* up to 1000 signatures .*"))
        .noneMatch(line -> line.contains("of ci"))
        .noneMatch(line -> line.contains("\n"));
    assertThatThrownBy(() ->
            new HeldList(
                    List.of(
                        new HeldList.Item("aa", Optional.empty()),
                        new HeldList.Item("ab", Optional.empty())),
                    0)
                .kept(List.of("a")))
        .hasMessageContaining("names 2");
    answersIn(1, "device-1", true);
    assertThat(
            resumeKey("bo", Optional.of(List.of(REQUEST.substring(0, 12).toUpperCase(Locale.ROOT))))
                .state())
        .isEqualTo(State.RESUMING);
    answersIn(1, "device-2", true);
    assertThat(resumeKey("bo", Optional.empty()).state()).isEqualTo(State.RESUMED);

    assertThat(consents).map(Resume::end).containsExactly(List.of(GRANT, REQUEST), List.of(GRANT));
    assertThat(consents).map(Resume::keep).containsExactly(List.of(), List.of(REQUEST));
  }

  @Test
  void doesNotResumeAPauseThatIsListedUnderAnotherTarget() throws InterruptedException {
    new Pausing(Pause.RING, "", "", Duration.ZERO, said::add, Set.of()).run(person("ada"));

    assertThatThrownBy(() -> resumeKey("bo", Optional.empty()))
        .hasMessageContaining("no pause of its own");
    assertThat(consents).isEmpty();

    new Resuming(Resuming.EVERYTHING, "", Optional.empty(), WAIT, said::add).run(person("bo"));
    assertThat(consents).map(Resume::pauses).containsExactly(List.of(id()));
  }

  @Test
  void keepsNoGrantThatPosesAsADocumentOrASmallerGrant() throws InterruptedException {
    pauseKey(Duration.ZERO);
    String grant = MANDATE.parent().jws().text();
    for (HeldRequests.Entry lie :
        List.of(
            new HeldRequests.Entry(GRANT, DOCUMENT.jws().text(), ""),
            new HeldRequests.Entry(GRANT, grant, MAKE.grant(1).content().hex()),
            new HeldRequests.Entry(GRANT, grant, "z"))) {
      held = new HeldRequests(List.of(lie), 7);
      assertThatThrownBy(() -> resumeKey("ada", Optional.of(List.of())))
          .hasMessageContaining("cannot be verified");
    }

    resumeKey("ada", Optional.empty());
    assertThat(consents).map(Resume::end).containsExactly(List.of(GRANT));
    assertThat(said).anyMatch(line -> line.contains("7 more are not listed"));
  }

  @Test
  void namesTheRequestersThatRevokeWithoutPeopleAndAPauseThatStopsThem() {
    TestPauses pauses = new TestPauses(PEOPLE, RING, Instant.now());
    Pause all = pauses.of("ada", true, Pause.RING, "").pause();
    Pause advised =
        Pause.of(RING, "ada", Pause.REQUESTER, TestRing.REQUESTER, "", Instant.now(), all.nonce());

    assertThat(Revokers.lines(MADE.freshRing(), all))
        .contains("  for key main: countersign pause --requester " + advised.name());
    assertThat(advised.stops(DOCUMENT.request(), Repair.REVOCATION)).isTrue();
    assertThat(Revokers.lines(MADE.freshRing(), advised)).isEmpty();
    assertThat(Revokers.lines(RING, all)).as("people approve, and no key is a CA's").isEmpty();
  }

  @Test
  void aSitesPauseIsConfirmedOnlyByItsDevice(@TempDir Path directory)
      throws IOException, InterruptedException {
    PauseFile file = new PauseFile(directory.resolve("paused"));
    SitePause site = new SitePause("amber", file, ticker);
    file.logged().write(Optional.of("an earlier pause"));

    assertThat(site.pause("eve", "theft", Instant.EPOCH, WAIT).state()).isEqualTo(State.PAUSING);
    assertThat(file.read()).contains("eve paused device amber at 1970-01-01T00:00:00Z: \"theft\"");
    ticker.in(1, () -> file.logged().write(file.read()));
    assertThat(site.pause("eve", "", Instant.EPOCH, WAIT).state()).isEqualTo(State.STOPPED);
    assertThat(site.resume(said::add, WAIT).text()).isEqualTo("resumed: device amber");
    assertThat(file.read()).isEmpty();
  }

  @Test
  void theReceiptOfADistrustedDeviceStopsNothing() throws InterruptedException {
    Pausing pausing = new Pausing(Pause.KEY, "main", "", WAIT, said::add, Set.of("device-1"));
    answersIn(1, "device-1", false);
    answersIn(1, "device-2", false);
    assertThat(pausing.run(person("ada")).state()).isEqualTo(State.PAUSING);

    List.of("device-1", "device-2", "device-3").forEach(device -> answersIn(1, device, false));
    assertThat(pausing.run(person("ada")).trusts())
        .containsExactly(new Trust(List.of("device-2", "device-3"), 2));
  }

  @Test
  void aRevokedHolderCountsAsSigningAndTheRecordIsNamed() throws InterruptedException {
    Ring ring = RING.snapshot();
    PEOPLE.take(ring, RingChange.of(ring).revoke("device-3"));
    CardHolder ada =
        new CardHolder(
            ring,
            "ada",
            ring.agent("ada").orElseThrow().serial(),
            PEOPLE.signer("ada"),
            this,
            ticker);
    Pausing pausing = new Pausing(Pause.KEY, "main", "", WAIT, said::add, Set.of());
    answersIn(1, "device-1", false);
    assertThat(pausing.run(ada).state()).isEqualTo(State.PAUSING);

    List.of("device-1", "device-2").forEach(device -> answersIn(1, device, false));
    assertThat(pausing.run(ada).trusts())
        .containsExactly(new Trust(List.of("device-1", "device-2"), 2));
    assertThat(said).anyMatch(line -> line.contains("as of record " + ring.sequence()));
  }

  @Test
  void aSitesPauseWarnsOfRevocationsWithAdviceThatNeedsNoCoordinator() {
    assertThat(Revokers.atSite(MADE.freshRing(), "device-1"))
        .singleElement()
        .asString()
        .contains("key main", "stop device-1")
        .doesNotContain("--requester");
    assertThat(Revokers.atSite(RING, "device-1")).isEmpty();
  }
}
