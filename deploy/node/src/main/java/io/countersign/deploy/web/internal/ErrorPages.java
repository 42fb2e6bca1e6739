package io.countersign.deploy.web.internal;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.web.internal.Reply;
import io.countersign.web.internal.Request;
import java.net.URI;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Words a refusal for a person who opened an address in a browser: as a redirect if it is clear
 * what they meant, and otherwise as a page. Neither has a script or anything of the refused route,
 * so another site learns nothing from them, even after DNS rebinding.
 */
final class ErrorPages {
  private static final int SEE_OTHER = 303;
  private static final String HTML = "text/html; charset=UTF-8";

  /** A page's address without its "#/", such as {@code /inbox}. */
  private static final Pattern PAGE =
      Pattern.compile("/(?!api/|v1/)([a-z]+(?:/[a-z0-9-]+){0,2})/?");

  private static final String STYLE =
      ":root{color-scheme:light dark}body{font:1rem/1.5 system-ui,sans-serif;max-width:31rem;margin:9vh auto;padding:0 1rem}";

  private static final String POLICY =
      "default-src 'none'; style-src 'sha256-%s'; base-uri 'none'; form-action 'none'; frame-ancestors 'none'"
          .formatted(
              Base64.getEncoder()
                  .encodeToString(Octets.of(STYLE.getBytes(UTF_8)).sha256().toByteArray()));

  private ErrorPages() {}

  /**
   * Returns the answer to a refused request. A program gets the problem document.
   *
   * @param origin the server's only address, or empty if it has several
   */
  static Reply answer(Request request, Refusal refusal, Optional<URI> origin) {
    if (!request.isGet() || !request.header("Accept").orElse("").startsWith("text/html")) {
      return refusal.reply();
    }
    String start = origin.map(URI::toString).orElse("") + "/";
    Matcher page = PAGE.matcher(request.path());
    String fragment = page.matches() ? "#/" + page.group(1) : "";
    if (refusal.code().equals("wrong-host")) {
      // Any other name may be a proxy's or a tunnel's, from which a redirect would loop or fail.
      return origin.filter(own -> isOtherSpelling(request, own)).isPresent()
          ? redirect(start + fragment)
          : page(refusal, start);
    }
    return !fragment.isEmpty() && List.of("not-found", "cross-site").contains(refusal.code())
        ? redirect("/" + fragment)
        : page(refusal, start);
  }

  private static boolean isOtherSpelling(Request request, URI origin) {
    String port = origin.getPort() < 0 ? "" : ":" + origin.getPort();
    return "localhost".equals(origin.getHost())
        && List.of("127.0.0.1" + port, "[::1]" + port).contains(request.header("Host").orElse(""));
  }

  private static Reply redirect(String location) {
    return new Reply(SEE_OTHER, HTML, Octets.EMPTY).with("Location", location);
  }

  private static Reply page(Refusal refusal, String start) {
    String detail = String.valueOf(refusal.getMessage());
    String html =
        """
        <!doctype html>
        <html lang="en">
        <meta name="viewport" content="width=device-width, initial-scale=1">
        <title>Countersign</title>
        <style>%s</style>
        <main>
        <h1>This page cannot be shown</h1>
        <p>%s</p>
        <p><a href="%s">Go to the start page</a></p>
        </main>
        """
            .formatted(
                STYLE,
                escaped(detail.substring(0, 1).toUpperCase(Locale.ROOT) + detail.substring(1)),
                escaped(start));
    return new Reply(refusal.status(), HTML, Octets.of(html.getBytes(UTF_8)))
        .with("Content-Security-Policy", POLICY);
  }

  private static String escaped(String text) {
    return text.replace("&", "&amp;").replace("<", "&lt;").replace("\"", "&quot;");
  }
}
