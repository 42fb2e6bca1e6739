package io.countersign.admin.internal.hosts.update;

import io.countersign.admin.AdminException;
import io.countersign.admin.AdminException.Reason;
import io.countersign.client.internal.http.Proxies;
import io.countersign.client.internal.http.TrustAdvice;
import io.countersign.client.internal.http.WebAddress;
import io.countersign.client.internal.http.WebClient;
import io.countersign.client.internal.http.WebDownload;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;

/** A place that has a build's tarball. It need not be trusted: the record has the hash. */
@FunctionalInterface
public interface BuildSource {
  Duration SILENCE = Duration.ofMinutes(1);

  /**
   * Opens the tarball.
   *
   * @param work a private directory for temporary files
   */
  InputStream open(Path work) throws IOException, InterruptedException;

  /** Returns the source for an HTTP or HTTPS URL, or a file name. */
  static BuildSource of(String from) {
    return from.matches("(?i)https?://.*")
        ? work -> download(from)
        : work -> Files.newInputStream(Path.of(from));
  }

  private static InputStream download(String url) {
    WebAddress address = WebAddress.parse("--from", url);
    WebClient client = new WebClient(SILENCE);
    try {
      return new WebDownload(any -> client, SILENCE).open(address, 0);
    } catch (IOException e) {
      throw new AdminException(
          Reason.REMOTE,
          "cannot download from %s (%s): check the URL, or give a file to --from"
              .formatted(address, TrustAdvice.describe(e) + Proxies.SYSTEM.hint(address.url())));
    }
  }
}
