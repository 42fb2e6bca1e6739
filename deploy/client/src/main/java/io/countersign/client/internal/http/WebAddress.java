package io.countersign.client.internal.http;

import io.countersign.client.FormatException;
import java.net.MalformedURLException;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.URL;
import java.net.http.HttpRequest;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** An HTTP URL, apart from the login that it was written with. */
public final class WebAddress {
  /** A password may hold '@', so the login ends at the last one. */
  private static final Pattern PARTS = Pattern.compile("(?is)(https?://)(?:([^/?#]*)@)?(.*)");

  private static final int MAX_PORT = 65_535;

  private final URL url;
  private final Optional<String> authorization;

  private WebAddress(URL url, Optional<String> authorization) {
    this.url = url;
    this.authorization = authorization;
  }

  /**
   * @param option names the address in a message
   * @throws FormatException if it is not an HTTP URL; the message does not quote it
   */
  public static WebAddress parse(String option, String text) {
    Matcher parts = PARTS.matcher(text.strip());
    if (!parts.matches()) {
      throw new FormatException(option + " takes a URL that begins with http:// or https://");
    }
    if (parts.group(3).contains("@")) {
      // What looks like the host and port may be the user and the start of the password.
      throw new FormatException(
          option
              + " has an @ after a /, ? or #: in a user name or password, write these as"
              + " %2F, %3F and %23; in a path, write @ as %40");
    }
    try {
      return new WebAddress(
          http(new URI(parts.group(1) + parts.group(3))),
          Optional.ofNullable(parts.group(2))
              .map(login -> BasicLogin.header(BasicLogin.decoded(login))));
    } catch (URISyntaxException | MalformedURLException | IllegalArgumentException e) {
      throw new FormatException(
          option
              + " has no valid host and port, or a character such as a space: write it as"
              + " http[s]://[USER:PASSWORD@]HOST[:PORT]/PATH");
    }
  }

  private static URL http(URI uri) throws MalformedURLException {
    URL url = uri.toURL();
    if (!url.getProtocol().matches("https?")
        || url.getHost().isEmpty()
        || url.getPort() > MAX_PORT) {
      throw new MalformedURLException();
    }
    return url;
  }

  /**
   * Returns the address of a path below this one.
   *
   * @param path begins with a slash, and may have a query
   * @throws FormatException if this address has a query itself
   */
  public WebAddress below(String path) throws MalformedURLException {
    if (url.getQuery() != null || url.getRef() != null) {
      throw new FormatException(
          "the address at " + this + " has a ? or #: write it as http[s]://HOST[:PORT]/PATH");
    }
    return new WebAddress(
        http(URI.create(url.toString().replaceFirst("/+$", "") + path)), authorization);
  }

  /** Begins a request to this address, with its login. */
  public HttpRequest.Builder request() throws MalformedURLException {
    URI uri = URI.create(url.toString());
    if (uri.getHost() == null) {
      throw new MalformedURLException("a host's name may have only letters, digits, '-' and '.'");
    }
    HttpRequest.Builder request = HttpRequest.newBuilder(uri);
    return authorization.map(login -> request.header("Authorization", login)).orElse(request);
  }

  /**
   * Returns the target of a redirect, which keeps the login only within this origin. It is empty if
   * the target is not an HTTP URL, or leads from https to http.
   */
  public Optional<WebAddress> redirected(String location) {
    try {
      URL target = http(url.toURI().resolve(location));
      if (url.getProtocol().equals("https") && !target.getProtocol().equals("https")) {
        return Optional.empty();
      }
      return Optional.of(
          new WebAddress(
              target, authorization.filter(login -> origin(target).equals(origin(url)))));
    } catch (URISyntaxException | MalformedURLException | IllegalArgumentException e) {
      return Optional.empty();
    }
  }

  private static String origin(URL url) {
    return "%s://%s:%d"
        .formatted(
            url.getProtocol(),
            url.getHost().toLowerCase(Locale.ROOT),
            url.getPort() < 0 ? url.getDefaultPort() : url.getPort());
  }

  public URL url() {
    return url;
  }

  /** Returns the value of the header {@code Authorization}. */
  public Optional<String> authorization() {
    return authorization;
  }

  /** Returns only the origin, because a path or a query may hold an access token. */
  @Override
  public String toString() {
    return origin(url);
  }
}
