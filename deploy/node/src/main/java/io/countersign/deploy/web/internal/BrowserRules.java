package io.countersign.deploy.web.internal;

import io.countersign.web.internal.Reply;
import io.countersign.web.internal.Request;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Keeps other sites away from a server's pages and routes, and its pages away from other sites. */
final class BrowserRules {
  private static final String POLICY =
      "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self' data:;"
          + " connect-src 'self'; base-uri 'none'; form-action 'none'; frame-ancestors 'none';"
          + " require-trusted-types-for 'script'; trusted-types 'none'";

  private static final List<Map.Entry<String, String>> HEADERS =
      List.of(
          Map.entry("Content-Security-Policy", POLICY),
          Map.entry("Cache-Control", "no-store"),
          Map.entry("X-Content-Type-Options", "nosniff"),
          Map.entry("Referrer-Policy", "no-referrer"),
          Map.entry("Cross-Origin-Opener-Policy", "same-origin"),
          Map.entry("Cross-Origin-Embedder-Policy", "require-corp"),
          Map.entry("Cross-Origin-Resource-Policy", "same-origin"),
          Map.entry("Permissions-Policy", "camera=(), geolocation=(), microphone=()"));

  private BrowserRules() {}

  /** Adds the headers of every answer, except those that the reply has set itself. */
  static Reply withHeaders(Reply reply) {
    List<Map.Entry<String, String>> all = new ArrayList<>(HEADERS);
    all.removeIf(
        usual -> reply.headers().stream().anyMatch(own -> own.getKey().equals(usual.getKey())));
    all.addAll(reply.headers());
    return new Reply(reply.status(), reply.type(), reply.body(), all, reply.stream());
  }

  /**
   * @param origin the only address under which the server may be called
   * @throws Refusal if the request names another host, as after DNS rebinding, or another site sent
   *     it
   */
  static void check(Request request, URI origin) {
    String usualPort = origin.getScheme().equals("https") ? ":443" : ":80";
    String host = request.header("Host").orElse("");
    if (!host.equalsIgnoreCase(origin.getRawAuthority())
        && !host.equalsIgnoreCase(origin.getRawAuthority() + usualPort)) {
      throw new Refusal(421, "wrong-host", "this server answers only at " + origin + "/");
    }
    checkSite(request, origin.toString());
    // No form can send these types, and a script of another site only after a preflight, which
    // fails.
    if (request.isPost() && !List.of(Reply.JSON, Reply.BYTES).contains(request.mediaType())) {
      throw new Refusal(415, "media-type", "send the body with Content-Type: " + Reply.JSON);
    }
  }

  /**
   * The check for a TLS server with several names. Its certificate rules out DNS rebinding.
   *
   * @throws Refusal if another site sent the request
   */
  static void checkSite(Request request) {
    checkSite(request, "https://" + request.header("Host").orElse(""));
  }

  private static void checkSite(Request request, String origin) {
    if (!isLinkToStart(request)
        && !(isAbsentOr(request, "Sec-Fetch-Site", List.of("same-origin", "none"))
            && isAbsentOr(request, "Origin", List.of(origin)))) {
      throw new Refusal(403, "cross-site", "another site sent this call: open " + origin + "/");
    }
  }

  /** A link in a mail or chat may open the start page, which does nothing by being opened. */
  private static boolean isLinkToStart(Request request) {
    return request.isGet()
        && request.path().equals("/")
        && request.header("Sec-Fetch-Dest").equals(Optional.of("document"));
  }

  private static boolean isAbsentOr(Request request, String name, List<String> allowed) {
    return request.header(name).map(allowed::contains).orElse(true);
  }
}
