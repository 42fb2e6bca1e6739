package io.countersign.admin.internal.host;

import com.typesafe.config.ConfigUtil;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.net.UnknownHostException;
import java.util.Optional;
import java.util.regex.Pattern;

/** Chooses the local address of a node that others know by a host name or IP address. */
public final class Binding {
  private static final Pattern NO_LOOKUP = Pattern.compile("localhost|[0-9.]+|\\[.*]");

  private Binding() {}

  /** Returns true if a host resolves to an address of this machine. */
  public static boolean isLocal(String host) throws SocketException {
    Optional<InetAddress> address = resolved(host);
    return address.isPresent() && isLocal(address.get());
  }

  private static boolean isLocal(InetAddress address) throws SocketException {
    return address.isLoopbackAddress() || NetworkInterface.getByInetAddress(address) != null;
  }

  /** Returns the host itself if others can reach a socket that binds it, or else a wildcard. */
  public static String of(String host) throws SocketException {
    return of(host, resolved(host));
  }

  static String of(String host, Optional<InetAddress> resolved) throws SocketException {
    if (resolved.isEmpty()) {
      return "0.0.0.0";
    }
    InetAddress address = resolved.get();
    // Debian's /etc/hosts gives a machine's own name the address 127.0.1.1.
    if (address.isLoopbackAddress() ? NO_LOOKUP.matcher(host).matches() : isLocal(address)) {
      return host;
    }
    return address instanceof Inet6Address ? "::" : "0.0.0.0";
  }

  /** Gives a node the {@code bind} that it needs on this machine, unless it has one. */
  public static void applyTo(ConfigFile config) throws SocketException {
    String host = config.endpoint("listen").host();
    String local = of(host);
    if (!local.equals(host) && !config.has("bind")) {
      config.set("bind", "{ host = " + ConfigUtil.quoteString(local) + " }");
    }
  }

  private static Optional<InetAddress> resolved(String host) {
    try {
      return Optional.of(InetAddress.getByName(host));
    } catch (UnknownHostException e) {
      return Optional.empty();
    }
  }
}
