package io.countersign.protocol.internal.pause;

import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.evidence.internal.request.FirstCertification;
import io.countersign.protocol.evidence.internal.request.KeySignatures;
import io.countersign.protocol.internal.policy.OwnStatements;
import io.countersign.protocol.thresholdrsa.Octets;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Recognizes a key's own OpenPGP revocation (RFC 9580, section 5.2.4). Every byte is accounted for,
 * so that none has room for a file: a requester chooses only dates and short lines of text.
 */
final class KeyRevocations {
  private static final int MAX_BYTES = 4096;
  private static final int OF_KEY = 0x20;
  private static final int OF_SUBKEY = 0x28;
  private static final int OF_USER_ID = 0x30;
  private static final int REASON = 29;
  private static final int END_BYTES = 6;

  /** The lengths of the subpackets for the time, the issuer's id and its fingerprint, by type. */
  private static final Map<Integer, Integer> FIXED = Map.of(2, 4, 16, 8, 33, 21);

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
          case OF_USER_ID -> rest.get() == (byte) 0xb4 && isText(take(rest, rest.getInt()));
          default -> false;
        }
        && isTrailer(rest);
  }

  private static boolean readsKey(ByteBuffer rest, Stream<Ring.KeySet> candidates) {
    ByteBuffer packet = take(rest, 3 + rest.getChar(rest.position() + 1));
    int created = packet.getInt(4);
    return candidates.anyMatch(
        key ->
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
      int first = subpackets.get() & 0xff;
      ByteBuffer one =
          take(
              subpackets,
              first < 192 ? first : (first - 192) * 256 + (subpackets.get() & 0xff) + 192);
      int type = one.get() & 0x7f;
      boolean fits =
          type == REASON
              ? isText(one.position(2))
              : one.remaining() == FIXED.getOrDefault(type, -1);
      if (!fits || !seen.add(type)) {
        return false;
      }
    }
    return rest.remaining() == END_BYTES;
  }

  private static boolean isText(ByteBuffer bytes) {
    return !bytes.hasRemaining()
        || FirstCertification.isUserId(StandardCharsets.UTF_8.decode(bytes).toString());
  }

  private static ByteBuffer take(ByteBuffer rest, int length) {
    ByteBuffer taken = rest.slice(rest.position(), length);
    rest.position(rest.position() + length);
    return taken;
  }
}
