package io.countersign.deploy.chaos;

import static java.util.stream.Collectors.joining;

import io.countersign.deploy.chaos.FaultInjector.ActiveFault;
import io.countersign.deploy.config.ClientConfig;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Network faults between {@link Hosts}: packet filters on a node's host, and a delaying link that
 * replaces its normal one.
 */
final class NetworkFaults {
  static final List<String> SLOW_NEEDS =
      List.of("vde_switch vde-switch", "wirefilter vde-wirefilter");

  private final Hosts hosts;
  private final Path folder;
  private final AtomicInteger made = new AtomicInteger();

  /** Creates the faults; {@code folder} holds the sockets of delaying links. */
  NetworkFaults(Hosts hosts, Path folder) {
    this.hosts = hosts;
    this.folder = folder;
  }

  /** Drops packets from one random peer to the node, but not in the other direction. */
  ActiveFault deaf(String node, Random random) throws IOException, InterruptedException {
    String other = another(node, random);
    return filter(node, "does not hear " + other, "ip saddr " + hosts.address(other) + " drop", "");
  }

  /** Drops all packets between the node and one random peer. */
  ActiveFault cut(String node, Random random) throws IOException, InterruptedException {
    String other = hosts.address(another(node, random));
    return filter(
        node,
        "no link with " + nameOf(other),
        "ip saddr " + other + " drop",
        "ip daddr " + other + " drop");
  }

  /**
   * Drops a coordinator's calls to the other coordinators, or theirs to it. Calls in the other
   * direction are still answered, and so are those of clients.
   */
  ActiveFault oneWay(String node, List<ClientConfig.Coordinator> all, Random random)
      throws IOException, InterruptedException {
    boolean outgoing = random.nextBoolean();
    int ownPort =
        all.stream().filter(one -> one.name().equals(node)).findFirst().orElseThrow().api().port();
    String rules =
        all.stream()
            .filter(other -> !other.name().equals(node))
            .map(other ->
                outgoing
                    ? "ip daddr %s tcp dport %d drop"
                        .formatted(hosts.address(other.name()), other.api().port())
                    : "ip saddr %s tcp dport %d drop"
                        .formatted(hosts.address(other.name()), ownPort))
            .collect(joining("\n"));
    return outgoing
        ? filter(node, "cannot call the other coordinators", "", rules)
        : filter(node, "the other coordinators cannot call it", rules, "");
  }

  /** Partitions the ring: the nodes of this node's failure domain reach only each other. */
  ActiveFault split(String node, Random random) throws IOException, InterruptedException {
    List<String> side = hosts.names().stream().filter(name -> isOneSide(name, node)).toList();
    String inside = side.stream().map(hosts::address).collect(joining(", ", "{ ", " }"));
    List<Undo> undone = new ArrayList<>();
    for (String one : side) {
      undone.add(
          filter(
                  one,
                  "",
                  "iifname eth0 ip saddr != " + inside + " drop",
                  "oifname eth0 ip daddr != " + inside + " drop")
              .undo());
    }
    return new ActiveFault(
        side,
        "cut off from all others",
        () -> {
          for (Undo undo : undone) {
            undo.run();
          }
        });
  }

  /** Returns true if both nodes are in the same failure domain. */
  private static boolean isOneSide(String one, String other) {
    return FailureDomain.of(one).equals(FailureDomain.of(other));
  }

  /** Drops a random share of the node's packets in both directions. */
  ActiveFault loss(String node, Random random) throws IOException, InterruptedException {
    int percent = 2 + random.nextInt(19);
    String drop = " numgen random mod 100 < " + percent + " drop";
    return filter(
        node,
        percent + " % of packets lost each way",
        "iifname eth0" + drop,
        "oifname eth0" + drop);
  }

  /** Delays the node's packets in both directions by routing them through {@code wirefilter}. */
  ActiveFault slow(String node, Random random) throws IOException, InterruptedException {
    int number = made.incrementAndGet();
    int millis = 20 + random.nextInt(180);
    String socket = folder.resolve("wire-" + number).toString();
    String near = "a" + number;
    String far = "b" + number;
    String side = "s" + number;
    Process hub = SystemCommand.start("vde_switch", "--hub", "--tap", near, "--sock", socket);
    awaitLink(near);
    SystemCommand.run("ip", "tuntap", "add", far, "mode", "tap");
    SystemCommand.run("ip", "link", "set", far, "master", hosts.bridge(), "up");
    SystemCommand.run("ip", "link", "add", side, "type", "bridge");
    SystemCommand.run("ip", "link", "set", side, "up");
    SystemCommand.run("ip", "link", "set", near, "master", side, "up");
    Process wire =
        SystemCommand.start(
            "wirefilter", "-v", socket + ":tap://" + far, "-d", millis + "+" + millis / 4);
    SystemCommand.run("ip", "link", "set", hosts.veth(node), "master", side);
    return new ActiveFault(
        List.of(node),
        millis + " ms of delay plus up to 25 % jitter, each way",
        () -> {
          SystemCommand.run("ip", "link", "set", hosts.veth(node), "master", hosts.bridge());
          wire.destroy();
          hub.destroy();
          wire.waitFor();
          hub.waitFor();
          SystemCommand.run("ip", "link", "delete", side);
          SystemCommand.run("ip", "link", "delete", far);
        });
  }

  private static void awaitLink(String name) throws IOException, InterruptedException {
    long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(5);
    while (!SystemCommand.run("ip", "-brief", "link").contains(name + " ")) {
      if (System.nanoTime() > end) {
        throw new IOException("vde_switch did not create the interface " + name);
      }
      TimeUnit.MILLISECONDS.sleep(20);
    }
  }

  private ActiveFault filter(String node, String detail, String in, String out)
      throws IOException, InterruptedException {
    String table = "f" + made.incrementAndGet();
    hosts.run(
        node,
        """
        table inet %s {
          chain in {
            type filter hook input priority 0; policy accept;
            %s
          }
          chain out {
            type filter hook output priority 0; policy accept;
            %s
          }
        }
        """
            .formatted(table, in, out),
        "nft",
        "-f",
        "-");
    return new ActiveFault(
        List.of(node), detail, () -> hosts.run(node, "", "nft", "delete", "table", "inet", table));
  }

  private String another(String node, Random random) {
    List<String> others = new ArrayList<>(hosts.names());
    others.remove(node);
    return others.get(random.nextInt(others.size()));
  }

  private String nameOf(String address) {
    return hosts.names().stream()
        .filter(name -> hosts.address(name).equals(address))
        .findFirst()
        .orElseThrow();
  }
}
