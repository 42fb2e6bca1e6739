package io.countersign.deploy.ceremony;

import static org.assertj.core.api.Assertions.assertThat;

import io.countersign.deploy.ceremony.internal.FirewallRules;
import io.countersign.deploy.ceremony.internal.SiteRisks;
import io.countersign.deploy.config.RingFileReader;
import io.countersign.protocol.ceremony.Plan;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What the script of a ceremony says about sites. */
class SiteScriptTest {
  private final Plan example =
      RingFileReader.read(ExampleRing.file("three-sites.conf"), "ab".repeat(16), Instant.now());

  @Test
  void theOnlyCoordinatorsSiteStandsOut(@TempDir Path folder) throws IOException {
    assertThat(new SiteRisks(RingOfPeople.plan(folder, SitesRingFileTest.TEXT)).lines())
        .startsWith(
            "IF fra IS LOST",
            "  keys swa, main: can still sign, with no device to spare",
            "  coordinator: nothing is signed until it is restored from its backup, or replaced",
            "  heartbeats: sources left 2, needed 2; the other devices stay armed",
            "IF ams OR par IS LOST",
            "  keys swa, main: can still sign, with no device to spare",
            "  heartbeats: sources left 2, needed 2; the other devices stay armed",
            "IF fra IS STOLEN",
            "  key swa: the thief has 1 of the 2 shares that it takes to sign, locked by people's cards");
    assertThat(new SiteRisks(example).lines())
        .contains("IF fra OR ams OR par IS LOST")
        .anyMatch(line -> line.contains("2 of 3 remain"));
  }

  @Test
  void theDefaultsRaiseNoWarningInCapitals(@TempDir Path folder) throws IOException {
    assertThat(RoomScript.review(RingOfPeople.plan(folder, SitesRingFileTest.TEXT)))
        .filteredOn(line -> line.startsWith("  ") && !line.contains("EACH PERSON"))
        .isNotEmpty()
        .noneMatch(line -> line.matches(".*[A-Z]{2} [A-Z]{2}.*"));
  }

  @Test
  void settingsThatMakeOneSiteCriticalAreCalledOut(@TempDir Path folder) throws IOException {
    String brittle =
        SitesRingFileTest.TEXT
            + "heartbeat { need = 3, erase-after = 3 days }\n"
            + "keys = [ { name = main, devices = [ fra, ams ] } ]";

    assertThat(String.join("\n", new SiteRisks(RingOfPeople.plan(folder, brittle)).lines()))
        .containsSubsequence("IF ams IS LOST", "key main: CANNOT SIGN", "AND ERASE THEIR SHARES")
        .containsSubsequence("IF par IS LOST", "key main: not affected");
    assertThat(
            new SiteRisks(RingOfPeople.plan(folder, SitesRingFileTest.TEXT + "heartbeat.need = 1"))
                .lines())
        .anyMatch(line -> line.contains("THE DEVICE STAYS ARMED"));
  }

  @Test
  void aDeviceOnItsOwnHostAdmitsOnlyItsServerAndTheSources() {
    assertThat(new FirewallRules(example).lines())
        .containsSequence(
            "  fra, on fra.example.org",
            "    TCP 7100 from ams.example.org, par.example.org",
            "    UDP 7101 from ams.example.org, par.example.org",
            "    TCP 7103 from ams.example.org, par.example.org",
            "    TCP 7443 from the machines of requesters and approvers")
        .containsSequence(
            "  par, on vault.par.example.org",
            "    TCP 7100 from par.example.org",
            "    UDP 7101 from fra.example.org, ams.example.org, par.example.org",
            "  par-server, on par.example.org",
            "    TCP 7100 from fra.example.org, ams.example.org");
  }

  @Test
  void aHostAdmitsItself() {
    assertThat(new FirewallRules(example).lines()).anyMatch(line -> line.contains("from itself"));
  }

  @Test
  void eachHostHasOneCommand() {
    String rest = " --plan HASH --table TABLE:7400";

    assertThat(RoomScript.of(example, false, "ring.plan", List.of()))
        .filteredOn(line -> line.contains("ring join"))
        .map(String::strip)
        .containsExactly(
            "sudo countersign ring join --site fra" + rest,
            "sudo countersign ring join --site ams" + rest,
            "sudo countersign ring join --site par" + rest,
            "sudo countersign ring join --site par-server" + rest);
  }
}
