package io.countersign.admin.internal.hosts;

import com.typesafe.config.ConfigUtil;
import io.countersign.admin.AdminException;
import io.countersign.admin.AdminException.Reason;
import io.countersign.admin.Listener;
import io.countersign.coordinator.internal.replication.FormerDatabase;
import io.countersign.coordinator.internal.replication.MemberFolder;
import io.countersign.coordinator.internal.replication.RegroupOrder;
import io.countersign.deploy.config.Endpoint;
import io.countersign.deploy.config.NodeConfig;
import io.countersign.deploy.config.NodeConfigReader;
import io.countersign.deploy.config.internal.Site;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.Role;
import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Moves a coordinator's configuration from a shared PostgreSQL database to a journal that the
 * coordinators replicate with Raft. {@link Regrouping} uses it for {@code node regroup}.
 *
 * @param name the coordinator's name
 */
record DatabaseExit(RingHome here, String name, NodeConfig.CoordinatorPart coordinator) {
  private MemberFolder folder() {
    return new MemberFolder(coordinator.journal());
  }

  /** Returns the database in node.conf, or else the one that an earlier regroup removed. */
  Optional<FormerDatabase.Login> database() throws IOException {
    if (coordinator.database().isEmpty()) {
      return folder().order().flatMap(RegroupOrder::database);
    }
    if (folder().wasReplicated()) {
      throw new AdminException(
          Reason.LOCAL,
          name
              + " has a database, and also a group's journal: remove coordinator.database from its node.conf");
    }
    NodeConfig.DatabasePart part = coordinator.database().get();
    return Optional.of(
        new FormerDatabase.Login(
            part.url(), part.user(), part.passwordFile().toAbsolutePath().toString()));
  }

  /**
   * Removes the database from node.conf, if it is there, and adds the addresses that replication
   * needs. The password's file stays.
   */
  void leave(Ring ring) throws IOException {
    if (coordinator.database().isEmpty()) {
      return;
    }
    folder().archiveUnusedJournal();
    ConfigFile config = new ConfigFile(here.node(name).config());
    config.remove("coordinator.database");
    nonDefaultPeers(ring)
        .forEach((peer, api) ->
            config.set(
                ConfigUtil.joinPath("coordinator", "peers", peer),
                ConfigUtil.quoteString(api.toString())));
    config.save();
  }

  /**
   * Returns the API addresses of the other coordinators that node.conf must list: those that this
   * machine knows, and that are not on the default port.
   */
  private Map<String, Endpoint> nonDefaultPeers(Ring ring) {
    Map<String, Endpoint> known = new TreeMap<>();
    if (here.folder().hasRequester()) {
      NodeConfigReader.readClient(here.folder().clientConfig())
          .coordinators()
          .forEach(entry -> known.put(entry.name(), entry.api()));
    }
    for (NodeConfig node : RingHome.nodes(here.folder(), Listener.SILENT)) {
      if (node.part() instanceof NodeConfig.CoordinatorPart other) {
        known.put(node.node(), other.api());
      }
    }
    Map<String, Endpoint> nonDefault = new TreeMap<>();
    for (Ring.Party peer : ring.inForce(Role.COORDINATOR)) {
      Endpoint byDefault = Site.usualApi(Endpoint.parse(peer.address()));
      Endpoint api = known.getOrDefault(peer.name(), byDefault);
      if (!peer.name().equals(name)
          && !api.equals(byDefault)
          && !coordinator.peers().containsKey(peer.name())) {
        nonDefault.put(peer.name(), api);
      }
    }
    return nonDefault;
  }
}
