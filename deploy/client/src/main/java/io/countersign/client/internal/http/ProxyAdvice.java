package io.countersign.client.internal.http;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.ProxySelector;
import java.net.URI;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.SSLException;

/** The next step after an HTTPS call that a proxy may have refused. */
public final class ProxyAdvice {
  private static final int HTTPS_PORT = 443;

  private ProxyAdvice() {}

  /**
   * Returns empty if the call used no proxy, or failed in TLS, which shows that the tunnel stood.
   * Java gives a refused {@code CONNECT} no exception of its own, so any other failure may be one.
   */
  public static Optional<String> after(Throwable failure, URI target) {
    for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
      if (cause instanceof SSLException) {
        return Optional.empty();
      }
    }
    int port = target.getPort() < 0 ? HTTPS_PORT : target.getPort();
    return proxyFor(target)
        .map(
            proxy ->
                "check that the proxy %s runs, accepts your login and allows CONNECT to %s:%d"
                    .formatted(proxy, target.getHost(), port));
  }

  private static Optional<String> proxyFor(URI target) {
    try {
      Optional<HttpProxy> named = Proxies.SYSTEM.of(target.toURL());
      if (named.isPresent()) {
        return named.map(HttpProxy::toString);
      }
    } catch (IOException namedByTheCause) {
      return Optional.empty();
    }
    ProxySelector java = ProxySelector.getDefault();
    List<Proxy> chosen = java == null ? List.of() : java.select(target);
    return !chosen.isEmpty() && chosen.get(0).address() instanceof InetSocketAddress at
        ? Optional.of(at.getHostString() + ":" + at.getPort())
        : Optional.empty();
  }
}
