package io.countersign.client.internal.openpgp;

import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.bouncycastle.bcpg.PacketTags;
import org.bouncycastle.bcpg.SignatureSubpacketTags;
import org.bouncycastle.openpgp.PGPSignature;

/**
 * Removes the packets that belong to one person's keyring, as {@code gpg --export} does: trust
 * packets, signatures that are marked as not exportable, and those that name a sensitive revoker
 * (RFC 9580, sections 5.10, 5.2.3.19 and 5.2.3.23). A backup or a keybox has them.
 */
final class LocalPackets {
  private static final int REVOCATION_KEY = 12;
  private static final int SENSITIVE = 0x40;

  private LocalPackets() {}

  /**
   * Returns the packets that are not local. It also removes a user ID, photo or subkey whose
   * signatures were all local.
   */
  static List<KeyPacket> removedFrom(List<KeyPacket> packets) {
    List<KeyPacket> kept = new ArrayList<>();
    int start = 0;
    for (int end = 1; end <= packets.size(); end++) {
      if (end == packets.size() || packets.get(end).canBeSigned()) {
        kept.addAll(exportable(packets.subList(start, end)));
        start = end;
      }
    }
    return kept;
  }

  /** Returns the exportable packets of one key, user ID or photo and its signatures. */
  private static List<KeyPacket> exportable(List<KeyPacket> part) {
    // Keep the signature that names a sensitive revoker if the key is revoked, because that
    // revoker's revocation does not count without it.
    boolean revoked = part.stream().anyMatch(KeyPacket::isKeyRevocation);
    List<KeyPacket> all = part.stream().filter(one -> one.tag() != PacketTags.TRUST).toList();
    List<KeyPacket> kept = all.stream().filter(one -> !isLocal(one, revoked)).toList();
    return kept.size() == 1
            && all.size() > 1
            && kept.getFirst().canBeSigned()
            && kept.getFirst().tag() != PacketTags.PUBLIC_KEY
        ? List.of()
        : kept;
  }

  /**
   * Returns true for a signature that is marked as local. It parses the subpackets itself, because
   * the library refuses signatures of unknown algorithms. The revocation of a key or subkey is
   * never local.
   */
  private static boolean isLocal(KeyPacket packet, boolean revoked) {
    if (packet.tag() != PacketTags.SIGNATURE) {
      return false;
    }
    try {
      ByteBuffer in = packet.body().asBuffer();
      int version = in.get();
      int type = in.get();
      if (version < 4
          || type == PGPSignature.KEY_REVOCATION
          || type == PGPSignature.SUBKEY_REVOCATION) {
        return false;
      }
      in.position(4); // After the two algorithms.
      // As in gpg, a mark counts in the hashed area, and in the unhashed one that follows it.
      ByteBuffer hashed = area(in, version);
      return hasMark(hashed, revoked) || hasMark(area(in, version), revoked);
    } catch (BufferUnderflowException
        | IndexOutOfBoundsException
        | IllegalArgumentException malformed) {
      return false;
    }
  }

  private static ByteBuffer area(ByteBuffer in, int version) {
    return take(in, version == 6 ? in.getInt() : in.getChar());
  }

  private static boolean hasMark(ByteBuffer area, boolean revoked) {
    while (area.hasRemaining()) {
      ByteBuffer subpacket = take(area, subpacketLength(area));
      int kind = subpacket.get() & 0x7f;
      if ((kind == SignatureSubpacketTags.EXPORTABLE && subpacket.get() == 0)
          || (kind == REVOCATION_KEY && !revoked && (subpacket.get() & SENSITIVE) != 0)) {
        return true;
      }
    }
    return false;
  }

  private static int subpacketLength(ByteBuffer in) {
    int first = in.get() & 0xff;
    if (first == 255) {
      return in.getInt();
    }
    return first < 192 ? first : ((first - 192) << 8) + (in.get() & 0xff) + 192;
  }

  private static ByteBuffer take(ByteBuffer in, int length) {
    ByteBuffer taken = in.slice(in.position(), length);
    in.position(in.position() + length);
    return taken;
  }
}
