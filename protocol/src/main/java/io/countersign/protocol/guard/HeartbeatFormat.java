package io.countersign.protocol.guard;

import io.countersign.protocol.engine.DerivedKey;
import io.countersign.protocol.thresholdrsa.Enc;
import io.countersign.protocol.thresholdrsa.Octets;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HexFormat;

/**
 * The layout and key derivation of heartbeat datagrams.
 *
 * <pre>
 *   bytes  field
 *   1      version, 1
 *   1      kind: 1 signed, 2 sequence, 3 log checkpoint
 *   16     serial of the source's identity key
 *   16     incarnation of the source
 *   8      counter
 *   signed:     AES-256-GCM (nonce = 4 zeros || counter, AAD = the 42 header bytes) of
 *               epoch 8 || issued 8 || software 32 || P-256 signature 64; then the tag, 16
 *   checkpoint: the source's log checkpoint, 104, encrypted the same way; not a heartbeat
 *   sequence:   position 8 || epoch 8 || issued 8 || software 32 || value 32 || pass 16
 * </pre>
 *
 * <p>Each key is HKDF({@link PairSecret}, salt = incarnation, info = Enc(label, source, device)):
 *
 * <pre>
 *   "countersign/beat-key"       the AES-GCM key
 *   "countersign/beat-sequence"  k, the seed of the sequence:
 *       c_i     = HMAC(k, "segment" || i)  if i starts a segment
 *       c_i+1   = HMAC(c_i, "next")        within a segment
 *       value_i = HMAC(c_i, "value" || the preceding bytes of the datagram)
 *   "countersign/beat-pass"      pass = first 16 bytes of the HMAC of the preceding bytes
 * </pre>
 *
 * <p>The chain restarts every {@link HmacRatchet#SEGMENT} positions, so a device can catch up after
 * a long absence. The pass has constant cost and is checked before a chain is walked.
 */
final class HeartbeatFormat {
  static final int VERSION = 1;
  static final int LIFE = 16;
  static final int SERIAL = 16;
  static final int HEADER = 2 + SERIAL + LIFE + 8;
  static final int SIGNATURE = 64;
  static final int TAG = 16;
  static final int HASH = 32;
  static final int VALUE = DerivedKey.OCTETS;
  static final int BODY = 8 + 8 + HASH;
  static final int SIGNED = HEADER + BODY + SIGNATURE + TAG;
  static final int HEAD_KIND = 3;
  static final int HEAD = HEADER + CheckpointFormat.OCTETS + TAG;
  static final int PASS = 16;
  static final int SEQUENCE = HEADER + 8 + BODY + VALUE + PASS;

  private HeartbeatFormat() {}

  static byte[] header(int kind, String serial, Octets life, long counter) {
    return ByteBuffer.allocate(HEADER)
        .put((byte) VERSION)
        .put((byte) kind)
        .put(HexFormat.of().parseHex(serial))
        .put(life.toByteArray())
        .putLong(counter)
        .array();
  }

  static byte[] body(long epoch, long issued, Octets software) {
    return ByteBuffer.allocate(BODY)
        .putLong(epoch)
        .putLong(issued)
        .put(software.toByteArray())
        .array();
  }

  /**
   * Returns the bytes that the source signs. They include both names, so no other device accepts
   * them.
   */
  static byte[] signed(String source, String device, byte[] header, byte[] body) {
    return new Enc()
        .text("countersign/beat")
        .text(source)
        .text(device)
        .octets(header)
        .octets(body)
        .toOctets()
        .toByteArray();
  }

  /**
   * Derives the AES-GCM key for signed heartbeats. The caller closes it, like the two keys below.
   */
  static DerivedKey sealingKey(DerivedKey pair, Octets life, String source, String device) {
    return key("countersign/beat-key", pair, life, source, device);
  }

  static DerivedKey sequenceKey(DerivedKey pair, Octets life, String source, String device) {
    return key("countersign/beat-sequence", pair, life, source, device);
  }

  static DerivedKey passKey(DerivedKey pair, Octets life, String source, String device) {
    return key("countersign/beat-pass", pair, life, source, device);
  }

  /** Computes the pass, a truncated HMAC of all preceding bytes of the datagram. */
  static byte[] pass(DerivedKey key, byte[] before) {
    return Arrays.copyOf(key.hmac(before), PASS);
  }

  private static DerivedKey key(
      String domain, DerivedKey pair, Octets life, String source, String device) {
    Octets info = new Enc().text(domain).text(source).text(device).toOctets();
    return pair.derive(life.toByteArray(), info.toByteArray());
  }

  static byte[] nonce(long counter) {
    return ByteBuffer.allocate(12).putInt(0).putLong(counter).array();
  }
}
