package io.countersign.admin.internal.setup.ceremony;

import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/** Lists this machine's IP addresses, so that the other laptops of a meeting can reach it. */
public final class OwnAddresses {
  private OwnAddresses() {}

  /**
   * Returns the addresses of the interfaces that are up, IPv4 first. It leaves out link-local IPv6
   * addresses, which another machine can use only with the name of its own interface.
   */
  public static List<InetAddress> all() {
    List<InetAddress> found = new ArrayList<>();
    try {
      for (NetworkInterface network : NetworkInterface.networkInterfaces().toList()) {
        if (network.isUp() && !network.isLoopback()) {
          for (InetAddress scoped : network.inetAddresses().toList()) {
            found.add(InetAddress.getByAddress(scoped.getAddress()));
          }
        }
      }
    } catch (SocketException | UnknownHostException noInterfaces) {
      return List.of();
    }
    found.removeIf(address -> address instanceof Inet6Address && address.isLinkLocalAddress());
    found.sort(Comparator.comparing(address -> address instanceof Inet6Address));
    return List.copyOf(found);
  }
}
