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
 * A virtual host for each node: a network namespace linked by a veth pair to a bridge in this
 * process's own, isolated network namespace. Each namespace is kept alive by a helper process that
 * exits with this one.
 */
final class Hosts implements Closeable {
  static final List<String> NEEDS =
      List.of("unshare util-linux", "nsenter util-linux", "ip iproute2", "nft nftables");

  private static final String NET = "10.77.0.";
  private static final String BRIDGE = "ring";
  private static final int FIRST = 11;

  private final Map<String, String> addresses = new LinkedHashMap<>();
  private final Map<String, Process> holders = new LinkedHashMap<>();

  /** Returns the address of a node's host, assigning one on first use. */
  synchronized String address(String node) {
    return addresses.computeIfAbsent(node, name -> NET + (FIRST + addresses.size()));
  }

  /** Registers a node whose address is already assigned. */
  synchronized void add(String node, String address) {
    addresses.put(node, address);
  }

  List<String> names() {
    return List.copyOf(addresses.keySet());
  }

  /** Creates the bridge and a host for every node that has an address. */
  void open() throws IOException, InterruptedException {
    SystemCommand.run("ip", "link", "add", BRIDGE, "type", "bridge");
    SystemCommand.run("ip", "address", "add", NET + "1/24", "dev", BRIDGE);
    SystemCommand.run("ip", "link", "set", BRIDGE, "up");
    Path own = Path.of("/proc/self/ns/net");
    for (Map.Entry<String, String> host : addresses.entrySet()) {
      Process holder = SystemCommand.start("unshare", "--net", "cat");
      holders.put(host.getKey(), holder);
      Path theirs = space(holder);
      while (Files.readSymbolicLink(theirs).equals(Files.readSymbolicLink(own))) {
        TimeUnit.MILLISECONDS.sleep(5);
      }
      String veth = veth(host.getKey());
      String pid = Long.toString(holder.pid());
      SystemCommand.run(
          "ip", "link", "add", veth, "type", "veth", "peer", "name", "eth0", "netns", pid);
      SystemCommand.run("ip", "link", "set", veth, "master", BRIDGE, "up");
      run(host.getKey(), "", "ip", "link", "set", "lo", "up");
      run(host.getKey(), "", "ip", "address", "add", host.getValue() + "/24", "dev", "eth0");
      run(host.getKey(), "", "ip", "link", "set", "eth0", "up");
    }
  }

  private static Path space(Process holder) {
    return Path.of("/proc", Long.toString(holder.pid()), "ns", "net");
  }

  /**
   * Returns the name of the bridge end of a node's veth pair. Interface names are limited to 15
   * characters.
   */
  String veth(String node) {
    return "c" + List.copyOf(addresses.keySet()).indexOf(node);
  }

  /** Returns the name of the bridge that connects all hosts. */
  String bridge() {
    return BRIDGE;
  }

  /** Returns the prefix that makes a command run on a node's host. */
  List<String> enter(String node) {
    Process holder = Optional.ofNullable(holders.get(node)).orElseThrow();
    return List.of("nsenter", "--net=" + space(holder), "--");
  }

  /** Runs a command on a node's host. */
  void run(String node, String input, String... command) throws IOException, InterruptedException {
    List<String> whole = new ArrayList<>(enter(node));
    whole.addAll(List.of(command));
    SystemCommand.feed(input, whole.toArray(String[]::new));
  }

  @Override
  public void close() {
    holders.values().forEach(Process::destroyForcibly);
  }
}
