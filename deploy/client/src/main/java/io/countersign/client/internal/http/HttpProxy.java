package io.countersign.client.internal.http;

import java.net.Authenticator;
import java.net.InetSocketAddress;
import java.net.PasswordAuthentication;
import java.net.Proxy;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A proxy as a variable names it.
 *
 * @param login {@code USER:PASSWORD}, with one character for each byte
 */
record HttpProxy(String host, int port, Optional<String> login) {
  /** A password may hold '@', so the login ends at the last one. */
  private static final Pattern FORM =
      Pattern.compile(
          "(?i)(?:http://|(?![a-z0-9]+://))(?:(.*)@)?([\\w.-]+|\\[[0-9a-f:.]+])(?::([0-9]{1,5}))?/?");

  /** No message quotes the value, which may hold a password. */
  static HttpProxy parse(String variable, String value) throws ProxyException {
    Matcher parts = FORM.matcher(value);
    int port = 0;
    if (parts.matches()) {
      port = parts.group(3) == null ? 80 : Integer.parseInt(parts.group(3));
    }
    if (port == 0 || port > Character.MAX_VALUE) {
      throw new ProxyException(
          "write " + variable + " as http://[USER:PASSWORD@]HOST:PORT; no other kind is supported");
    }
    return new HttpProxy(
        parts.group(2), port, Optional.ofNullable(parts.group(1)).map(BasicLogin::decoded));
  }

  Proxy address() {
    return new Proxy(Proxy.Type.HTTP, InetSocketAddress.createUnresolved(host, port));
  }

  /** Returns the value of the header {@code Proxy-Authorization}. */
  Optional<String> authorization() {
    return login.map(BasicLogin::header);
  }

  /** Gives the login only to the proxy, and only once: Java would send a wrong one 20 times. */
  Authenticator authenticator() {
    return new Authenticator() {
      private boolean given;

      @Override
      protected @Nullable PasswordAuthentication getPasswordAuthentication() {
        if (given || login.isEmpty() || getRequestorType() != RequestorType.PROXY) {
          return null;
        }
        given = true;
        String[] pair = login.get().split(":", 2);
        return new PasswordAuthentication(pair[0], pair[1].toCharArray());
      }
    };
  }

  @Override
  public String toString() {
    return host + ":" + port;
  }
}
