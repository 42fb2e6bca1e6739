package io.countersign.admin.internal.hosts.site;

import io.countersign.admin.Listener;
import io.countersign.admin.internal.changes.device.Order;
import io.countersign.admin.internal.changes.party.FirstToken;
import io.countersign.admin.internal.changes.policy.Names;
import io.countersign.deploy.config.Endpoint;
import io.countersign.deploy.local.RingFolder;
import io.countersign.protocol.engine.internal.token.Protection;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.Role;
import io.countersign.protocol.evidence.internal.custody.RenewingBackups;
import io.countersign.protocol.internal.backup.CopyState;
import io.countersign.protocol.internal.net.HostRoutes;
import io.countersign.protocol.internal.net.Network;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.util.List;
import java.util.function.Predicate;

/**
 * Checks {@code ring rebuild --lost}, which replaces a host's lost nodes with new ones. It refuses
 * to give up an HSM unasked, or a key share that is still needed and could be restored. It warns of
 * the backups that the new nodes lack. A site's host cannot call the coordinator's API, so this
 * goes by the ring's configuration, the host's files and the other devices' ports.
 *
 * @param answers tells whether a node's port accepts a connection
 */
record RebuildCheck(
    Ring ring, RingFolder folder, Predicate<Ring.Party> answers, Listener listener) {
  static boolean accepts(Ring.Party node) {
    Network network = new Network();
    Endpoint address = Endpoint.parse(node.address());
    InetSocketAddress to =
        new HostRoutes(network, System::nanoTime).to(address.host(), address.port());
    return !to.isUnresolved() && network.accepts(to.getAddress(), to.getPort());
  }

  /**
   * Refuses {@code --token} if none of the new nodes can use an HSM. If another node of this host
   * has one, it only says so: {@code status} then advises the option, because it cannot tell which
   * nodes are lost.
   */
  void requireUse(FirstToken token, List<Role> roles) {
    if (folder.nodeNames().stream().noneMatch(this::hasToken)) {
      token.requireUse(roles);
    } else if (token.choice().isPresent() && roles.stream().noneMatch(FirstToken::protects)) {
      listener.progress(
          "--token is not used, because this host has lost no device and no approvers' node");
    }
  }

  private boolean hasToken(String node) {
    return Files.exists(folder.node(node).path().resolve(Protection.FILE));
  }

  /**
   * @param hasChosen true if the operator has named a token, or accepted plain files
   */
  void run(List<Ring.Party> lost, boolean hasChosen) {
    for (Ring.Party node : lost) {
      if (!hasChosen && hasToken(node.name())) {
        throw FirstToken.missing(node.name() + " had a token");
      }
    }
    lost.stream()
        .filter(node -> node.role() == Role.DEVICE)
        .forEach(device -> requireDispensable(device.name()));
    List<String> backedUp =
        lost.stream()
            .map(Ring.Party::name)
            .filter(name -> RenewingBackups.of(ring, name).isPresent())
            .toList();
    if (!backedUp.isEmpty()) {
      listener.progress(
          "WARNING: the renewing backups of %s do not have the new keys. Afterwards, follow 'countersign status', and run 'sudo countersign backup seal --follow --via COMMAND' here"
              .formatted(Names.listed(backedUp)));
    }
  }

  /** Refuses or warns if too few other devices answer to make new shares of this device's keys. */
  private void requireDispensable(String device) {
    List<String> reachable =
        ring.inForce(Role.DEVICE).stream()
            .map(Ring.Party::name)
            .filter(name -> !name.equals(device))
            .filter(name ->
                answers.test(ring.messageServerOf(name).orElse(ring.party(name).orElseThrow())))
            .toList();
    List<String> keysAtRisk =
        ring.keysOf(device).stream()
            .filter(key -> !key.deleted())
            .filter(key ->
                Order.devices(ring, key).stream().filter(reachable::contains).count()
                    < key.record().threshold())
            .map(Ring.KeySet::name)
            .toList();
    boolean hasBackup =
        CopyState.all(ring).stream()
            .anyMatch(copy -> copy.party().equals(device) && copy.restorable());
    boolean hasFilesHere = Files.exists(folder.node(device).config());
    String restore =
        "'sudo countersign backup restore %s --card CARD --card CARD%s%s'"
            .formatted(
                hasFilesHere && RenewingBackups.of(ring, device).isPresent() ? device : "FILE",
                hasFilesHere ? " --replace" : "",
                hasToken(device) ? " --token URI --token-pin-file PINFILE" : "");
    if (!keysAtRisk.isEmpty()) {
      String tooFew =
          "too few other devices answer to deal new shares of %s without %s"
              .formatted(Names.listed(keysAtRisk), device);
      // The firewalls may not admit an empty host yet, so it gets only a warning.
      if (hasBackup && hasFilesHere) {
        throw Names.refused(
            "%s, so nothing was changed: keep its files, and restore its backup with %s, or start the other devices first"
                .formatted(tooFew, restore));
      }
      listener.progress("WARNING: " + tooFew + ": start or restore them before you go on");
    }
    listener.progress(
        "Once it is approved, this cannot be undone: %s is revoked, with its shares and any backups.%s"
            .formatted(device, hasBackup ? " To keep them, run " + restore + " instead." : ""));
  }
}
