package io.countersign.admin.internal.session;

import io.countersign.admin.AdminException;
import io.countersign.admin.AdminException.Reason;
import io.countersign.deploy.config.Endpoint;
import io.countersign.deploy.config.internal.ConnectionFile;
import io.countersign.deploy.config.internal.ConnectionFile.Coordinator;
import io.countersign.protocol.evidence.Name;
import java.net.URI;
import java.util.List;

/**
 * Rewrites a connection file, which tells clients where the coordinators are, for CI jobs that
 * reach them through proxies. The coordinators' TLS keys stay pinned.
 */
public final class ProxyAddresses {
  private static final int HTTPS_PORT = 443;

  private ProxyAddresses() {}

  /**
   * Returns a file that names only the proxies, since jobs cannot reach the other addresses.
   *
   * @param proxies each {@code [NAME=]HOST[:PORT]}, as typed
   */
  public static ConnectionFile in(ConnectionFile file, List<String> proxies) {
    List<Coordinator> entries =
        proxies.stream().map(proxy -> entry(file.coordinators(), proxy)).distinct().toList();
    if (entries.stream().map(Coordinator::api).distinct().count() < entries.size()) {
      throw new AdminException(
          Reason.LOCAL, "two coordinators have the same proxy: give each its own host or port");
    }
    return new ConnectionFile(
        file.ring(), file.genesis(), file.sequence(), file.hash(), entries, file.interim());
  }

  private static Coordinator entry(List<Coordinator> all, String typed) {
    int equals = typed.indexOf('=');
    List<Coordinator> matching =
        all.stream()
            .filter(coordinator ->
                equals < 0 || coordinator.name().equals(typed.substring(0, equals).strip()))
            .toList();
    if (matching.size() != 1) {
      throw new AdminException(
          Reason.LOCAL,
          "the proxy '%s' names no coordinator: write NAME=HOST, where NAME is one of: %s"
              .formatted(
                  Name.printable(typed),
                  String.join(", ", all.stream().map(Coordinator::name).toList())));
    }
    Coordinator behind = matching.get(0);
    return new Coordinator(behind.name(), address(typed.substring(equals + 1)), behind.tlsKey());
  }

  private static Endpoint address(String typed) {
    String bare = typed.strip().replaceAll("(?i)^https://|/$", "");
    try {
      Endpoint address = Endpoint.parse(bare.matches(".*:[0-9]+") ? bare : bare + ":" + HTTPS_PORT);
      if (!address.host().equals(URI.create("https://" + address).getHost())) {
        throw malformed(typed);
      }
      return address;
    } catch (IllegalArgumentException e) {
      throw malformed(typed);
    }
  }

  private static AdminException malformed(String typed) {
    return new AdminException(
        Reason.LOCAL,
        "'%s' is not a proxy's address: write HOST or HOST:PORT, with an IPv6 address in brackets"
            .formatted(Name.printable(typed)));
  }
}
