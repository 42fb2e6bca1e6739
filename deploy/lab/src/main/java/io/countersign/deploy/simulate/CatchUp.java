package io.countersign.deploy.simulate;

import io.countersign.deploy.simulate.internal.fixture.FixtureRing;
import io.countersign.deploy.simulate.internal.site.HeartbeatSourceNode;
import io.countersign.deploy.simulate.internal.site.Node;
import io.countersign.deploy.simulate.internal.site.Site;
import io.countersign.protocol.evidence.Ring;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** A simulated node that starts with only record 0, and gets the others from its peers. */
final class CatchUp {
  private static final Duration TIMEOUT = Duration.ofMinutes(1);

  private CatchUp() {}

  /**
   * Starts the node and its peers, and runs them until the node has applied the last record. The
   * coordinator's peers are the devices; any other node's is the coordinator.
   *
   * @param site a site that was not started, whose ring is at the last record
   * @param records all records, from record 0
   * @return the simulated time, which is spent only on waiting for probes and the network
   */
  static Duration run(Site site, Node node, List<String> records) {
    List<Node> peers =
        node.equals(site.coordinator) ? List.copyOf(site.devices) : List.of(site.coordinator);
    for (Node peer : peers) {
      Map<Long, String> stored = peer.disk().mount().records();
      for (int sequence = 1; sequence < records.size(); sequence++) {
        stored.put((long) sequence, records.get(sequence));
      }
    }
    // A ring of its own shares no verified records with the site's.
    Ring ring = FixtureRing.pinned(records.get(0));
    node.startWith(ring);
    for (Node one : Stream.concat(Stream.of(node), peers.stream()).toList()) {
      one.disk().skipDelays();
      one.install();
      one.start();
    }
    site.sources.forEach(HeartbeatSourceNode::start);
    Duration start = site.world.timeline().now();
    while (ring.sequence() < records.size() - 1) {
      if (!site.world.timeline().step(start.plus(TIMEOUT))) {
        throw new IllegalStateException(node.name() + " stays at record " + ring.sequence());
      }
    }
    return site.world.timeline().now().minus(start);
  }
}
