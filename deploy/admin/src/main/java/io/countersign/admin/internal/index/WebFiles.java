package io.countersign.admin.internal.index;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.countersign.client.internal.http.Proxies;
import io.countersign.client.internal.http.TrustAdvice;
import io.countersign.client.internal.http.WebAddress;
import io.countersign.client.internal.http.WebClient;
import io.countersign.client.internal.http.WebDownload;
import java.io.IOException;
import java.io.InputStream;
import java.net.URLEncoder;
import java.time.Duration;
import java.util.Optional;

/** The files below an HTTP or HTTPS URL. */
final class WebFiles implements IndexFiles {
  private static final Duration SILENCE = Duration.ofSeconds(30);

  private final WebAddress root;
  private final WebClient client = new WebClient(SILENCE);

  WebFiles(WebAddress root) {
    this.root = root;
  }

  @Override
  public Optional<InputStream> open(String path) throws IOException {
    String encoded =
        URLEncoder.encode(IndexPaths.normal(path), UTF_8).replace("+", "%20").replace("%2F", "/");
    try {
      return Optional.of(new WebDownload(_ -> client, SILENCE).open(root.below("/" + encoded), 0));
    } catch (IOException e) {
      if (e instanceof WebDownload.Refused refused && refused.isMissing()) {
        return Optional.empty();
      }
      throw new IOException(
          "cannot fetch %s from %s (%s): check the address of the published repository"
              .formatted(
                  IndexPaths.shown(path),
                  root,
                  TrustAdvice.describe(e) + Proxies.SYSTEM.hint(root.url())),
          e);
    }
  }
}
