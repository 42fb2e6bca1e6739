package io.countersign.client.internal.link;

import io.countersign.protocol.internal.link.LinkException;
import io.countersign.protocol.thresholdrsa.Octets;
import java.time.Instant;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The message of the suite {@code broadcast} as a line of text, for any number of terminals.
 *
 * @param time when it was signed, which its signature confirms. The delivery inside has the
 *     lifetime
 */
public record BroadcastFile(Instant time, Octets message) {
  private static final String START = "broadcast-1.";
  private static final Pattern REST = Pattern.compile("([0-9]{1,11})\\.([0-9a-f]+)");

  /** Returns empty for another kind of file. */
  static Optional<BroadcastFile> parse(String text) {
    if (!text.startsWith(START)) {
      return Optional.empty();
    }
    Matcher rest = REST.matcher(text.substring(START.length()).replaceAll("\\s", ""));
    if (!rest.matches() || rest.group(2).length() % 2 != 0) {
      throw new LinkException("link:form", "the broadcast is damaged: get it again");
    }
    return Optional.of(
        new BroadcastFile(
            Instant.ofEpochSecond(Long.parseLong(rest.group(1))), Octets.ofHex(rest.group(2))));
  }

  public String text() {
    return START + time.getEpochSecond() + "." + message.hex();
  }
}
