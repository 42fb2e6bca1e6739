package io.countersign.client.internal;

import io.countersign.client.ClientException;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.thresholdrsa.Octets;
import java.time.Duration;
import java.util.Optional;

/**
 * The texts that records name by their SHA-256, such as a service's policy. The coordinator keeps
 * them and is not trusted with them: every text is checked against its hash.
 */
public record Attachments(Coordinators coordinators) {
  public static final String PATH = "/v1/attachments";

  private static final int OK = 200;
  private static final int NOT_FOUND = 404;

  private record Body(Octets content) {}

  /**
   * Stores up to 256 KiB durably. Idempotent. It takes the right to use the admin key, unless the
   * record in force names the hash.
   *
   * @return the SHA-256 in hex
   */
  public String put(Octets content) throws InterruptedException {
    var _ = coordinators.post(PATH, Duration.ZERO, new Body(content));
    return content.sha256().hex();
  }

  /**
   * Returns the content with this SHA-256, or nothing if the coordinator lacks it.
   *
   * @throws ClientException with code {@code bad-attachment} if it sent other content
   */
  public Optional<Octets> get(String sha256) throws InterruptedException {
    try {
      return Optional.of(verified(sha256, coordinators.get(PATH + "/" + sha256, Duration.ZERO)));
    } catch (ClientException e) {
      if (e.status() == NOT_FOUND) {
        return Optional.empty();
      }
      throw e;
    }
  }

  /** Reads the coordinator's answer, and throws as {@link #get} does. */
  public static Octets verified(String sha256, byte[] answer) {
    Octets content = Json.readIgnoringUnknown("api", answer, Body.class).content();
    if (!content.sha256().hex().equals(sha256)) {
      throw new ClientException(
          "bad-attachment",
          OK,
          "the coordinator's text does not have the hash "
              + sha256
              + ": upload it again with 'countersign service policy FILE'");
    }
    return content;
  }
}
