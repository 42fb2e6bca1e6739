package io.countersign.admin.internal.hosts.survey;

import io.countersign.assessment.internal.facts.AuthorityFacts.Served;
import io.countersign.assessment.internal.facts.Observed;
import io.countersign.client.internal.http.Proxies;
import io.countersign.protocol.internal.policy.LargeContent;
import io.countersign.protocol.internal.text.Printable;
import io.countersign.protocol.thresholdrsa.Octets;
import java.io.IOException;
import java.io.InputStream;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.net.URLConnection;
import java.time.Duration;

/** Fetches a CRL as a verifier does. */
final class PublishedCrl {
  private PublishedCrl() {}

  static Observed<Served> at(String url, Duration timeout) {
    try {
      URLConnection connection = Proxies.SYSTEM.open(URI.create(url).toURL(), timeout);
      connection.setRequestProperty("Cache-Control", "no-cache");
      try (InputStream in = connection.getInputStream()) {
        return Observed.of(Served.of(Octets.of(in.readNBytes(2 * LargeContent.MAX_BYTES))));
      }
    } catch (SocketTimeoutException e) {
      return Observed.unknown("no answer in time" + Proxies.SYSTEM.hint(url));
    } catch (IOException | IllegalArgumentException e) {
      return Observed.of(
          Served.none("cannot be fetched (" + Printable.cause(e) + Proxies.SYSTEM.hint(url) + ")"));
    }
  }
}
