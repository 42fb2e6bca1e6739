package io.countersign.deploy.simulate.internal.life;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.internal.unlock.Keepers;
import io.countersign.protocol.thresholdrsa.Octets;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** The shares and locks among the files of a share directory, read without the device's code. */
final class StoredShares {
  private static final String LOCK = ".lock";
  private static final ObjectMapper MAPPER = new ObjectMapper();

  private final Set<String> plain;
  private final Set<String> locked = new HashSet<>();
  private final Map<String, Keepers> locks = new HashMap<>();

  StoredShares(Map<String, Octets> files) {
    plain = files.keySet();
    files.forEach((name, content) -> {
      if (name.endsWith(LOCK)) {
        read(name.replace(LOCK, ""), content);
      }
    });
  }

  private void read(String key, Octets content) {
    try {
      JsonNode lock = MAPPER.readTree(content.toByteArray());
      lock.path("files").fieldNames().forEachRemaining(locked::add);
      byte[] keepers = MAPPER.writeValueAsBytes(lock.path("group").path("keepers"));
      locks.put(key, Json.read("lock", keepers, Keepers.class));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Returns true if the share of the key's present epoch is there, locked or not. */
  boolean holds(Ring.KeySet key) {
    return isAmong(plain, key) || isAmong(locked, key);
  }

  /** Returns the cards of a key's lock, unless the share also lies beside it. */
  Optional<Keepers> lock(Ring.KeySet key) {
    return Optional.ofNullable(locks.get(key.name())).filter(lock -> !isAmong(plain, key));
  }

  private static boolean isAmong(Set<String> names, Ring.KeySet key) {
    return key.families().values().stream()
        .map(sharing -> "-" + sharing.keyId().toString().substring(0, 8) + ".share")
        .allMatch(ending -> names.stream().anyMatch(name -> name.endsWith(ending)));
  }
}
