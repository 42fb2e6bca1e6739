package io.countersign.deploy.simulate.internal.life;

import io.countersign.deploy.simulate.internal.reshare.ReshareChecker;
import io.countersign.deploy.simulate.internal.site.DeviceNode;
import io.countersign.deploy.simulate.internal.site.Node;
import io.countersign.deploy.simulate.internal.site.ShareFolder;
import io.countersign.deploy.simulate.internal.site.Site;
import io.countersign.deploy.simulate.internal.site.World;
import io.countersign.deploy.simulate.internal.storage.SimulatedDisk;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.Role;
import io.countersign.protocol.thresholdrsa.Octets;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/**
 * The machines of a {@link Life}. They follow the newest record as an operator would: new devices
 * are installed, revoked ones are switched off, and a replaced node gets its new keys.
 */
final class Machines implements AutoCloseable {
  private final Site site;
  private final World world;
  private final LifeChecker quorums;
  private final Map<String, ShareFolder> folders = new TreeMap<>();
  private final ReshareChecker records;

  Machines(Site site, Founding founding, LifeChecker quorums) {
    this.site = site;
    this.world = site.world;
    this.quorums = quorums;
    this.records = new ReshareChecker(world, site.checker.acts(), folders);
    founding.files().forEach((name, files) -> folders.put(name, new ShareFolder(name, files)));
    site.devices.forEach(device -> device.keepSharesIn(folder(device.name())));
    site.nodes.forEach(this::watch);
  }

  /** Returns the checker that knows the records. */
  ReshareChecker records() {
    return records;
  }

  /** Returns the ring under the newest record that any node has kept. */
  Ring ring() {
    return records.ring();
  }

  ShareFolder folder(String device) {
    return Objects.requireNonNull(folders.get(device));
  }

  DeviceNode device(String name) {
    return site.devices.stream().filter(one -> one.name().equals(name)).findFirst().orElseThrow();
  }

  /** Returns the installed devices that are neither revoked nor dead. */
  List<DeviceNode> alive() {
    return site.devices.stream().filter(device -> !device.isRetired()).toList();
  }

  /** Returns the unrevoked devices whose machines are gone. */
  List<String> dead() {
    return site.devices.stream()
        .filter(Node::isRetired)
        .map(Node::name)
        .filter(name -> !ring().revokes(name))
        .toList();
  }

  private void watch(Node node) {
    node.takeRecords();
    node.disk()
        .watch((step, content) -> {
          if (step == SimulatedDisk.Step.AFTER_RECORD) {
            kept(node, content);
          }
        });
  }

  private void kept(Node node, String record) {
    long before = ring().sequence();
    records.kept(node.name(), record);
    quorums.kept(node.name(), records.numberOf(record));
    if (ring().sequence() > before) {
      quorums.learn(ring());
      world.timeline().ready(this::follow);
    }
  }

  private void follow() {
    for (Node node : site.nodes) {
      Ring.Party listed = ring().party(node.name()).orElseThrow();
      if (listed.revoked()) {
        node.retire();
      } else if (!listed
          .agreement()
          .equals(Octets.of(world.known().agreement(node.name()).spki()))) {
        world.trace().say(node.name(), "gets new keys");
        node.kill(false);
        world.known().replaceKeys(node.name());
        install(node);
      }
    }
  }

  /** Installs and starts the devices that records have added. */
  void startNewDevices() {
    for (Ring.Party party : ring().inForce(Role.DEVICE)) {
      if (!folders.containsKey(party.name())) {
        DeviceNode device = new DeviceNode(world, site.network, party.name(), site.checker);
        folders.put(party.name(), new ShareFolder(party.name(), Map.of()));
        device.keepSharesIn(folder(party.name()));
        site.devices.add(device);
        site.nodes.add(device);
        site.network.add(device);
        watch(device);
        install(device);
      }
    }
  }

  Map<Long, String> numberedRecords() {
    Map<Long, String> all = new TreeMap<>();
    records.records().forEach(text -> all.put(all.size() + 1L, text));
    return all;
  }

  /** Starts a node with an empty log and all records. */
  private void install(Node node) {
    Map<Long, String> all = numberedRecords();
    node.disk().restore(new SimulatedDisk.Backup(Map.of(), Map.of(), 0, all, null));
    quorums.kept(node.name(), all.size());
    node.disk().fill(false);
    node.install();
    node.start();
  }

  @Override
  public void close() {
    folders.values().forEach(ShareFolder::close);
  }
}
