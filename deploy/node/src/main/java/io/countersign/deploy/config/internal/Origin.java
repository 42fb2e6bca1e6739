package io.countersign.deploy.config.internal;

import io.countersign.protocol.evidence.Name;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.Locale;

/** Web origins, spelled as a browser sends them: in lower case, and without the default port. */
public final class Origin {
  private static final int HTTPS_PORT = 443;
  private static final int MAX_PORT = 65535;

  private Origin() {}

  /**
   * Parses {@code https://HOST[:PORT]}.
   *
   * @throws IllegalArgumentException if the text is anything else
   */
  public static URI https(String text) {
    try {
      URI url = new URI(text.strip().toLowerCase(Locale.ROOT).replaceFirst("/$", ""));
      String host = "https://" + url.getHost();
      int port = port(url);
      if (port > 0
          && port <= MAX_PORT
          && (url.toString().equals(host) || url.toString().equals(host + ":" + port))) {
        return port == HTTPS_PORT ? new URI(host) : url;
      }
    } catch (URISyntaxException e) {
      throw malformed(text);
    }
    throw malformed(text);
  }

  /** Returns the port of an HTTPS origin. */
  public static int port(URI origin) {
    return origin.getPort() < 0 ? HTTPS_PORT : origin.getPort();
  }

  private static IllegalArgumentException malformed(String text) {
    return new IllegalArgumentException(
        "need https://HOST or https://HOST:PORT without a path, got '%s'"
            .formatted(Name.printable(text)));
  }
}
