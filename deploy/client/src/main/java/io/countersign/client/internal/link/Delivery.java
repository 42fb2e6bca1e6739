package io.countersign.client.internal.link;

import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.internal.link.LinkException;
import io.countersign.protocol.internal.link.TimeWindow;
import java.time.Instant;
import java.util.Base64;
import java.util.regex.Pattern;

/**
 * A package's key and licence on their way to one terminal. Every suite carries it encrypted. An
 * unused text is empty. Secrets: both keys.
 *
 * @param recipient the terminal's serial; empty in a suite that does not identify terminals
 * @param nonce that of the request, in the JOSE suite
 * @param issued in seconds since 1970, as is {@code until}
 * @param until the end of the key's lifetime
 * @param file the name of the encrypted package on a mirror
 * @param key the package key, in base64url
 * @param latest the issuer's statement of the latest version
 * @param ticket the licence's payload under a MAC
 * @param ticketKey the key of that MAC in the JOSE suite; the other suites agree on their own
 */
public record Delivery(
    int v,
    String product,
    String recipient,
    String nonce,
    long issued,
    long until,
    String file,
    String key,
    String licence,
    String latest,
    String ticket,
    String ticketKey) {
  public static final int VERSION = 1;
  public static final Pattern FILE = Pattern.compile("[0-9a-f]{32}\\.pieces");

  private static final Pattern KEY = Pattern.compile("[A-Za-z0-9_-]{43}");
  private static final long LAST_SECOND = 253_402_300_799L;

  static Delivery read(byte[] json) {
    Delivery read;
    try {
      Json.version("link:form", json, VERSION);
      read = Json.read("link:form", json, Delivery.class);
    } catch (EvidenceException e) {
      // The cause may quote a key.
      throw malformed();
    }
    if (!FILE.matcher(read.file).matches()
        || !KEY.matcher(read.key).matches()
        || !(read.ticketKey.isEmpty() || KEY.matcher(read.ticketKey).matches())
        || read.issued < 0
        || read.issued > read.until
        || read.until > LAST_SECOND) {
      throw malformed();
    }
    return read;
  }

  private static LinkException malformed() {
    return new LinkException(
        "link:form", "the delivery is malformed or of a later version: update this program");
  }

  public byte[] packageKey() {
    return Base64.getUrlDecoder().decode(key);
  }

  /** Refuses a delivery of another product, for another terminal, or past its lifetime. */
  Delivery require(String wanted, String serial, Instant now) {
    if (!product.equals(wanted) || !recipient.equals(serial)) {
      throw new LinkException(
          "link:recipient",
          "the delivery is of '%s' for the recipient '%s', not of '%s' for '%s': ask for another"
              .formatted(product, recipient, wanted, serial));
    }
    if (issued > now.getEpochSecond()) {
      TimeWindow.check(Instant.ofEpochSecond(issued), now);
    }
    if (now.getEpochSecond() >= until) {
      throw new LinkException(
          "link:expired",
          "the lifetime of the package key ended at %s: ask for a new delivery"
              .formatted(Instant.ofEpochSecond(until)));
    }
    return this;
  }

  @Override
  public String toString() {
    return "Delivery[" + product + "]";
  }
}
