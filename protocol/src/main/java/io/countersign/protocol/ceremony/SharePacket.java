package io.countersign.protocol.ceremony;

import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.thresholdrsa.DealtShare;
import io.countersign.protocol.thresholdrsa.PublicRecord;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;

/**
 * The plaintext format of one device's share of a key, before encryption as {@link SealedOctets}: a
 * 4-byte length, the {@link ShareDescription} as JSON, then each family's rows.
 *
 * <p>Secrets: the rows. Callers wipe the packet.
 */
public final class SharePacket {
  private SharePacket() {}

  /** Encodes a packet, which the caller wipes. */
  public static byte[] pack(ShareDescription description, List<DealtShare> shares) {
    byte[] text = Json.write(description);
    int length = description.parts().stream().mapToInt(part -> part.rows() * part.octets()).sum();
    ByteBuffer packet = ByteBuffer.allocate(Integer.BYTES + text.length + length);
    packet.putInt(text.length).put(text);
    for (DealtShare share : shares) {
      for (int row = 0; row < share.size(); row++) {
        byte[] octets = share.octets(row);
        packet.put(octets);
        Arrays.fill(octets, (byte) 0);
      }
    }
    return packet.array();
  }

  /**
   * Decodes one share per family, not yet verified against the public data. The caller closes the
   * shares and wipes the packet.
   *
   * @param wanted the description that the device derived itself
   * @throws EvidenceException {@code ceremony:share} if the packet does not match it
   */
  public static List<DealtShare> unpack(
      ShareDescription wanted, Collection<PublicRecord> records, byte[] octets) {
    byte[] text = Json.write(wanted);
    int length = wanted.parts().stream().mapToInt(part -> part.rows() * part.octets()).sum();
    ByteBuffer packet = ByteBuffer.wrap(octets);
    if (octets.length != Integer.BYTES + text.length + length
        || packet.getInt() != text.length
        || !packet.slice(Integer.BYTES, text.length).equals(ByteBuffer.wrap(text))) {
      throw new EvidenceException(
          "ceremony:share", "the share's description does not match the plan");
    }
    packet.position(Integer.BYTES + text.length);
    List<DealtShare> shares = new ArrayList<>();
    for (PublicRecord record : records) {
      List<byte[]> rows = new ArrayList<>();
      for (int row = 0; row < record.phf().size(); row++) {
        byte[] secret = new byte[record.modulusOctets()];
        packet.get(secret);
        rows.add(secret);
      }
      shares.add(DealtShare.received(record, wanted.index(), rows));
    }
    return shares;
  }
}
