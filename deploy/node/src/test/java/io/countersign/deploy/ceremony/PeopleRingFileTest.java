package io.countersign.deploy.ceremony;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.countersign.deploy.config.ConfigException;
import io.countersign.deploy.config.RingFileReader;
import io.countersign.deploy.local.CertificateFiles;
import io.countersign.deploy.tls.SelfSigned;
import io.countersign.protocol.ceremony.HashWords;
import io.countersign.protocol.ceremony.Plan;
import io.countersign.protocol.ceremony.PlanAccess;
import io.countersign.protocol.evidence.AccessPolicy;
import io.countersign.protocol.evidence.Role;
import io.countersign.protocol.testing.TestLimits;
import io.countersign.protocol.thresholdrsa.Octets;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What a ring file of version 2 means, and which ones are refused before any key is made. */
class PeopleRingFileTest {
  @TempDir private Path folder = Path.of("");

  private Plan plan(String from, String to) throws IOException {
    assertThat(RingOfPeople.TEXT).contains(from);
    return RingOfPeople.plan(folder, RingOfPeople.TEXT.replace(from, to));
  }

  @Test
  void aVersionOneFileGivesACurrentRingWhoseMachinesHaveRules() throws IOException {
    // The release's default for digest-only was false.
    String text =
        Files.readString(ExampleRing.file())
            .replace("name = main,", "name = main, digest-only = false,");
    Plan plan =
        RingFileReader.read(
            Files.writeString(folder.resolve("ring.conf"), text),
            "0123122afe7cb39d7c3495d6f6d49e14",
            Instant.ofEpochSecond(1798256870L));

    assertThat(plan.v()).isEqualTo(Plan.NEW_RING);
    assertThat(plan.access().policy().machines())
        .map(AccessPolicy.Machine::name)
        .containsExactlyElementsOf(plan.distinctAgents().stream().map(Plan.Agent::name).toList());
    // Apart from those rules, it is the plan that release 0.1.0 wrote.
    assertThat(
            new Plan(
                    Plan.VERSION,
                    plan.ring(),
                    plan.nonce(),
                    plan.issued(),
                    plan.notAfter(),
                    plan.lead(),
                    plan.seats(),
                    plan.agents(),
                    plan.keys(),
                    plan.guard(),
                    plan.manufacturers(),
                    plan.before(),
                    PlanAccess.NONE)
                .id())
        .isEqualTo("41ddb1f247c50ac03899874afd9c0e920223ea787fbe83b641ced55d33859b13");
    assertThat(RoomScript.warnings(plan)).singleElement().asString().contains("APPROVE EVERYTHING");
  }

  @Test
  void peopleMachinesAndClassesGetTheirKeys() throws IOException {
    Plan plan = plan("", "");

    assertThat(Plan.read(plan.octets())).isEqualTo(plan);
    assertThat(plan.agents())
        .hasSize(8)
        .contains(
            new Plan.Agent("ada", "amber", "", List.of("swa", "main")),
            new Plan.Agent("ada", "basalt", "", List.of("swa", "main")),
            new Plan.Agent("di", "basalt", "", List.of("main")),
            new Plan.Agent("ci", "amber", "office", List.of("main")));
    assertThat(plan.access().policy().keys())
        .containsExactly(
            new AccessPolicy.Key("swa", Map.of(), false, false, false, false),
            new AccessPolicy.Key("main", Map.of(), false, true, false, true));
    assertThat(plan("veto = true", "veto = false").id()).isNotEqualTo(plan.id());
  }

  @Test
  void fromVersionThreeADeviceHasASeparateMessageServerUnlessItOptsOut() throws IOException {
    String three = RingOfPeople.TEXT.replace("version = 2", "version = 3");
    String mixed =
        three.replace("name = basalt,", "name = basalt, split = off,")
            + "message-servers = [ { name = amber-server, address = \"front:1\" } ]";

    assertThat(plan("", "").seats(Role.MESSAGE_SERVER)).isEmpty();
    assertThat(RingOfPeople.plan(folder, mixed).seats(Role.MESSAGE_SERVER))
        .extracting(Plan.Seat::name)
        .containsExactly("amber-server");
    assertThatThrownBy(() -> RingOfPeople.plan(folder, three))
        .hasMessageContaining("give the address of amber-server");
    assertThatThrownBy(
            () -> RingOfPeople.plan(folder, mixed.replace("amber-server", "basalt-server")))
        .hasMessageContaining("basalt has split = off");
  }

  @Test
  void fromVersionFiveAKeyCanBeLimitedToAFormat() throws IOException {
    String text =
        RingOfPeople.TEXT
            .replace("version = 2", "version = 5")
            .replaceAll("name = (amber|basalt),", "$0 split = off,")
            .replace(
                "veto = true",
                "limits { format = sshsig, compare = always, permit = [ \"namespace:git\" ] }");
    Plan plan = Plan.read(RingOfPeople.plan(folder, text).octets());

    assertThat(plan.access().policy().limits())
        .containsExactly(TestLimits.limits("format=sshsig compare=always +namespace:git"));
  }

  @Test
  void aKeyHasTheLimitsOfItsBlock() throws IOException {
    Plan plan =
        plan(
            "purpose = document",
            "purpose = x509, limits { permit = [ \"DNS:Example.com.\" ], max-lifetime = 1 hour,"
                + " max-path-length = no-ca }");

    assertThat(Plan.read(plan.octets()).access().policy().limits())
        .containsExactly(
            new AccessPolicy.Limits(
                "main",
                List.of("dns:example.com"),
                List.of(),
                Map.of("max-lifetime", 3600, "max-path-length", -1)));
    assertThat(RoomScript.of(plan, true, "ring.plan", List.of()))
        .contains("  limit of key main: max-lifetime 1 hour");
  }

  @Test
  void aMachineCountsForTheAdminKeyOnlyIfTheFileSaysSo() throws IOException {
    Plan plan =
        RingOfPeople.plan(
            folder,
            RingOfPeople.TEXT.replaceAll(
                "machines = .*", "machines = [ { name = office, approve-everything = true } ]"));

    assertThat(plan.agents())
        .contains(new Plan.Agent("ci", "amber", "office", List.of("swa", "main")));
  }

  @Test
  void theScriptHasEachCardsWordsAndTheSmallestSets() {
    Plan plan = RingFileReader.read(ExampleRing.file("ring.conf"), "ab".repeat(16), Instant.now());
    String script = String.join("\n", RoomScript.of(plan, true, "ring.plan", List.of()));

    assertThat(script)
        .contains("2 people (", "ada, temporary administrator for", "join --plan " + plan.id())
        .doesNotContain("warning");
    assertThat(plan.access().people())
        .hasSize(4)
        .allSatisfy(card ->
            assertThat(script)
                .contains(String.join(" ", HashWords.of(card.fingerprint()).subList(8, 16))));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          version = 2            | version = 1               | people needs 'version = 2'
          bo.enrol               | nobody.enrol              | nobody.enrol does not exist
          bo.enrol               | ada.enrol                 | bo has the card of ada
          bo.enrol               | eve.enrol                 | the enrolment is that of eve
          cy, enrolment = cy     | b0, enrolment = b0        | looks like
          cy, enrolment = cy     | bo, enrolment = bo        | bo is listed twice
          Release manager        | Release\\u001b[2J         | no control characters
          administrator {        | # {                       | administrator is missing
          3 hours                | 30 days                   | valid-for must be
          machines = [           | # [                       | machine ci has no rules
          name = ci, rules       | name = cd, rules          | neither an approvers' node nor a card
          ci, rules              | ci, approve-everything = true, rules | either rules or
          [ pipeline ]           | [ robot ]                 | unknown requester 'robot'
          person = ada           | person = zoe              | who is not an approver
          person = ada           | keys = [ main ]           | swa: no requester may use it
          { name = cy            | # { name = cy             | without the person who asks
          class = night          | class = night, devices = [ amber ] | may serve only its device
          basalt, quorum = 2     | basalt, quorum = 4        | only 3 people approve for swa
          purpose = admin        | purpose = admin, veto = true | takes no veto
          veto = true            | limits { max-lifetime = 9d } | both limits and the purpose document
          purpose = document     | purpose = x509, limits { max-lifetime = 9 } | with its unit
          purpose = document     | purpose = x509, limits { permit = [ a.org ] } | not a name rule
          purpose = document     | purpose = x509, limits { permit = [] } | permit is empty
          purpose = document     | purpose = x509, limits { lifetime = 9d } | is not a setting
          """)
  void refuses(String from, String to, String problem) {
    assertThatThrownBy(() -> plan(from, to))
        .isInstanceOf(ConfigException.class)
        .hasMessageContaining(problem);
  }

  @Test
  void aNodeThatCouldSignAloneIsRefusedInVersionTwoAndNamedInVersionOne() throws IOException {
    String ring =
        """
        ring = small, lead = amber, requesters = [ operator ]
        devices = [ { name = amber, address = "h:1" }, { name = basalt, address = "h:2" } ]
        agents = [ { name = office, address = "h:4", cards { amber = [ a, b ], basalt = [ c, d ] } } ]
        coordinators = [ { name = hub, address = "h:5", api = "h:6" } ]
        keys = [ { name = swa, purpose = admin, bits = 2048, threshold = 2, quorum = 2 } ]
        """;
    String second = "version = 2, machines = [ { name = office, approve-everything = true } ]\n";

    assertThat(RoomScript.warnings(RingOfPeople.plan(folder, "version = 1\n" + ring)))
        .anyMatch(line -> line.contains("one alone could sign"));
    assertThatThrownBy(() -> RingOfPeople.plan(folder, second + ring))
        .hasMessageContainingAll("key swa: one alone could sign", "office");
  }

  @Test
  void aKeyOfMachinesThatCouldNeverConsentIsRefused() {
    String text =
        RingOfPeople.TEXT
            .replace(
                "amber = [ ci ] } }",
                "amber = [ ci, cj ] } }, { name = shop, address = \"h:7\", cards { basalt = [ ck,"
                    + " cl ] } }")
            .replace("name = ci, rules", "name = shop, rules = [ {} ] }, { name = office, rules")
            .replace("purpose = admin", "purpose = admin, agents = [ ada, bo, cy ]")
            .replace("veto = true", "agents = [ office, shop ]");

    assertThatThrownBy(() -> RingOfPeople.plan(folder, text))
        .hasMessageContaining("main could never consent");
  }

  @Test
  void approvedManufacturersApplyToThePeoplesCards() throws Exception {
    CertificateFiles.write(
        folder,
        Map.of(
            "maker",
            Octets.of(
                SelfSigned.identity("maker", Instant.now(), Duration.ofDays(1))
                    .certificate()
                    .getEncoded())));
    String makers = "manufacturers = [ { name = acme, certificate = maker.pem, %s = [ one ] } ]\n";

    assertThatThrownBy(
            () -> RingOfPeople.plan(folder, RingOfPeople.TEXT + makers.formatted("cards")))
        .hasMessageContainingAll("ada shows 0 certificates", "di shows 0 certificates");
    assertThat(
            RingOfPeople.plan(folder, RingOfPeople.TEXT + makers.formatted("devices"))
                .access()
                .policy()
                .manufacturers())
        .singleElement()
        .satisfies(maker ->
            assertThat(maker.devices()).containsExactly(new AccessPolicy.Model("one", "")));

    Path certificate = folder.resolve("maker.pem");
    Files.writeString(certificate, Files.readString(certificate).repeat(2));
    assertThatThrownBy(
            () -> RingOfPeople.plan(folder, RingOfPeople.TEXT + makers.formatted("devices")))
        .hasMessageContaining("has 2 certificates");
  }
}
