package io.countersign.service.internal.logon;

import io.countersign.client.internal.CallProof;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.time.Instant;
import java.util.HexFormat;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Replay protection: each call shows a {@link CallProof} that was not used before. The keys and the
 * used counters are only in this node's memory, so no other node, and no later run, accepts such a
 * token. Thread-safe.
 */
final class Proofs {
  private static final int TOKENS_MAX = 20_000;

  private record Entry(String key, ReplayWindow used, long exp) {}

  private final SecureRandom random = new SecureRandom();
  private final Map<String, Entry> byToken = new ConcurrentHashMap<>();

  /** Returns the key for a new token's proofs. */
  String open(Claims claims) {
    if (byToken.size() >= TOKENS_MAX) {
      throw Failures.unavailable("too many tokens with replay protection are in use");
    }
    byte[] bytes = new byte[32];
    random.nextBytes(bytes);
    String key = HexFormat.of().formatHex(bytes);
    byToken.put(claims.jti(), new Entry(key, new ReplayWindow(), claims.exp()));
    return key;
  }

  void check(Claims claims, @Nullable String proof) {
    Entry entry = byToken.get(claims.jti());
    if (entry == null) {
      throw Failures.invalidToken(
          "a token with replay protection is valid only at its server, until that is sealed");
    }
    long counter = proof == null ? 0 : CallProof.counter(proof);
    if (proof == null
        || !MessageDigest.isEqual(
            CallProof.of(entry.key(), counter).getBytes(StandardCharsets.UTF_8),
            proof.getBytes(StandardCharsets.UTF_8))
        || !entry.used().accepts(counter)) {
      throw Failures.wrongProof();
    }
  }

  void forget(Claims claims) {
    byToken.remove(claims.jti());
  }

  void sweep(Instant now) {
    byToken.values().removeIf(entry -> entry.exp() <= now.getEpochSecond());
  }
}
