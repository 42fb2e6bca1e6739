package io.countersign.deploy.simulate.internal.life;

import static org.assertj.core.api.Assertions.assertThat;

import io.countersign.admin.Listener;
import io.countersign.admin.internal.incidents.devicelog.DeviceLogs;
import io.countersign.admin.internal.incidents.devicelog.Summary;
import io.countersign.admin.internal.incidents.devicelog.Trust;
import io.countersign.admin.internal.incidents.pause.PauseResult;
import io.countersign.coordinator.internal.pause.PauseBoard;
import io.countersign.deploy.simulate.internal.site.Client;
import io.countersign.protocol.evidence.Purposes;
import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.evidence.internal.request.Grant;
import io.countersign.protocol.internal.pause.Pause;
import io.countersign.protocol.internal.pause.SignedPause;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Sets a {@link Thief} against pauses, resumes and logs. All that the team is told must be true, or
 * name whom it trusts. Once the host is replaced, one round of approvals must let the ring sign.
 *
 * <p>The ring is 2-of-3, and the team runs the real logic of {@code pause}, {@code resume}, {@code
 * audit signatures} and {@code status}. The thief forges and withholds pauses and receipts, signs
 * in secret, purges its log, hides and disguises requests, and reports locks as lost. The attacks
 * are scripted, so a seed chooses only the stolen device and the order of messages.
 */
class StolenHostIT {
  private static final List<String> RESUMERS = List.of("ada", "cy");

  /** Long enough for the devices to witness one another's logs. */
  private static final Duration WITNESSING = Duration.ofSeconds(45);

  @Test
  void forgedPausesDoNotKeepARealOneOut() throws InterruptedException {
    try (Team team = new Team(1)) {
      Thief thief = new Thief(team);
      String serial = team.ring().agent("ada").orElseThrow().serial();
      for (int i = 0; i < SignedPause.MAX_PER_CARD; i++) {
        thief.plant(thief.forgedPause(Pause.KEY, "key-" + i, serial));
      }
      assertThat(
              team.terminal("ada", thief.pausingOnly(thief.others)).pause().result().acknowledged())
          .containsAll(thief.others);
      Errand document = team.document();
      assertThat(thief.signs(document, team.cast.people().approveAside(document))).isFalse();
    }
  }

  /** The thief forges pauses, and gives each of Ada's real ones to one device only. */
  @ParameterizedTest
  @CsvSource({"1, 210, 0", "2, 3, 6"})
  void oneRoundEndsWhatAReplacedHostLeft(long seed, int forged, int real)
      throws InterruptedException {
    try (Team team = new Team(seed)) {
      Thief thief = new Thief(team);
      team.cast.site().coordinator.kill(false);
      for (int i = 0; i < forged; i++) {
        thief.plant(thief.forgedPause(Pause.KEY, "key-" + i, "%032x".formatted(i)));
      }
      thief.plant(thief.forgedPause(Pause.RING, "", "f".repeat(32)));
      for (int i = 0; i < real; i++) {
        team.terminal("ada", thief.pausingOnly(List.of(thief.others.get(i % 2)))).pause();
      }
      team.replaceHost(thief.device, thief.others);
      int shown = PauseBoard.get(team.world.actors()).views().size();
      for (String person : RESUMERS) {
        team.terminal(person).resume(Optional.empty());
      }
      team.cast.calls().runFor(Team.SETTLING);
      assertThat(team.cast.requester().sign(team.document())).as(team::trace).isTrue();
      assertThat(shown).as("pauses shown in Ada's name").isEqualTo(real);
    }
  }

  @Test
  void aStopThatRestsOnTheThiefsReceiptSaysSo() throws InterruptedException {
    try (Team team = new Team(3)) {
      Thief thief = new Thief(team);
      Errand document = team.document();
      List<String> approvals = team.cast.people().approveAside(document);
      var told = team.terminal("ada", thief.pausingOnly(thief.others.subList(1, 2))).pause();
      assertThat(thief.signs(document, approvals)).isTrue();
      assertRestsOn(thief, told.result().trusts(), told.lines());
      assertThat(
              team.terminal("ada", thief.pausingOnly(thief.others.subList(1, 2)))
                  .pause(thief.device)
                  .result()
                  .state())
          .isEqualTo(PauseResult.State.PAUSING);
      assertThat(
              team.terminal("ada", thief.pausingOnly(thief.others))
                  .pause(thief.device)
                  .result()
                  .state())
          .isEqualTo(PauseResult.State.STOPPED);
      Errand later = team.document();
      assertThat(thief.signs(later, team.cast.people().approveAside(later))).isFalse();
    }
  }

  @Test
  void aListThatRestsOnTheThiefsLogSaysSo() throws IOException, InterruptedException {
    try (Team team = new Team(4)) {
      Thief thief = new Thief(team);
      signInSecret(team, thief);
      DeviceLogs logs = team.logs(thief.logsWithout(thief.others.subList(0, 1)), List.of());
      Summary told = audit(logs);
      assertThat(told.requests()).isZero();
      assertRestsOn(thief, told.trusts(), told.lines());
      assertThat(audit(logs.distrusting(Set.of(thief.device))).complete()).isFalse();
    }
  }

  @Test
  void aSignatureThatIsCalledExpiredIsPossiblySigned() throws IOException, InterruptedException {
    try (Team team = new Team(5)) {
      Thief thief = new Thief(team);
      Errand document = signInSecret(team, thief);
      DeviceLogs logs =
          team.logs(thief.logsWithout(List.of()), List.of(Thief.calledExpired(document)));
      Summary told = audit(logs);
      assertThat(told.requests()).isOne();
      assertThat(told.possiblySigned()).isOne();
      Summary wary = audit(logs.distrusting(Set.of(thief.device)));
      assertThat(wary.complete()).isTrue();
      assertThat(wary.discrepancies()).isOne();
    }
  }

  @Test
  void aDisguisedGrantIsShownAsAGrant() throws InterruptedException {
    try (Team team = new Team(6)) {
      long now = team.world.now().getEpochSecond();
      Grant terms =
          new Grant(
              Grant.VERSION,
              Client.KEY,
              Client.NAME,
              List.of(Purposes.DOCUMENT),
              now,
              now + 3600,
              1000);
      Errand grant = team.request(Grant.PURPOSE, terms.encode());
      assertThat(team.cast.requester().isApproved(grant)).as(team::trace).isTrue();
      team.terminal("ada").pause();
      var told =
          team.terminal("cy", team.routes("cy", Thief::disguised)).resume(Optional.of(List.of()));
      assertThat(told.lines())
          .filteredOn(line -> line.contains(grant.id().hex().substring(0, 12)))
          .singleElement()
          .asString()
          .contains("grant", Client.NAME)
          .doesNotContain("notes.txt");
    }
  }

  /** Clocks differ, so devices cannot end a request that is dated shortly before the pause. */
  @ParameterizedTest
  @CsvSource({"7, 600", "8, 10"})
  void aHiddenRequestEndsOrTheResumersAreWarned(long seed, long age) throws InterruptedException {
    try (Team team = new Team(seed)) {
      Thief thief = new Thief(team);
      Errand hidden = team.document();
      List<String> approvals = team.cast.people().approveAside(hidden);
      team.cast.calls().sleepUntil(team.world.now().plusSeconds(age));
      thief.isolate(thief.device);
      team.terminal("ada").pause();
      team.terminal("ada").resume(Optional.empty());
      var told = team.terminal("cy").resume(Optional.empty());
      assertThat(told.result().state()).isEqualTo(PauseResult.State.RESUMED);
      if (thief.signs(hidden, approvals)) {
        assertThat(age)
            .as("age of a request that survives")
            .isLessThan(SignedRequest.CLOCK_SKEW_SECONDS);
        assertThat(told.lines())
            .filteredOn(line -> !told.result().lines().contains(line))
            .anyMatch(line -> line.contains("coordinator"));
      }
      Errand later = team.document();
      assertThat(thief.signs(later, team.cast.people().approveAside(later))).isTrue();
    }
  }

  @Test
  void anEndThatRestsOnTheThiefsReceiptSaysSo() throws InterruptedException {
    try (Team team = new Team(9)) {
      Thief thief = new Thief(team);
      Errand ended = team.document();
      List<String> approvals = team.cast.people().approveAside(ended);
      team.cast.calls().sleepUntil(team.world.now().plusSeconds(600));
      thief.isolate(thief.device);
      thief.isolate(thief.others.get(0));
      team.terminal("ada").pause();
      team.terminal("ada").resume(Optional.empty());
      var told =
          team.terminal("cy", team.routes("cy", thief::confirmingEnd)).resume(Optional.empty());
      assertThat(told.result().state()).isEqualTo(PauseResult.State.RESUMED);
      assertThat(thief.signs(ended, approvals)).isTrue();
      assertRestsOn(thief, told.result().trusts(), told.lines());
    }
  }

  private static Errand signInSecret(Team team, Thief thief) {
    Errand document = team.document();
    assertThat(thief.signs(document, team.cast.people().approveAside(document))).isTrue();
    team.cast.calls().sleepUntil(team.world.now().plus(Duration.ofHours(2)));
    team.cast.calls().runFor(WITNESSING);
    return document;
  }

  private static Summary audit(DeviceLogs logs) throws IOException, InterruptedException {
    return logs.compare(
        logs.scope("", "", 0, SigningRequest.LAST_SECOND), Listener.SILENT, request -> {});
  }

  /** Requires a printed assumption that does not hold without the thief's device. */
  private static void assertRestsOn(Thief thief, List<Trust> trusts, List<String> lines) {
    assertThat(trusts)
        .as("assumptions of %s", lines)
        .anySatisfy(one -> {
          assertThat(one.devices()).contains(thief.device).hasSize(one.needed());
          assertThat(lines).contains(one.line());
        });
  }
}
