package io.countersign.client.internal.http;

import io.countersign.protocol.internal.text.Printable;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.MalformedURLException;
import java.net.Proxy;
import java.net.ProxySelector;
import java.net.SocketAddress;
import java.net.URI;
import java.net.URL;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/**
 * The proxies of {@code https_proxy}, {@code http_proxy} and {@code no_proxy}. Where they name
 * none, or Java's own properties name one, Java decides. Immutable.
 */
public final class Proxies {
  /** This process's. */
  public static final Proxies SYSTEM = new Proxies(System.getenv());

  private static final String NOT_IN_TUNNELS = "jdk.http.auth.tunneling.disabledSchemes";

  private final Variable https;
  private final Variable http;
  private final Variable exceptions;

  private record Variable(String name, String value) {
    static Variable of(Map<String, String> environment, String lower) {
      String name =
          environment.getOrDefault(lower, "").isBlank() ? lower.toUpperCase(Locale.ROOT) : lower;
      String value = environment.getOrDefault(name, "").strip();
      return new Variable(value.isEmpty() ? lower : name, value);
    }

    @Override
    public String toString() {
      return name;
    }
  }

  Proxies(Map<String, String> environment) {
    https = Variable.of(environment, "https_proxy");
    http = Variable.of(environment, "http_proxy");
    exceptions = Variable.of(environment, "no_proxy");
    if (https.value().contains("@")) {
      // Java withholds a Basic login from CONNECT by default, and reads this at its first call.
      System.getProperties().putIfAbsent(NOT_IN_TUNNELS, "");
    }
  }

  boolean isEmpty() {
    return https.value().isEmpty() && http.value().isEmpty();
  }

  /** Returns true if neither the variables nor Java name a proxy for this address. */
  boolean isDirect(URI uri) {
    ProxySelector java = ProxySelector.getDefault();
    try {
      return variableFor(uri.toURL()).isEmpty()
          && (java == null || java.select(uri).stream().allMatch(Proxy.NO_PROXY::equals));
    } catch (MalformedURLException e) {
      return false;
    }
  }

  private Optional<Variable> variableFor(URL url) {
    Variable variable = url.getProtocol().equals("https") ? https : http;
    int port = url.getPort() < 0 ? url.getDefaultPort() : url.getPort();
    return variable.value().isEmpty()
            || System.getProperty(url.getProtocol() + ".proxyHost") != null
            || NoProxy.covers(exceptions.value(), url.getHost(), port)
        ? Optional.empty()
        : Optional.of(variable);
  }

  Optional<HttpProxy> of(URL url) throws ProxyException {
    Optional<Variable> variable = variableFor(url);
    return variable.isEmpty()
        ? Optional.empty()
        : Optional.of(HttpProxy.parse(variable.get().name(), variable.get().value()));
  }

  /** Returns the words to append to the cause of a failed call; none if it used no proxy. */
  public String hint(URL url) {
    Optional<Variable> variable = variableFor(url);
    if (variable.isEmpty()) {
      return "";
    }
    String proxy;
    try {
      proxy = "the proxy " + HttpProxy.parse(variable.get().name(), variable.get().value());
    } catch (ProxyException namedByTheCause) {
      proxy = "the proxy";
    }
    return "; it is called through %s of %s: to call it directly, add %s to %s"
        .formatted(proxy, variable.get(), Printable.of(url.getHost()), exceptions);
  }

  /** As {@link #hint(URL)}, for text that may be no URL. */
  public String hint(String url) {
    try {
      return hint(URI.create(url).toURL());
    } catch (MalformedURLException | IllegalArgumentException neverCalled) {
      return "";
    }
  }

  /** Prepares a connection whose timeout applies to connecting and to each read. */
  public HttpURLConnection open(URL url, Duration timeout) throws IOException {
    if (!url.getProtocol().matches("https?")) {
      throw new MalformedURLException("the URL must begin with http:// or https://");
    }
    Optional<HttpProxy> proxy = of(url);
    HttpURLConnection connection =
        (HttpURLConnection)
            (proxy.isPresent() ? url.openConnection(proxy.get().address()) : url.openConnection());
    connection.setConnectTimeout((int) timeout.toMillis());
    connection.setReadTimeout((int) timeout.toMillis());
    Optional<String> login = proxy.flatMap(HttpProxy::authorization);
    if (login.isPresent()) {
      connection.setAuthenticator(proxy.orElseThrow().authenticator());
      // A streamed body cannot be sent again after a challenge. In a tunnel, the server would
      // get this header.
      if (url.getProtocol().equals("http")) {
        connection.setRequestProperty(WebClient.PROXY_LOGIN, login.get());
      }
    }
    return connection;
  }

  ProxySelector selector() {
    return new ProxySelector() {
      @Override
      public List<Proxy> select(URI uri) {
        try {
          ProxySelector java = ProxySelector.getDefault();
          return Proxies.this
              .of(uri.toURL())
              .map(proxy -> List.of(proxy.address()))
              .orElseGet(() -> java == null ? List.of(Proxy.NO_PROXY) : java.select(uri));
        } catch (IOException e) {
          throw new IllegalStateException("a call was sent without a check of its proxy", e);
        }
      }

      @Override
      public void connectFailed(URI uri, SocketAddress proxy, IOException failure) {
        // The caller gets the failure, and there is no other proxy to try.
      }
    };
  }
}
