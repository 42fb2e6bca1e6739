package io.countersign.admin.internal.hosts;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.countersign.admin.Listener;
import io.countersign.admin.internal.changes.join.Installer;
import io.countersign.admin.internal.changes.join.Welcome;
import io.countersign.admin.internal.changes.party.DeviceRequest;
import io.countersign.admin.internal.changes.party.FirstToken;
import io.countersign.admin.internal.changes.party.JoinRequest;
import io.countersign.admin.internal.changes.party.JoiningDevice;
import io.countersign.assessment.internal.Step;
import io.countersign.assessment.internal.findings.StolenSite;
import io.countersign.deploy.config.ClientConfig;
import io.countersign.deploy.config.Endpoint;
import io.countersign.deploy.config.NodeConfigReader;
import io.countersign.deploy.config.internal.ConnectionFile;
import io.countersign.deploy.config.internal.Site;
import io.countersign.protocol.ceremony.Plan;
import io.countersign.protocol.evidence.GuardPolicy;
import io.countersign.protocol.evidence.HeartbeatPolicy;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingChange;
import io.countersign.protocol.testing.TestPeople;
import io.countersign.protocol.testing.TestRing;
import io.countersign.protocol.thresholdrsa.Octets;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Shuts par out on the host of fra, whose nodes are installed and do not run. */
class SiteExclusionIT {
  private static final TestRing MADE = TestRing.shared(2, 3);

  @TempDir private Path home;
  @TempDir private Path elsewhere;
  private final Ring ring = MADE.freshRing();
  private final List<String> records = new ArrayList<>(List.of(MADE.text()));

  private static List<JoinRequest> nodes(Path at, String site) throws IOException {
    List<Plan.Seat> seats = Site.parse(site, site + ".example", true).seats();
    Octets file =
        new JoiningDevice(
                at, site, seats.get(0).address(), seats.get(0).door(), "", FirstToken.NONE)
            .request(Optional.empty(), seats.subList(1, seats.size()));
    return DeviceRequest.decode(file.toByteArray()).nodes();
  }

  private Welcome sign(RingChange change) {
    records.add(new TestPeople(MADE).take(ring, change));
    return new Welcome(1, Welcome.TYPE, records, Map.of(), Map.of());
  }

  @BeforeEach
  void installFra() throws IOException {
    RingChange change = RingChange.of(ring);
    HeartbeatPolicy policy =
        new HeartbeatPolicy(
            1, List.of("fra-pulse", "par-pulse"), Duration.ofMinutes(1), HeartbeatPolicy.NEVER);
    for (String site : List.of("fra", "par")) {
      nodes(site.equals("fra") ? home : elsewhere, site).forEach(one -> change.put(one.party()));
      change.guard(GuardPolicy.of(site, policy));
    }
    Welcome welcome = sign(change);
    new Installer(home, welcome, ring, Listener.SILENT).installNewcomers(NodeSettings.NONE);
  }

  private RingHome here() {
    return new RingHome(home, ring.name(), Listener.SILENT);
  }

  private Ring asStartedBy(String node) throws IOException {
    return RingHome.ringOf(NodeConfigReader.read(here().node(node).config()));
  }

  private List<String> refusedBy(String node) throws IOException {
    Ring known = asStartedBy(node);
    return known.parties().stream().filter(known::isShutOut).map(Ring.Party::name).toList();
  }

  @Test
  void everyNodeRefusesTheSiteUntilThatIsUndone() throws IOException {
    SiteExclusion exclusion = new SiteExclusion(here(), "par");

    assertThat(exclusion.apply(false).next())
        .map(Step::line)
        .anyMatch(line -> line.matches("sudo countersign node regroup fra-coordinator .* --fresh"));
    for (String node : List.of("fra", "fra-coordinator")) {
      assertThat(refusedBy(node)).containsExactlyInAnyOrder("par", "par-pulse", "par-coordinator");
    }
    List<ClientConfig.Coordinator> both =
        List.of(
            new ClientConfig.Coordinator("fra-coordinator", Endpoint.parse("fra.example:7443")),
            new ClientConfig.Coordinator("par-coordinator", Endpoint.parse("par.example:7443")));
    assertThat(ConnectionFile.of(asStartedBy("fra"), both).coordinators())
        .map(ConnectionFile.Coordinator::name)
        .containsExactly("fra-coordinator");

    assertThat(exclusion.apply(true).next()).isEmpty();
    assertThat(refusedBy("fra")).isEmpty();
  }

  @Test
  void aNameIsAdmittedOnceARecordGivesItNewKeys(@TempDir Path rebuilt) throws IOException {
    new SiteExclusion(here(), "par").apply(false);
    RingChange change = RingChange.of(ring);
    nodes(rebuilt, "par").stream()
        .filter(one -> one.name().equals("par-coordinator"))
        .forEach(one -> change.put(one.party()));

    sign(change).copyTo(NodeConfigReader.read(here().node("fra").config()).recordFile());

    assertThat(refusedBy("fra")).containsExactlyInAnyOrder("par", "par-pulse");
    assertThat(StolenSite.wasShutOut(asStartedBy("fra"), "par-coordinator")).isTrue();
  }

  @Test
  void refusesThisHostsOwnSiteAndAnUnknownOne() throws IOException {
    assertThatThrownBy(() -> new SiteExclusion(here(), "fra").apply(false))
        .hasMessageContaining("at the other sites");
    assertThatThrownBy(() -> new SiteExclusion(here(), "rom").apply(false))
        .hasMessageContaining("[fra, par]");
    assertThat(refusedBy("fra")).isEmpty();
  }

  @Test
  void aNewGroupNeverStartsFromAJournalThatTheThiefCouldWrite() throws IOException {
    new SiteExclusion(here(), "par").apply(false);
    Regrouping regrouping = new Regrouping(here(), "fra-coordinator");

    assertThatThrownBy(() -> regrouping.order("par-coordinator", true))
        .hasMessageContaining("is shut out");
    assertThatThrownBy(() -> regrouping.order("fra-coordinator", false))
        .hasMessageContaining("--fresh");
    assertThat(regrouping.order("fra-coordinator", true)).last().asString().contains("status");
  }
}
