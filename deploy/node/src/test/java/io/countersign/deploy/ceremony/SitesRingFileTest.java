package io.countersign.deploy.ceremony;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.countersign.deploy.config.internal.Site;
import io.countersign.deploy.config.internal.Sites;
import io.countersign.deploy.local.ProcessLock;
import io.countersign.protocol.ceremony.Plan;
import io.countersign.protocol.ceremony.PlanAccess;
import io.countersign.protocol.evidence.HeartbeatPolicy;
import io.countersign.protocol.evidence.Role;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SitesRingFileTest {
  static final String TEXT =
      """
      version = 3
      ring = team
      sites = [
        { name = fra, hosts = [ "fra.example" ] }
        { name = ams, hosts = [ "ams.example" ] }
        { name = par, hosts = [ "par.example" ] }
      ]
      people = [
        { name = ada, enrolment = ada.enrol }, { name = bo, enrolment = bo.enrol }
        { name = cy, enrolment = cy.enrol }, { name = di, enrolment = di.enrol }
      ]
      """;

  private final Path folder;

  SitesRingFileTest(@TempDir Path folder) {
    this.folder = folder;
  }

  private Plan plan(String text) throws IOException {
    return RingOfPeople.plan(folder, text);
  }

  private static List<String> seats(List<Plan.Seat> seats) {
    return seats.stream()
        .map(one -> String.join(" ", one.name(), one.address(), one.door()).strip())
        .toList();
  }

  @Test
  void sitesAndPeopleAreAWholeRing() throws IOException {
    Plan plan = plan(TEXT);

    assertThat(seats(plan.seats()))
        .containsExactly(
            "fra fra.example:7100 fra.example:7101",
            "fra-pulse fra.example:7102",
            "fra-coordinator fra.example:7103 fra.example:7443",
            "ams ams.example:7100 ams.example:7101",
            "ams-pulse ams.example:7102",
            "par par.example:7100 par.example:7101",
            "par-pulse par.example:7102",
            "operator");
    assertThat(plan.lead()).isEqualTo("fra");
    assertThat(plan.keys())
        .map(key -> key.name() + " " + key.purpose() + " " + key.bits() + " " + key.threshold())
        .containsExactly("swa admin 3072 2", "main document 3072 2");
    assertThat(plan.key("main").quorums().values()).containsExactly(2, 2, 2);
    assertThat(plan.guard().need()).isEqualTo(2);
    assertThat(plan.guard().disarmAfterMillis()).isEqualTo(60_000);
    assertThat(plan.guard().eraseAfterMillis()).isEqualTo(HeartbeatPolicy.NEVER.toMillis());
    PlanAccess access = plan.access();
    assertThat(access.administratorCard().orElseThrow().name()).isEqualTo("ada");
    assertThat(access.policy().requester("operator").orElseThrow().person()).isEmpty();
  }

  @Test
  void aSecondHostHasTheDeviceAloneAndAPortShiftsTheBlock() throws IOException {
    Plan plan = plan(TEXT.replace("\"fra.example\" ]", "front, back ], port = 9000"));

    assertThat(Sites.hosts(plan))
        .map(Sites.Host::name)
        .containsExactly("fra", "fra-server", "ams", "par");
    assertThat(seats(Sites.host(plan, "fra").seats())).containsExactly("fra back:9000 back:9001");
    assertThat(seats(Sites.host(plan, "fra-server").seats()))
        .containsExactly(
            "fra-server front:9000",
            "fra-pulse front:9002",
            "fra-coordinator front:9003 front:9004");
    assertThatThrownBy(() -> Sites.host(plan, "lon")).hasMessageContaining("[fra, fra-server, ams");
  }

  @Test
  void settingsOverrideAndNodesMixWithSites() throws IOException {
    Plan plan =
        plan(
            TEXT
                + """
                lead = ams
                administrator { valid-for = 2 hours }
                devices = [ { name = vault, address = "v:1", beats = "v:2", split = off } ]
                coordinators = [ { name = hub, address = "h:1", api = "h:2" } ]
                heartbeat { sources = [ { name = extra, address = "e:1" } ], disarm-after = 20 s }
                requesters = [ ci ]
                keys = [
                  { name = swa, bits = 2048, quorum = 3 }
                  { name = tags, type = ed25519, devices = [ fra, ams, par ] }
                  { name = all, threshold = 4, purposes = [ document ] } ]
                """);

    assertThat(plan.lead()).isEqualTo("ams");
    assertThat(plan.access().temporarySeconds()).isEqualTo(7200);
    assertThat(Sites.elsewhere(plan))
        .map(Plan.Seat::name)
        .containsExactly("vault", "hub", "ci", "extra");
    assertThat(plan.seats(Role.COORDINATOR)).hasSize(1);
    assertThat(plan.guard().need()).isEqualTo(3);
    assertThat(plan.guard().disarmAfterMillis()).isEqualTo(20_000);
    assertThat(plan.keys())
        .map(key -> key.name() + " " + key.threshold() + " " + key.hasDealer())
        .containsExactly("swa 3 true", "tags 2 false", "all 4 true");
    assertThat(plan.swa().bits()).isEqualTo(2048);
  }

  @Test
  void theCoordinatorsAreWhereTheSitesSay() throws IOException {
    assertThat(plan(TEXT.replace("= ams,", "= ams, coordinator = yes,")).seats(Role.COORDINATOR))
        .map(Plan.Seat::name)
        .containsExactly("ams-coordinator");
    assertThat(plan(TEXT.replace("= fra,", "= fra, coordinator = false,")).seats(Role.COORDINATOR))
        .map(Plan.Seat::name)
        .containsExactly("ams-coordinator");
    assertThat(plan(TEXT.replace("hosts", "coordinator = true, hosts")).seats(Role.COORDINATOR))
        .hasSize(3);
  }

  @Test
  void readsWhatAnEditorOrAPersonMakesOfTheFile() throws IOException {
    String typed =
        TEXT.replace("fra.example", "FRA.Example")
            .replace("ams.example", "2001:DB8::1")
            .replace("par.example", "[2001:db8::2]");

    assertThat(Sites.hosts(plan("\uFEFF" + typed.replace("\n", "\r\n"))))
        .map(Sites.Host::address)
        .containsExactly("fra.example", "[2001:db8::1]", "[2001:db8::2]");
  }

  @Test
  void listsAllProblemsTogetherAndEachOnce() {
    String sites =
        """
        sites = [
          { name = fra, hosts = [ "fra.example:7200" ] }
          { name = Ams, hosts = [ "a_b", "0.0.0.0" ], port = 65533 }
          { name = par, hosts = [ h ] }, { name = lon, hosts = [ H ], port = 7102 }
          { name = par, hosts = [ x, X ], colour = red }
          { name = osl, host = o }, { name = a-name-of-21-letters1, hosts = [ a, b, c ] } ]
        """;

    assertThatThrownBy(() -> plan(TEXT.replace("ada.enrol", "nobody.enrol") + sites))
        .message()
        .containsOnlyOnce("has a port: leave it out, and give the site port = 7200")
        .contains("site Ams: its name must be", "site a-name-of-21-letters1: its name must be")
        .containsOnlyOnce("host 'a_b' cannot be used")
        .containsOnlyOnce("host '0.0.0.0' is no host's address")
        .containsOnlyOnce("must be 1 to 65531")
        .containsOnlyOnce("sites par and lon use the same ports")
        .containsOnlyOnce("site par is listed twice")
        .containsOnlyOnce("its two hosts are the same")
        .containsOnlyOnce("sites[4].colour is not a setting")
        .containsOnlyOnce("sites[5].hosts is missing")
        .containsOnlyOnce("it has 3 hosts")
        .containsOnlyOnce("nobody.enrol");
  }

  @Test
  void refusesWhatCouldNotBeARing() {
    assertThatThrownBy(() -> plan(TEXT.replace("version = 3", "version = 2")))
        .hasMessageContaining("sites needs 'version = 3'");
    assertThatThrownBy(() -> plan(TEXT + "sites = [ { name = fra, hosts = [ h ] } ]"))
        .hasMessageContaining("one site cannot share a key");
    assertThatThrownBy(() -> plan(TEXT + "sites = []")).hasMessageContaining("sites is empty");
    assertThatThrownBy(() -> plan(TEXT.substring(0, TEXT.indexOf("people"))))
        .hasMessageContaining("people is missing");
  }

  @Test
  void version4LinksTheOperatorToTheFirstPerson() throws IOException {
    Plan plan = plan(TEXT.replace("version = 3", "version = 4"));

    assertThat(plan.access().policy().requester("operator").orElseThrow().person())
        .isEqualTo("ada");
    assertThat(plan.access().policy().selfApproval("swa")).isFalse();
    assertThat(plan(TEXT).access().policy().selfApproval("swa")).isTrue();
  }

  @Test
  void aHostDropsAnEarlierCeremonyUnlessItRunsOrIsInstalled() throws IOException {
    Plan earlier = plan(TEXT);
    Plan corrected = plan(TEXT.replace("par.example", "paris.example"));
    CeremonyFolder host = CeremonyFolder.of(folder, "team");
    host.begin(earlier);
    Path lock = Files.createDirectories(host.seat("fra")).resolve("lock");

    assertThat(host.makeWayFor(earlier)).isFalse();
    ProcessLock running = ProcessLock.tryAcquire(lock).orElseThrow();
    assertThat(host.makeWayFor(corrected)).isFalse();
    running.close();
    Files.createDirectory(host.ring().path());
    assertThat(host.makeWayFor(corrected)).isFalse();
    Files.delete(host.ring().path());

    assertThat(host.makeWayFor(corrected)).isTrue();
    assertThat(host.path()).doesNotExist();
  }

  @Test
  void aCommandLineGivesThePortWithTheHost() {
    assertThat(seats(Site.parse("fra", "[::1]:9000, B", false).seats()))
        .containsExactly("fra b:9000 b:9001", "fra-server [::1]:9000", "fra-pulse [::1]:9002");
    assertThat(Site.parse("fra", "2001:db8::1", false).port()).isEmpty();
    assertThatThrownBy(() -> Site.parse("fra", "a:1,b:2", false)).hasMessageContaining("only one");
  }
}
