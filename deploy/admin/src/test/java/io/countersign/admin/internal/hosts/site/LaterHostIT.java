package io.countersign.admin.internal.hosts.site;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.countersign.admin.Listener;
import io.countersign.admin.internal.approving.accounts.ConsoleChoice;
import io.countersign.admin.internal.approving.accounts.ConsoleNodes;
import io.countersign.admin.internal.changes.device.HolderSettings;
import io.countersign.admin.internal.changes.device.NewDevice;
import io.countersign.admin.internal.changes.device.Order;
import io.countersign.admin.internal.changes.join.Installation;
import io.countersign.admin.internal.changes.join.Installer;
import io.countersign.admin.internal.changes.join.Welcome;
import io.countersign.admin.internal.changes.member.SiteMove;
import io.countersign.admin.internal.changes.party.DeviceRequest;
import io.countersign.admin.internal.changes.party.FirstToken;
import io.countersign.admin.internal.changes.party.JoinRequest;
import io.countersign.admin.internal.changes.party.JoiningDevice;
import io.countersign.admin.internal.changes.party.Newcomer;
import io.countersign.admin.internal.changes.party.PartyChanges;
import io.countersign.admin.internal.hosts.CoordinatorStore;
import io.countersign.admin.internal.hosts.NodeSettings;
import io.countersign.admin.internal.hosts.RingHome;
import io.countersign.admin.internal.hosts.SiteApprovers;
import io.countersign.deploy.config.Endpoint;
import io.countersign.deploy.config.NodeConfig;
import io.countersign.deploy.config.NodeConfigReader;
import io.countersign.deploy.config.RecordFolder;
import io.countersign.deploy.config.internal.Site;
import io.countersign.deploy.local.RingFolder;
import io.countersign.protocol.ceremony.Plan;
import io.countersign.protocol.evidence.Delegations;
import io.countersign.protocol.evidence.GuardPolicy;
import io.countersign.protocol.evidence.HeartbeatPolicy;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingChange;
import io.countersign.protocol.evidence.RingRecord;
import io.countersign.protocol.evidence.Role;
import io.countersign.protocol.internal.record.RingSites;
import io.countersign.protocol.testing.TestPeople;
import io.countersign.protocol.testing.TestRing;
import io.countersign.protocol.thresholdrsa.Octets;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LaterHostIT {
  private static final TestRing MADE = TestRing.shared(2, 3);

  @TempDir private Path home;
  @TempDir private Path elsewhere;
  private final Ring ring = MADE.freshRing();
  private final List<String> records = new ArrayList<>(List.of(MADE.text()));

  private void sign(RingChange change) {
    records.add(new TestPeople(MADE).take(ring, change));
  }

  private static NewDevice read(Octets file) {
    DeviceRequest request = DeviceRequest.decode(file.toByteArray());
    return new NewDevice(
        request.name(),
        request.nodes().stream().map(JoinRequest::party).toList(),
        request.device().api(),
        List.of(),
        List.of());
  }

  private NewDevice site(Path at, String name, String host, boolean coordinator)
      throws IOException {
    List<Plan.Seat> seats = Site.parse(name, host, coordinator).withApprovers().seats();
    return read(
        new JoiningDevice(
                at, name, seats.get(0).address(), seats.get(0).door(), "", FirstToken.NONE)
            .request(Optional.empty(), seats.subList(1, seats.size())));
  }

  /** Gives the ring the sites fra and ams. */
  private void begin(int need, boolean coordinators) throws IOException {
    RingChange change = RingChange.of(ring);
    HeartbeatPolicy policy =
        new HeartbeatPolicy(
            need, List.of("fra-pulse", "ams-pulse"), Duration.ofMinutes(1), HeartbeatPolicy.NEVER);
    for (String name : List.of("fra", "ams")) {
      site(elsewhere, name, name + ".example", coordinators).parties().forEach(change::put);
      change.guard(GuardPolicy.of(name, policy));
    }
    sign(change);
  }

  private List<String> join(NewDevice site, Optional<String> replaced) {
    Order order = new Order(ring, HolderSettings.DEFAULT).register(site, "fra");
    replaced.ifPresent(old -> order.dismiss(List.of(old), true, List.of()));
    List<String> warnings = order.swapSites(replaced);
    sign(order.change());
    return warnings;
  }

  private List<String> sources(String device) {
    return ring.guard(device).orElseThrow().sources();
  }

  @Test
  void aSiteTakesAnothersPlaceInOneRecordAndIsInstalledComplete() throws IOException {
    begin(1, false);
    assertThat(join(site(home, "fra2", "203.0.113.7", false), Optional.of("fra"))).isEmpty();

    assertThat(RingSites.names(ring)).containsExactly("ams", "fra2");
    assertThat(RingSites.nodes(ring, "fra")).isEmpty();
    assertThat(sources("ams")).containsExactly("ams-pulse", "fra2-pulse");
    assertThat(sources("fra2")).isEqualTo(sources("ams"));
    assertThat(RingSites.guardAddress(ring, "fra2")).contains("203.0.113.7:7101");

    Welcome welcome = new Welcome(1, Welcome.TYPE, records, Map.of(), Map.of());
    Path file = Files.write(elsewhere.resolve("fra2.welcome"), welcome.encoded().toByteArray());
    new Installation(file, ring.genesis().hex(), Map.of(), NodeSettings.NONE)
        .applyTo(home, Listener.SILENT);
    assertThat(new LaterHost(home, NodeSettings.NONE).nodes(ring))
        .containsExactly("fra2", "fra2-pulse");
    NodeConfig source =
        NodeConfigReader.read(RingFolder.of(home, ring.name()).node("fra2-pulse").config());
    assertThat(source.common().bind()).hasToString("0.0.0.0:7102");
    assertThat(((NodeConfig.HeartbeatPart) source.part()).targets())
        .extracting(target -> target.address().toString())
        .contains("ams.example:7101", "203.0.113.7:7101");
  }

  @Test
  void aSiteAtItsFormerAddressKeepsItsApproversNode() throws IOException {
    begin(1, false);
    NewDevice whole = site(home, "fra2", "fra.example", false);
    join(
        new NewDevice(
            "fra2", whole.parties().subList(0, 2), "fra.example:7101", List.of(), List.of()),
        Optional.of("fra"));
    assertThat(RingSites.approvers(ring, "fra2")).contains("fra-approvers");
    assertThat(RingSites.isUnused(ring, "fra-approvers")).isTrue();
  }

  @Test
  void aDormantNodeGetsAConsoleAndTheRecordsThatItMissed() throws Exception {
    begin(1, false);
    join(site(home, "par", "203.0.113.7", false), Optional.empty());
    Welcome welcome = new Welcome(1, Welcome.TYPE, records, Map.of(), Map.of());
    new Installer(home, welcome, ring, Listener.SILENT).installNewcomers(NodeSettings.NONE);
    RingHome here = new RingHome(home, ring.name(), Listener.SILENT);
    sign(RingChange.of(ring).revoke("ams-approvers"));
    new Welcome(1, Welcome.TYPE, records, Map.of(), Map.of())
        .copyTo(here.node("par").path().resolve("ring.jws"));
    Files.writeString(
        RecordFolder.beside(here.node("par").path().resolve("ring.jws")).file(4), "junk");
    assertThat(new SiteApprovers(here).isDormant("par-approvers")).isTrue();

    ConsoleNodes nodes = new ConsoleNodes(here);
    ConsoleNodes.Node node =
        nodes.started(ConsoleChoice.of(nodes, "uma", "", Optional.empty()).node());
    assertThat(node.url()).hasToString("https://203.0.113.7:7444");
    assertThat(node.ring().sequence()).isEqualTo(3);
    assertThat(new SiteApprovers(here).isDormant("par-approvers")).isFalse();
  }

  private List<String> retire(String site, String... down) {
    Order order = new Order(ring, HolderSettings.DEFAULT);
    List<String> warnings = order.retireSites(List.of(site), List.of(down));
    sign(order.dismiss(List.of(site), false, List.of()).change());
    return warnings;
  }

  private Map<String, Endpoint> move(String site, String to) {
    Map<String, Endpoint> addresses = SiteMove.addresses(ring, site, to);
    sign(PartyChanges.move(ring, addresses));
    return addresses;
  }

  @Test
  void oneRecordRetiresAllNodesOfASiteUnlessTheRingNeedsThem() throws IOException {
    begin(2, true);
    join(site(home, "par", "par.example", false), Optional.empty());
    assertThatThrownBy(() -> retire("fra", "ams-pulse"))
        .hasMessageContaining("too few heartbeats: start ams-pulse");
    assertThatThrownBy(() -> retire("fra", "ams-coordinator"))
        .hasMessageContaining("start ams-coordinator");

    assertThat(retire("fra")).singleElement().asString().contains("Two coordinators");

    assertThat(RingSites.nodes(ring, "fra")).containsExactly("fra");
    assertThat(ring.policy().custody().leaving()).containsExactly("fra");
    assertThat(sources("ams")).containsExactly("ams-pulse", "par-pulse").isEqualTo(sources("fra"));
    assertThat(retire("par")).anyMatch(line -> line.contains("ams will need 1"));
  }

  @Test
  void aRebuiltSiteMovesWithTheNodesThatItInheritedAndKeepsThem() throws IOException {
    begin(1, true);
    List<RingRecord.PartyEntry> own =
        site(home, "fra2", "fra.example", false).parties().subList(0, 2);
    join(new NewDevice("fra2", own, "fra.example:7101", List.of(), List.of()), Optional.of("fra"));
    assertThat(RingSites.leftBy(ring, "fra")).isEmpty();

    move("fra2", "New.Example");

    assertThat(RingSites.nodes(ring, "fra2"))
        .map(node -> ring.party(node).orElseThrow().address())
        .containsExactly(
            "new.example:7100", "new.example:7102", "new.example:7103", "new.example:7105");
    assertThat(ring.party("ams").orElseThrow().address()).isEqualTo("ams.example:7100");
    assertThat(
            PartyChanges.move(ring, SiteMove.addresses(ring, "fra2", "new.example"))
                .changesNothing())
        .isTrue();
  }

  @Test
  void aRebuiltSitesCoordinatorIsInstalledAsOneOfThree() throws IOException {
    begin(1, true);
    List<RingRecord.PartyEntry> own =
        site(home, "fra2", "fra.example", false).parties().subList(0, 2);
    Newcomer coordinator = Newcomer.of(home, "fra-coordinator");
    coordinator.create(Role.COORDINATOR, "fra.example:7103", "fra.example:7443", Instant.now());
    Order order =
        new Order(ring, HolderSettings.DEFAULT)
            .register(new NewDevice("fra2", own, "fra.example:7101", List.of(), List.of()), "fra")
            .dismiss(List.of("fra"), true, List.of());
    order.swapSites(Optional.of("fra"));
    sign(order.change().put(coordinator.request().party()));

    Welcome welcome = new Welcome(1, Welcome.TYPE, records, Map.of(), Map.of());
    new Installer(home, welcome, ring, Listener.SILENT).installNewcomers(NodeSettings.NONE);

    assertThat(new LaterHost(home, NodeSettings.NONE).nodes(ring))
        .containsExactly("fra2", "fra2-pulse", "fra-coordinator");
    Ring installed =
        RingHome.ringOf(
            NodeConfigReader.read(
                RingFolder.of(home, ring.name()).node("fra-coordinator").config()));
    assertThat(installed.inForce(Role.COORDINATOR)).hasSize(3);
    assertThat(installed.interimCoordinator()).isEmpty();
  }

  @Test
  void aMoveCollectsNodesThatWereLeftBehindButNotThoseThatMovedAway() throws IOException {
    begin(1, true);
    assertThat(move("fra", "new.example:7100")).containsOnlyKeys("fra");
    move("fra-coordinator", "ams.example:7200");

    assertThat(move("fra", "new.example")).containsOnlyKeys("fra", "fra-pulse", "fra-approvers");
    assertThat(RingSites.leftBy(ring, "fra")).containsExactly("fra-pulse", "fra-approvers");
    assertThat(move("ams", "2001:db8::7").get("fra-coordinator")).hasToString("[2001:db8::7]:7200");
    assertThatThrownBy(() -> move("fra", "a.example,b.example"))
        .hasMessageContaining("as many hosts");
    assertThatThrownBy(() -> move("fra-pulse", "a.example")).hasMessageContaining("HOST:PORT");
  }

  @Test
  void aHeldKeyServiceMovesWithItsSite() throws IOException {
    begin(1, false);
    Delegations.Service service = new Delegations.Service("fra-approvers", "fra.example:7300");
    sign(RingChange.of(ring).policy(policy -> policy.delegations(all -> all.with(service))));

    move("fra", "new.example");

    assertThat(ring.policy().delegations().address("fra-approvers")).contains("new.example:7300");
  }

  @Test
  void anAddedSiteIsOneMoreSource() throws IOException {
    begin(2, false);
    assertThat(join(site(home, "par", "par.example", false), Optional.empty())).isEmpty();
    for (String device : List.of("fra", "ams", "par")) {
      assertThat(sources(device)).containsExactly("fra-pulse", "ams-pulse", "par-pulse");
      assertThat(ring.guard(device).orElseThrow().need()).isEqualTo(2);
    }
  }

  @Test
  void oneOfThreeCoordinatorsIsReplacedWithItsSite() throws IOException {
    begin(2, true);
    assertThatThrownBy(() -> join(site(home, "fra2", "fra2.example", false), Optional.of("fra")))
        .hasMessageContaining("fra-coordinator must be replaced too");

    assertThat(join(site(home, "fra2", "fra2.example", true), Optional.of("fra")))
        .anyMatch(warning -> warning.contains("too few heartbeats"));
    assertThat(ring.inForce(Role.COORDINATOR))
        .extracting(Ring.Party::name)
        .containsExactly(TestRing.COORDINATOR, "ams-coordinator", "fra2-coordinator");
    new LaterHost(home, NodeSettings.NONE).requireFit(ring);
  }

  @Test
  void aFourthDeviceOfAnUpgradedRingKeepsTheThresholdAMajority() throws IOException {
    TestPeople people = new TestPeople(MADE);
    sign(people.handOver(ring, "ada", "bo", "cy"));
    begin(2, false);

    people.upgrade(ring);

    assertThat(thresholdWithFra(Optional.empty())).isEqualTo(3);
    assertThat(thresholdWithFra(Optional.of(2))).isEqualTo(2);
  }

  private int thresholdWithFra(Optional<Integer> typed) {
    Order order = new Order(ring, HolderSettings.DEFAULT).add(ring.swa(), List.of("fra"), typed);
    return order
        .change()
        .configuration(Instant.now())
        .policy()
        .custody()
        .reshares()
        .get(0)
        .threshold();
  }

  @Test
  void aSiteBringsNoSecondCoordinator() throws IOException {
    begin(1, false);
    assertThatThrownBy(() -> join(site(home, "par", "par.example", true), Optional.empty()))
        .hasMessageContaining("without --coordinator");
  }

  @Test
  void aPortInUseIsFoundBeforeAnyKeyIsMade() throws IOException {
    String address = "127.0.0.1:" + SitePlans.block();
    LaterHost host = new LaterHost(home, NodeSettings.NONE);
    Port guard = Port.second(Site.parse("par", address, false).seats().get(0));
    ProbePorts taken = ProbePorts.bind(List.of(guard));
    try (taken) {
      assertThatThrownBy(
              () -> host.request("par", address, false, false, Optional.empty(), Listener.SILENT))
          .hasMessageContaining("cannot bind " + guard);
    }
    assertThat(home).isEmptyDirectory();
    assertThat(read(host.request("par", address, false, false, Optional.empty(), Listener.SILENT)))
        .isEqualTo(
            read(host.request("par", address, false, false, Optional.empty(), Listener.SILENT)));
  }

  @Test
  void aSiteAsksForACoordinatorWithoutADatabase() throws IOException {
    Octets request =
        new LaterHost(home, NodeSettings.NONE)
            .request(
                "par",
                "127.0.0.1:" + SitePlans.block(),
                true,
                false,
                Optional.empty(),
                Listener.SILENT);
    assertThat(read(request).parties()).anyMatch(party -> party.name().equals("par-coordinator"));
  }

  @Test
  void aCoordinatorIsInstalledWithThePeersThatAreNotAtTheUsualPlace() throws IOException {
    assertThat(installedCoordinator("ams.example:8443"))
        .content()
        .contains("coordinator.peers { \"ams-coordinator\" = \"ams.example:8443\" }");
  }

  @Test
  void aCoordinatorGetsNoDatabaseBesideOneWithoutIt() throws IOException {
    Path conf = installedCoordinator("ams.example:7443");
    assertThat(conf).content().doesNotContain("peers");

    CoordinatorStore store =
        CoordinatorStore.here(RingFolder.of(home, ring.name()), ring, Listener.SILENT);
    store.requireSame(false);
    assertThatThrownBy(() -> store.requireSame(true)).hasMessageContaining("use no database");

    Files.createFile(conf.resolveSibling("journal/replicated"));
    assertThatThrownBy(() -> CoordinatorStore.requireUnreplicated(NodeConfigReader.read(conf)))
        .hasMessageContaining("cannot move to a database");
  }

  /** Replaces the site fra, and returns the node.conf of the new coordinator. */
  private Path installedCoordinator(String amsApi) throws IOException {
    begin(2, true);
    join(site(home, "fra2", "203.0.113.7", true), Optional.of("fra"));
    Welcome welcome =
        new Welcome(1, Welcome.TYPE, records, Map.of("ams-coordinator", amsApi), Map.of());
    Path file = Files.write(elsewhere.resolve("fra2.welcome"), welcome.encoded().toByteArray());
    new Installation(file, ring.genesis().hex(), Map.of(), NodeSettings.NONE)
        .applyTo(home, Listener.SILENT);
    return RingFolder.of(home, ring.name()).node("fra2-coordinator").config();
  }
}
