package io.countersign.publisher.internal;

import io.countersign.deploy.web.internal.WebRoute;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.web.internal.Reply;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Locale;

/**
 * A signed statement that HTTP caches may keep (RFC 5019, section 6.2).
 *
 * @param tag its quoted entity tag
 */
record Cacheable(String type, Octets content, String tag, Instant from, Instant until) {
  /** A cache delays a revocation by this much. */
  private static final Duration MAX_AGE = Duration.ofMinutes(5);

  private static final DateTimeFormatter DATE =
      DateTimeFormatter.ofPattern("EEE, dd MMM yyyy HH:mm:ss 'GMT'", Locale.US)
          .withZone(ZoneOffset.UTC);

  Cacheable(String type, Octets content, Instant from, Instant until) {
    this(type, content, '"' + content.sha256().hex() + '"', from, until);
  }

  Reply reply(WebRoute.Call call, Instant now) {
    boolean unchanged =
        call.header().apply("If-None-Match").filter(tags -> tags.contains(tag)).isPresent();
    long age = Math.max(0, Math.min(MAX_AGE.toSeconds(), Duration.between(now, until).toSeconds()));
    return new Reply(unchanged ? 304 : 200, type, unchanged ? Octets.EMPTY : content)
        .with("Cache-Control", "max-age=" + age + ", public, no-transform, must-revalidate")
        .with("ETag", tag)
        .with("Last-Modified", DATE.format(from))
        .with("Expires", DATE.format(until));
  }
}
