package io.countersign.protocol.internal.pause;

import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.evidence.internal.request.FirstCertification;
import io.countersign.protocol.evidence.internal.request.KeySignatures;
import io.countersign.protocol.internal.policy.OwnStatements;
import io.countersign.protocol.thresholdrsa.Octets;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Recognizes a request to sign a key's own OpenPGP revocation (RFC 9580, section 5.2.4), which may
 * go on while the key is paused. The whole structure is checked, so that no file can be hidden in
 * it: a requester chooses only dates, codes and issuer ids.
 */
final class KeyRevocations {
  private static final int MAX_BYTES = 4096;
  private static final int OF_KEY = 0x20;
  private static final int OF_SUBKEY = 0x28;
  private static final int END_BYTES = 6;

  /**
   * The lengths of the subpackets for the time, the issuer's id, the reason and the fingerprint, by
   * type.
   */
  private static final Map<Integer, Integer> FIXED = Map.of(2, 4, 16, 8, 29, 1, 33, 21);

  private KeyRevocations() {}

  static boolean isOne(Ring ring, SigningRequest request, Octets content) {
    try {
      return content.length() <= MAX_BYTES
          && KeySignatures.isDeclared(request)
          && OwnStatements.packets(request, content)
              .filter(packets -> revokes(ring, request.key(), packets))
              .isPresent();
    } catch (IllegalArgumentException
        | BufferUnderflowException
        | IndexOutOfBoundsException malformed) {
      return false;
    }
  }

  private static boolean revokes(Ring ring, String key, Octets packets) {
    ByteBuffer rest = packets.asBuffer();
    int type =
        KeySignatures.over(packets)
            .filter(form -> form.version() == 4)
            .map(KeySignatures.Form::type)
            .orElse(0);
    return readsKey(rest, ring.key(key).stream())
        && switch (type) {
          case OF_KEY -> true;
          case OF_SUBKEY -> readsKey(rest, ring.keys().stream());
          default -> false;
        }
        && isTrailer(rest);
  }

  private static boolean readsKey(ByteBuffer rest, Stream<Ring.KeySet> candidates) {
    ByteBuffer packet = take(rest, 3 + rest.getChar(rest.position() + 1));
    int created = packet.getInt(4);
    return candidates.anyMatch(key ->
        FirstCertification.hashedKey(key.verificationKey(), created).asBuffer().equals(packet));
  }

  private static boolean isTrailer(ByteBuffer rest) {
    if (rest.getInt(rest.limit() - Integer.BYTES) != rest.remaining() - END_BYTES) {
      return false;
    }
    rest.position(rest.position() + 4); // The version, the type and two algorithms.
    ByteBuffer subpackets = take(rest, rest.getChar());
    Set<Integer> seen = new HashSet<>();
    while (subpackets.hasRemaining()) {
      ByteBuffer one = take(subpackets, subpackets.get());
      int type = one.get() & 0x7f;

      if (one.remaining() != FIXED.getOrDefault(type, -1) || !seen.add(type)) {
        return false;
      }
    }
    return rest.remaining() == END_BYTES;
  }

  private static ByteBuffer take(ByteBuffer rest, int length) {
    ByteBuffer taken = rest.slice(rest.position(), length);
    rest.position(rest.position() + length);
    return taken;
  }
}
