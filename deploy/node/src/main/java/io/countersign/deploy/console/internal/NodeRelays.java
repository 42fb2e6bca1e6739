package io.countersign.deploy.console.internal;

import io.countersign.deploy.config.ClientConfig;
import io.countersign.deploy.config.Endpoint;
import io.countersign.deploy.config.internal.Site;
import io.countersign.deploy.membership.internal.Moves;
import io.countersign.deploy.tls.CardTls;
import io.countersign.deploy.tls.PeerPolicy;
import io.countersign.deploy.tls.RingTls;
import io.countersign.deploy.tls.TlsKeys;
import io.countersign.deploy.web.internal.CallRate;
import io.countersign.deploy.web.internal.Refusal;
import io.countersign.deploy.web.internal.Slots;
import io.countersign.deploy.web.internal.WebRoute;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.Role;
import io.countersign.protocol.internal.record.RingSites;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.web.internal.Reply;
import java.time.Clock;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.net.ssl.SSLContext;

/**
 * A node's calls to coordinators and desks for its pages. A page names a party; its address comes
 * from node.conf or the record, and its key from the record. Thread-safe.
 */
final class NodeRelays {
  private static final Pattern DESK = Pattern.compile("([a-z0-9-]+)(/v1/delegation/[a-z]{1,20})");

  /** A desk gives this node 100 calls a second and 16 at once. One address gets at most half. */
  private static final int DESK_CALLS_PER_SECOND = 40;

  private static final int DESK_CALLS_AT_ONCE = 8;

  private final Slots deskCalls = new Slots(Integer.MAX_VALUE, DESK_CALLS_AT_ONCE);
  private final CallRate deskRate;
  private final Ring ring;
  private final TlsKeys own;
  private final List<ClientConfig.Coordinator> api;
  private final Clock clock;

  /** They are dropped with each record, which may move a party or change its key. */
  private final Map<String, Upstream> connections = new HashMap<>();

  private long sequence;

  NodeRelays(Ring ring, TlsKeys own, List<ClientConfig.Coordinator> api, Clock clock) {
    this.ring = ring;
    this.own = own;
    this.api = api;
    this.clock = clock;
    this.deskRate = new CallRate(DESK_CALLS_PER_SECOND, clock);
  }

  /** Returns the unrevoked coordinators: those configured, and those of sites that came later. */
  List<ClientConfig.Coordinator> coordinators() {
    List<String> listed = ring.inForce(Role.COORDINATOR).stream().map(Ring.Party::name).toList();
    List<ClientConfig.Coordinator> all = new ArrayList<>();
    api.stream()
        .filter(one -> listed.contains(one.name()))
        .forEach(one ->
            all.add(
                new ClientConfig.Coordinator(one.name(), Moves.port(ring, one.name(), one.api()))));
    for (String site : RingSites.names(ring)) {
      RingSites.coordinator(ring, site)
          .filter(name -> all.stream().noneMatch(one -> one.name().equals(name)))
          .flatMap(ring::party)
          .ifPresent(one ->
              all.add(
                  new ClientConfig.Coordinator(
                      one.name(), Site.usualApi(Endpoint.parse(one.address())))));
    }
    return all;
  }

  /**
   * Relays a sealed call. The node's certificate gives the call no rights, but without it all pages
   * would share one stranger's allowance. An expired one is left out, so that people can approve
   * its renewal.
   */
  Reply host(WebRoute.Call call) throws InterruptedException {
    String name = call.rest();
    ClientConfig.Coordinator to =
        coordinators().stream()
            .filter(one -> one.name().equals(name))
            .findFirst()
            .orElseThrow(NodeRelays::noCoordinator);
    Upstream line =
        hasValidCertificate()
            ? asNode(to)
            : upstream(
                "host", name, to.api().toString(), () -> CardTls.pinnedBy(ring, name, clock));
    return line.relay("/v1/sealed", Reply.BYTES, call);
  }

  private boolean hasValidCertificate() {
    return own.inForce(ring)
        .map(key -> key.certificate())
        .filter(ring.inForce(Role.AGENTS).stream().map(Ring.Party::tls).toList()::contains)
        .filter(one -> one.getNotAfter().toInstant().isAfter(clock.instant()))
        .isPresent();
  }

  private Upstream asNode(ClientConfig.Coordinator to) {
    return upstream(
        "node",
        to.name(),
        to.api().toString(),
        () -> new RingTls(own, ring, PeerPolicy.apiOf(to.name()), clock).context());
  }

  Reply desk(WebRoute.Call call) throws InterruptedException {
    if (!deskRate.admits(call.caller()) || !deskCalls.take(call.caller())) {
      throw Refusal.tooManyCalls();
    }
    try {
      return relayToDesk(call);
    } finally {
      deskCalls.release(call.caller());
    }
  }

  private Reply relayToDesk(WebRoute.Call call) throws InterruptedException {
    Matcher path = DESK.matcher(call.rest());
    String name = path.matches() ? path.group(1) : "";
    Ring.Party node =
        ring.party(name).filter(one -> !one.revoked()).orElseThrow(NodeRelays::noDesk);
    String address = ring.policy().delegations().address(name).orElseThrow(NodeRelays::noDesk);
    Octets key = Octets.of(node.tls().getPublicKey().getEncoded()).sha256();
    return upstream("desk", name, address, () -> CardTls.pinnedTo(key, name, node.identity()))
        .relay(path.group(2), Reply.JSON, call);
  }

  /**
   * Calls the coordinators as this node, until one serves.
   *
   * @throws Refusal of the first that serves, or else of the last
   */
  byte[] overview(String target) throws InterruptedException {
    Refusal last = noCoordinator();
    for (ClientConfig.Coordinator one : coordinators()) {
      try {
        return asNode(one).get(target);
      } catch (Refusal e) {
        if (e.reply().status() < 500) {
          throw e;
        }
        last = e;
      }
    }
    throw last;
  }

  private synchronized Upstream upstream(
      String use, String name, String address, Supplier<SSLContext> tls) {
    if (sequence != ring.sequence()) {
      sequence = ring.sequence();
      connections.clear();
    }
    return connections.computeIfAbsent(
        use + " " + name, _ -> new Upstream(name, address, tls.get()));
  }

  private static Refusal noCoordinator() {
    return Refusal.notFound(
        "this node knows no such coordinator: its operator runs 'countersign node configure"
            + " --console-api'");
  }

  private static Refusal noDesk() {
    return Refusal.notFound("the ring's record names no such delegation desk");
  }
}
