package io.countersign.deploy.cluster;

import static io.countersign.deploy.cluster.LoopbackCluster.COORDINATOR;
import static io.countersign.deploy.cluster.LoopbackCluster.DEVICE;
import static io.countersign.deploy.cluster.LoopbackCluster.OTHER;
import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.Address;
import io.countersign.deploy.cluster.RemovalNotices.Verdict;
import io.countersign.protocol.engine.AgreementKey;
import io.countersign.protocol.evidence.GuardPolicy;
import io.countersign.protocol.evidence.HeartbeatPolicy;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingChange;
import io.countersign.protocol.evidence.RingRecord;
import io.countersign.protocol.evidence.Role;
import io.countersign.protocol.testing.TestPeople;
import io.countersign.protocol.testing.TestRing;
import io.countersign.protocol.thresholdrsa.Octets;
import java.security.cert.CertificateEncodingException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class RemovalNoticesIT {
  private final Ring ring = LoopbackCluster.KEYS.ring();
  private final RemovalNotices notices = new RemovalNotices(new RingSetup(ring));

  @Test
  void theNodesOfOneSiteAreOneWitnessEvenOnTwoHosts() {
    RemovalNotices sites = noticesOf(sites());
    assertThat(sites.from(at("fra.example", 7100))).isEqualTo(Verdict.WARN);
    assertThat(sites.from(at("console.example", 7105))).isEqualTo(Verdict.IGNORE);

    assertThat(sites.from(at("ams.example", 7100))).isEqualTo(Verdict.BELIEVE);
  }

  @Test
  void theNodesOfOneHostAreOneWitness() {
    RemovalNotices hosts = noticesOf(sites());
    assertThat(hosts.from(at("ams.example", 7100))).isEqualTo(Verdict.WARN);
    assertThat(hosts.from(at("ams.example", 7200))).isEqualTo(Verdict.IGNORE);
  }

  /** Returns a ring with the site fra, and two nodes on a host that is no site. */
  private static Ring sites() {
    TestRing made = LoopbackCluster.KEYS;
    Ring sites = made.freshRing();
    RingChange change = RingChange.of(sites);
    change.put(party("fra", Role.DEVICE, "fra.example:7100"));
    change.put(party("fra-pulse", Role.HEARTBEAT, "fra.example:7102"));
    change.put(party("fra-approvers", Role.AGENTS, "console.example:7105"));
    change.put(party("ams", Role.DEVICE, "ams.example:7100"));
    change.put(party("machines", Role.AGENTS, "ams.example:7200"));
    change.guard(
        GuardPolicy.of(
            "fra",
            new HeartbeatPolicy(
                1, List.of("fra-pulse"), Duration.ofMinutes(1), HeartbeatPolicy.NEVER)));
    new TestPeople(made).take(sites, change);
    return sites;
  }

  private static RingRecord.PartyEntry party(String name, Role role, String address) {
    try (AgreementKey identity = AgreementKey.fresh();
        AgreementKey agreement = AgreementKey.fresh()) {
      return new RingRecord.PartyEntry(
          name,
          role.label(),
          address,
          Octets.of(identity.spki()).hex(),
          Octets.of(agreement.spki()).hex(),
          Octets.of(TestRing.freshCertificate(name).getEncoded()).hex(),
          "",
          false);
    } catch (CertificateEncodingException e) {
      throw new AssertionError(e);
    }
  }

  private static RemovalNotices noticesOf(Ring ring) {
    return new RemovalNotices(new RingSetup(ring));
  }

  private Address at(String host, int port) {
    return new Address("akka", ring.name(), host, port);
  }

  @Test
  void oneMemberCannotMakeANodeRestartButTwoAreBelieved() {
    assertThat(notices.from(address(DEVICE))).isEqualTo(Verdict.WARN);
    assertThat(notices.from(address(DEVICE))).isEqualTo(Verdict.IGNORE);

    assertThat(notices.from(address(OTHER))).isEqualTo(Verdict.BELIEVE);
  }

  @Test
  void aCoordinatorIsBelieved() {
    assertThat(notices.from(address(COORDINATOR))).isEqualTo(Verdict.BELIEVE);
  }

  private Address address(String node) {
    return new Peer(ring.name(), ring.party(node).orElseThrow(), 0).address();
  }
}
