package io.countersign.assessment.internal.facts;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.databind.JsonNode;
import io.countersign.protocol.evidence.Json;
import java.util.ArrayList;
import java.util.List;

/**
 * The keys that have an OpenPGP certificate, and those that wait for one; the JSON of {@code GET
 * /v1/openpgp}.
 */
public record OpenPgpKeys(List<Key> keys, List<Offer> offers) {
  public static final OpenPgpKeys NONE = new OpenPgpKeys(List.of());

  public OpenPgpKeys(List<Key> keys) {
    this(keys, List.of());
  }

  /** Reads the API's answer. During an update, a coordinator of release 0.8.0 sends no offers. */
  @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
  static OpenPgpKeys read(JsonNode json) {
    return new OpenPgpKeys(
        each(json.path("keys"), Key.class), each(json.path("offers"), Offer.class));
  }

  private static <T> List<T> each(JsonNode array, Class<T> type) {
    List<T> all = new ArrayList<>();
    array.forEach(one -> all.add(Json.readIgnoringUnknown("api", Json.write(one), type)));
    return all;
  }

  /**
   * A ring key that waits to be bound as a subkey.
   *
   * @param primary the fingerprint of the key that is to bind it
   */
  public record Offer(String name, String primary) {}

  /**
   * The OpenPGP identity and validity of one ring key.
   *
   * @param primary the fingerprint of its primary key, which may be its own
   * @param expires the earlier of its own end and its primary's, in seconds since 1970; 0 for never
   */
  public record Key(
      String name, String fingerprint, String primary, long expires, boolean revoked) {}

  /** Returns the unrevoked keys that have an end. */
  public List<Key> expiring() {
    return keys.stream().filter(key -> key.expires() != 0 && !key.revoked()).toList();
  }
}
