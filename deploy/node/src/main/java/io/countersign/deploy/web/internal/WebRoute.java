package io.countersign.deploy.web.internal;

import io.countersign.web.internal.Reply;
import java.io.IOException;
import java.net.InetAddress;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/**
 * A route of a {@link WebServer}.
 *
 * @param path the whole path, or a prefix if it ends with a slash
 * @param maxBytes the limit of the body
 */
public record WebRoute(String method, String path, int maxBytes, Handler handler) {
  /** Answers a call. It may block, and throws {@link Refusal} to refuse. */
  @FunctionalInterface
  public interface Handler {
    Reply answer(Call call) throws IOException, InterruptedException;
  }

  /** A body that is read only on demand, so that a handler can check the caller first. */
  @FunctionalInterface
  public interface Body {
    byte[] read() throws InterruptedException;
  }

  /**
   * One call.
   *
   * @param rest the part of the path after the route's prefix, not decoded
   * @param query the decoded parameters of the query
   * @param certificates the chain whose key the client holds, not validated; empty if it sent none
   */
  public record Call(
      String rest,
      InetAddress caller,
      Function<String, Optional<String>> header,
      Body body,
      Map<String, String> query,
      List<X509Certificate> certificates) {

    public Optional<String> query(String name) {
      return Optional.ofNullable(query.get(name));
    }
  }

  public static WebRoute get(String path, Handler handler) {
    return new WebRoute("GET", path, 0, handler);
  }

  /** Creates a route that takes JSON or raw bytes. */
  public static WebRoute post(String path, int maxBytes, Handler handler) {
    return new WebRoute("POST", path, maxBytes, handler);
  }

  boolean matches(String otherMethod, String otherPath) {
    return method.equals(otherMethod)
        && (path.endsWith("/") ? otherPath.startsWith(path) : otherPath.equals(path));
  }
}
