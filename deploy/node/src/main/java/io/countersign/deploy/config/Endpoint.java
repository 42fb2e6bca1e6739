package io.countersign.deploy.config;

import io.countersign.protocol.internal.text.AddressSecrets;
import java.util.List;

/**
 * A network address.
 *
 * @param host name or literal address
 * @param port 1 to 65535
 */
public record Endpoint(String host, int port) {
  /**
   * @throws IllegalArgumentException if a part is out of range
   */
  public Endpoint {
    if (host.isBlank()) {
      throw new IllegalArgumentException("host is empty");
    }
    if (AddressSecrets.hasLogin(host)) {
      throw new IllegalArgumentException("host takes no user name or password");
    }
    if (port < 1 || port > 65535) {
      throw new IllegalArgumentException("port must be in 1..65535, got " + port);
    }
  }

  /**
   * Parses {@code host:port}.
   *
   * @throws IllegalArgumentException if the text is malformed
   */
  public static Endpoint parse(String text) {
    int colon = text.lastIndexOf(':');
    if (colon < 1 || !text.substring(colon + 1).matches("[0-9]{1,5}")) {
      throw new IllegalArgumentException(
          AddressSecrets.hide("need host:port, got '" + text + "'", List.of(text)));
    }
    return new Endpoint(text.substring(0, colon), Integer.parseInt(text.substring(colon + 1)));
  }

  @Override
  public String toString() {
    return host + ":" + port;
  }
}
