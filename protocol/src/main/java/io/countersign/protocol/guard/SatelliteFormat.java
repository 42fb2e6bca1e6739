package io.countersign.protocol.guard;

import io.countersign.protocol.engine.DerivedKey;
import io.countersign.protocol.thresholdrsa.Enc;
import io.countersign.protocol.thresholdrsa.Octets;
import java.nio.ByteBuffer;
import java.util.HexFormat;

/**
 * The layout and key derivation of datagrams between a device and a satellite.
 *
 * <pre>
 *   bytes  field
 *   1      version, 2
 *   1      kind: 17 question, 18 answer
 *   16     serial of the sender's identity key
 *   16     nonce of the question
 *   question:  AES-256-GCM (nonce = 12 zeros, AAD = the 34 header bytes) of 190 zeros; tag 16
 *   answer:    12 random bytes || AES-256-GCM (nonce = those, AAD = the 46 preceding bytes) of
 *              on 1 || number 8 || P-256 signature 64 || log checkpoint 104; tag 16
 * </pre>
 *
 * <p>A question is longer than its answer, so a satellite cannot amplify traffic. The kind byte
 * distinguishes both from heartbeats. Each question and its answer have their own keys: HKDF({@link
 * PairSecret}, salt = nonce, info = Enc(label, satellite, device, hash of record 0)), with the
 * label "countersign/satellite-question" or "countersign/satellite-answer".
 */
final class SatelliteFormat {
  static final int VERSION = 2;
  static final int QUESTION_KIND = 17;
  static final int ANSWER_KIND = 18;
  static final int SERIAL = 16;
  static final int NONCE = 16;
  static final int HEADER = 2 + SERIAL + NONCE;
  static final int GCM_NONCE = 12;
  static final int TAG = 16;
  static final int SIGNATURE = 64;
  static final int WORD = 1 + Long.BYTES;
  static final int PADDING = 190;
  static final int QUESTION = HEADER + PADDING + TAG;
  static final int ANSWER = HEADER + GCM_NONCE + WORD + SIGNATURE + CheckpointFormat.OCTETS + TAG;

  private SatelliteFormat() {}

  static byte[] header(int kind, String serial, Octets nonce) {
    return ByteBuffer.allocate(HEADER)
        .put((byte) VERSION)
        .put((byte) kind)
        .put(HexFormat.of().parseHex(serial))
        .put(nonce.toByteArray())
        .array();
  }

  static String serial(byte[] datagram) {
    return HexFormat.of().formatHex(datagram, 2, 2 + SERIAL);
  }

  static Octets nonce(byte[] datagram) {
    byte[] nonce = new byte[NONCE];
    ByteBuffer.wrap(datagram).position(2 + SERIAL).get(nonce);
    return Octets.of(nonce);
  }

  /** Derives the key for one question. The caller closes it. */
  static DerivedKey questionKey(
      DerivedKey pair, Octets nonce, String satellite, String device, Octets record) {
    return key("countersign/satellite-question", pair, nonce, satellite, device, record);
  }

  /** Derives the key for the answers to one question. The caller closes it. */
  static DerivedKey answerKey(
      DerivedKey pair, Octets nonce, String satellite, String device, Octets record) {
    return key("countersign/satellite-answer", pair, nonce, satellite, device, record);
  }

  private static DerivedKey key(
      String domain,
      DerivedKey pair,
      Octets nonce,
      String satellite,
      String device,
      Octets record) {
    Octets info =
        new Enc().text(domain).text(satellite).text(device).octets(record.toByteArray()).toOctets();
    return pair.derive(nonce.toByteArray(), info.toByteArray());
  }

  static byte[] word(boolean on, long number) {
    return ByteBuffer.allocate(WORD).put((byte) (on ? 1 : 0)).putLong(number).array();
  }

  /** Returns the bytes that the satellite signs, bound to one question, device and ring. */
  static byte[] signed(String satellite, String device, Octets record, Octets nonce, byte[] word) {
    return new Enc()
        .text("countersign/satellite-word")
        .text(satellite)
        .text(device)
        .octets(record.toByteArray())
        .octets(nonce.toByteArray())
        .octets(word)
        .toOctets()
        .toByteArray();
  }
}
