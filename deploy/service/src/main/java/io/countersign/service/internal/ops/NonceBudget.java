package io.countersign.service.internal.ops;

import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.service.internal.ServiceException;
import io.countersign.service.internal.storage.Storage;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Keeps a key within 2^32 random GCM nonces (NIST SP 800-38D, 8.3), over all servers and restarts.
 * A server reserves a block in the store before it uses it.
 */
final class NonceBudget {
  static final long LIMIT = 1L << 32;
  static final long BLOCK = 1L << 16;

  private final Storage rows;
  private final Map<String, Long> left = new HashMap<>();

  NonceBudget(Storage rows) {
    this.rows = rows;
  }

  synchronized void spend(String uid) {
    long reserved = left.getOrDefault(uid, 0L);
    left.put(uid, (reserved == 0 ? reserve(uid) : reserved) - 1);
  }

  static String row(String uid) {
    return "nonces/" + Octets.of(uid.getBytes(StandardCharsets.UTF_8)).sha256().hex();
  }

  private long reserve(String uid) {
    while (true) {
      Optional<Storage.Row> row = rows.get(row(uid));
      long spent = row.map(found -> found.value().asBuffer().getLong()).orElse(0L);
      if (spent + BLOCK > LIMIT) {
        throw new ServiceException(
            503,
            "key-exhausted",
            "key %s has reached GCM's limit of 2^32 messages: rotate its label".formatted(uid));
      }
      byte[] next = ByteBuffer.allocate(Long.BYTES).putLong(spent + BLOCK).array();
      if (rows.put(row(uid), row.map(Storage.Row::version).orElse(0L), next)) {
        return BLOCK;
      }
    }
  }
}
