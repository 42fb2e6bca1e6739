package io.countersign.deploy.web.internal;

import akka.http.javadsl.model.HttpHeader;
import akka.http.javadsl.model.HttpMethods;
import akka.http.javadsl.model.HttpRequest;
import akka.http.javadsl.model.Uri;
import akka.http.javadsl.model.headers.RawHeader;
import java.net.URI;
import java.util.List;
import java.util.Optional;

/** Keeps other sites away from a server's pages and routes, and its pages away from other sites. */
final class BrowserRules {
  private static final String POLICY =
      "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self' data:;"
          + " connect-src 'self'; base-uri 'none'; form-action 'none'; frame-ancestors 'none';"
          + " require-trusted-types-for 'script'; trusted-types 'none'";

  /** The headers of every answer. */
  static final List<HttpHeader> HEADERS =
      List.of(
          RawHeader.create("Content-Security-Policy", POLICY),
          RawHeader.create("Cache-Control", "no-store"),
          RawHeader.create("X-Content-Type-Options", "nosniff"),
          RawHeader.create("Referrer-Policy", "no-referrer"),
          RawHeader.create("Cross-Origin-Opener-Policy", "same-origin"),
          RawHeader.create("Cross-Origin-Embedder-Policy", "require-corp"),
          RawHeader.create("Cross-Origin-Resource-Policy", "same-origin"),
          RawHeader.create("Permissions-Policy", "camera=(), geolocation=(), microphone=()"));

  private BrowserRules() {}

  /**
   * @param origin the only address under which the server may be called
   * @throws Refusal if the request names another host, as after DNS rebinding, or another site sent
   *     it
   */
  static void check(HttpRequest request, URI origin) {
    Uri own = Uri.create(origin.toString());
    Uri asked = request.getUri();
    if (!asked.getHost().address().equalsIgnoreCase(own.getHost().address())
        || asked.getPort() != own.getPort()) {
      throw new Refusal(421, "wrong-host", "this server answers only at " + origin + "/");
    }
    checkSite(request, origin.toString());
    // No form can send these types, and a script of another site only after a preflight, which
    // fails.
    if (request.method().equals(HttpMethods.POST)
        && !List.of(Reply.JSON, Reply.BYTES)
            .contains(request.entity().getContentType().mediaType().toString())) {
      throw new Refusal(415, "media-type", "send the body with Content-Type: " + Reply.JSON);
    }
  }

  /**
   * The check for a TLS server with several names. Its certificate rules out DNS rebinding.
   *
   * @throws Refusal if another site sent the request
   */
  static void checkSite(HttpRequest request) {
    checkSite(request, "https://" + request.getHeader("Host").map(HttpHeader::value).orElse(""));
  }

  private static void checkSite(HttpRequest request, String origin) {
    if (!isLinkToStart(request)
        && !(isAbsentOr(request, "Sec-Fetch-Site", List.of("same-origin", "none"))
            && isAbsentOr(request, "Origin", List.of(origin)))) {
      throw new Refusal(403, "cross-site", "another site sent this call: open " + origin + "/");
    }
  }

  /** A link in a mail or chat may open the start page, which does nothing by being opened. */
  private static boolean isLinkToStart(HttpRequest request) {
    return request.method().equals(HttpMethods.GET)
        && request.getUri().getPathString().equals("/")
        && header(request, "Sec-Fetch-Dest").equals(Optional.of("document"));
  }

  private static boolean isAbsentOr(HttpRequest request, String name, List<String> allowed) {
    return header(request, name).map(allowed::contains).orElse(true);
  }

  static Optional<String> header(HttpRequest request, String name) {
    return request.getHeader(name).map(HttpHeader::value);
  }
}
