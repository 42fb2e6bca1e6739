package io.countersign.deploy.node;

import io.countersign.agent.internal.CardLocation;
import io.countersign.agent.internal.delegation.DelegationCalls;
import io.countersign.agent.internal.delegation.DelegationHistory;
import io.countersign.agent.internal.delegation.DelegationService;
import io.countersign.agent.internal.delegation.SealedRoute;
import io.countersign.agent.internal.held.ClearKey;
import io.countersign.agent.internal.held.HeldFolder;
import io.countersign.agent.internal.held.HeldHistory;
import io.countersign.agent.internal.held.HeldKeyService;
import io.countersign.agent.internal.held.HeldTransport;
import io.countersign.deploy.config.Endpoint;
import io.countersign.deploy.config.NodeConfig;
import io.countersign.deploy.config.NodeKeys;
import io.countersign.deploy.tls.PeerPolicy;
import io.countersign.deploy.tls.RingTls;
import io.countersign.deploy.web.internal.NodeListener;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.internal.node.KeptCard;
import io.countersign.protocol.internal.sealed.SealedRecipient;
import io.countersign.protocol.internal.text.Causes;
import io.countersign.protocol.log.LogEntry;
import io.countersign.protocol.log.NodeLog;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Clock;
import java.util.HashMap;
import java.util.Map;
import org.slf4j.LoggerFactory;

/** The held-key service of an approvers' node, with its listener. */
final class HeldKeysPart implements AutoCloseable {
  private final HeldKeyService service;
  private final DelegationService desk;
  private final NodeListener listener;
  private final Sweeper sweeper;

  /**
   * @throws IOException if libcrypto is missing or the address cannot be bound
   */
  HeldKeysPart(
      String node,
      NodeConfig.HeldKeys config,
      NodeKeys keys,
      NodeLog log,
      HeldHistory history,
      DelegationHistory counts,
      Clock clock)
      throws IOException {
    HeldFolder folder = new HeldFolder(config.folder());
    Endpoint at = config.listen();
    RingTls tls = new RingTls(keys.tls(), keys.ring(), PeerPolicy.api(), clock);
    try {
      service =
          new HeldKeyService(
              new HeldKeyService.Parts(
                  node,
                  keys.ring(),
                  keys.agreement(),
                  folder,
                  log,
                  history,
                  clock,
                  CardLocation.KEY_BITS));
      Path copies = config.folder().resolve("delegations");
      desk =
          new DelegationService(
              node, keys.ring(), copies, counts, new DeskHost(service, clock), clock);
      service.attach(desk);
      Map<String, NodeListener.Route> routes = new HashMap<>();
      desk.routes()
          .forEach((path, handler) ->
              routes.put(path, new NodeListener.Route(DelegationCalls.MAX_BYTES, handler)));
      SealedRoute sealed =
          new SealedRoute(
              new SealedRecipient(keys.ring().genesis().hex(), node, keys.agreement(), clock),
              desk.routes());
      routes.put(
          SealedRoute.PATH, new NodeListener.Route(DelegationCalls.MAX_BYTES, sealed::answer));
      routes.put(
          HeldTransport.PATH, new NodeListener.Route(HeldKeyService.MAX_CALL_BYTES, service::call));
      listener =
          new NodeListener(
              new InetSocketAddress(at.host(), at.port()),
              tls::context,
              tls.parameters(),
              routes,
              clock);
    } catch (IOException | IllegalStateException e) {
      throw new IOException(
          "cannot serve held keys at %s: %s. Correct that, or remove held-keys from node.conf"
              .formatted(at, Causes.of(e)),
          e);
    }
    sweeper = new Sweeper("held-keys", this::sweep);
  }

  private record DeskHost(HeldKeyService service, Clock clock) implements DelegationService.Host {
    @Override
    public void audit(LogEntry entry) {
      service.audit(entry);
    }

    @Override
    public boolean isUsable(String serial) {
      return service.isUsable(serial);
    }

    @Override
    public ClearKey generate(String name, String invitation) {
      service.folder().redeem(name, invitation, clock.instant());
      return ClearKey.generate(name);
    }
  }

  /** Returns the keys in the folder, by serial. */
  Map<String, KeptCard> cards() {
    Map<String, KeptCard> cards = new HashMap<>();
    for (HeldFolder.Entry key : service.folder().list()) {
      cards.put(key.serial(), service.serves(key.serial()) ? KeptCard.USABLE : KeptCard.LOCKED);
    }
    return cards;
  }

  private void sweep() {
    try {
      service.sweep();
      desk.sweep();
    } catch (EvidenceException | UncheckedIOException e) {
      LoggerFactory.getLogger(HeldKeysPart.class)
          .warn("cannot destroy ended keys: {}", Causes.of(e));
    }
  }

  @Override
  public void close() {
    listener.close();
    sweeper.close();
  }
}
