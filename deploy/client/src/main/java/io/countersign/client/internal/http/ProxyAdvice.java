package io.countersign.client.internal.http;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.ProxySelector;
import java.net.URI;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.SSLException;

/** Tells the user what to check when an HTTPS call through a proxy has failed. */
public final class ProxyAdvice {
  private static final int HTTPS_PORT = 443;

  private ProxyAdvice() {}

  /**
   * Returns the advice, or empty if the call used no proxy or failed in TLS, which shows that the
   * proxy had opened the tunnel. Java has no exception type for a refused {@code CONNECT}, so any
   * other failure may be one.
   */
  public static Optional<String> after(Throwable failure, URI target) {
    for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
      if (cause instanceof SSLException) {
        return Optional.empty();
      }
    }
    int port = target.getPort() < 0 ? HTTPS_PORT : target.getPort();
    return proxyFor(target)
        .map(proxy ->
            "check that the proxy %s runs, accepts your login and allows CONNECT to %s:%d"
                .formatted(proxy, target.getHost(), port));
  }

  /** Returns the proxy that the environment names for the target, or else Java's. */
  private static Optional<String> proxyFor(URI target) {
    try {
      Optional<HttpProxy> configured = Proxies.SYSTEM.of(target.toURL());
      if (configured.isPresent()) {
        return configured.map(HttpProxy::toString);
      }
    } catch (IOException alreadyReported) {
      return Optional.empty();
    }
    ProxySelector selector = ProxySelector.getDefault();
    List<Proxy> chosen = selector == null ? List.of() : selector.select(target);
    return !chosen.isEmpty() && chosen.get(0).address() instanceof InetSocketAddress address
        ? Optional.of(address.getHostString() + ":" + address.getPort())
        : Optional.empty();
  }
}
