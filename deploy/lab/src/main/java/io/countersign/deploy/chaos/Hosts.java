package io.countersign.deploy.chaos;

import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * A host for each node: a network namespace with one cable to a bridge in this process' own network
 * namespace, which has no way out. A namespace lives as long as a process that holds it, and that
 * ends with this one.
 */
final class Hosts implements Closeable {
  static final List<String> NEEDS =
      List.of("unshare util-linux", "nsenter util-linux", "ip iproute2", "nft nftables");

  private static final String NET = "10.77.0.";
  private static final String BRIDGE = "ring";
  private static final int FIRST = 11;

  private final Map<String, String> addresses = new LinkedHashMap<>();
  private final Map<String, Process> holders = new LinkedHashMap<>();

  /** Address of a node's host; a node that is asked for gets one. */
  synchronized String address(String node) {
    return addresses.computeIfAbsent(node, name -> NET + (FIRST + addresses.size()));
  }

  /** A node whose address was chosen before. */
  synchronized void add(String node, String address) {
    addresses.put(node, address);
  }

  List<String> names() {
    return List.copyOf(addresses.keySet());
  }

  /** Makes them, for all nodes that have an address by now. */
  void open() throws IOException, InterruptedException {
    Tool.run("ip", "link", "add", BRIDGE, "type", "bridge");
    Tool.run("ip", "address", "add", NET + "1/24", "dev", BRIDGE);
    Tool.run("ip", "link", "set", BRIDGE, "up");
    Path own = Path.of("/proc/self/ns/net");
    for (Map.Entry<String, String> host : addresses.entrySet()) {
      Process holder = Tool.start("unshare", "--net", "cat");
      holders.put(host.getKey(), holder);
      Path theirs = space(holder);
      while (Files.readSymbolicLink(theirs).equals(Files.readSymbolicLink(own))) {
        TimeUnit.MILLISECONDS.sleep(5);
      }
      String cable = cable(host.getKey());
      String pid = Long.toString(holder.pid());
      Tool.run("ip", "link", "add", cable, "type", "veth", "peer", "name", "eth0", "netns", pid);
      Tool.run("ip", "link", "set", cable, "master", BRIDGE, "up");
      run(host.getKey(), "", "ip", "link", "set", "lo", "up");
      run(host.getKey(), "", "ip", "address", "add", host.getValue() + "/24", "dev", "eth0");
      run(host.getKey(), "", "ip", "link", "set", "eth0", "up");
    }
  }

  private static Path space(Process holder) {
    return Path.of("/proc", Long.toString(holder.pid()), "ns", "net");
  }

  /** This end of a node's cable; names of links have 15 characters at most. */
  String cable(String node) {
    return "c" + List.copyOf(addresses.keySet()).indexOf(node);
  }

  /** The bridge between all cables. */
  String bridge() {
    return BRIDGE;
  }

  /** What comes before a command that shall run at a node's host. */
  List<String> enter(String node) {
    Process holder = Optional.ofNullable(holders.get(node)).orElseThrow();
    return List.of("nsenter", "--net=" + space(holder), "--");
  }

  /** Runs a command at a node's host. */
  void run(String node, String input, String... command) throws IOException, InterruptedException {
    List<String> whole = new ArrayList<>(enter(node));
    whole.addAll(List.of(command));
    Tool.feed(input, whole.toArray(String[]::new));
  }

  @Override
  public void close() {
    holders.values().forEach(Process::destroyForcibly);
  }
}
