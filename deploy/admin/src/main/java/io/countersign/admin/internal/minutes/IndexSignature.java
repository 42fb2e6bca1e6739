package io.countersign.admin.internal.minutes;

import io.countersign.protocol.ceremony.Laptop;
import io.countersign.protocol.engine.IdentitySigner;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.evidence.Jws;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.thresholdrsa.Octets;

/**
 * The payload of the JWS by which a laptop vouches for the {@link MinutesIndex} that it wrote at a
 * meeting of the keys' holders, and so for who was present and for the files to publish. The laptop
 * signs with the key with which it asks for signatures.
 *
 * @param index the SHA-256 of {@code minutes.json}, in hex
 */
record IndexSignature(int v, String index) {
  static final int MAX_CHARS = 4096;

  private static final String TYPE = "countersign-minutes+jws";

  private static IndexSignature of(byte[] index) {
    return new IndexSignature(MinutesIndex.VERSION, Octets.of(index).sha256().hex());
  }

  static String sign(byte[] index, IdentitySigner requester) {
    return Jws.sign(
            "ES256", TYPE, requester.publicKey().serial(), Json.write(of(index)), requester::sign)
        .text();
  }

  /**
   * Requires that a laptop of the ring signed exactly this index.
   *
   * @throws EvidenceException otherwise
   */
  static void verify(String text, byte[] index, Laptop laptop, Ring ring) {
    Ring.Party requester =
        ring.party(laptop.requester())
            .orElseThrow(() ->
                new EvidenceException(
                    MinutesIndex.CHECK, "the ring has no laptop " + laptop.name()));
    Jws jws = Jws.parse(text, TYPE, MAX_CHARS);
    jws.verify("ES256", requester.serial(), requester::verify, "minutes:signature");
    if (!jws.payload().equals(Octets.of(Json.write(of(index))))) {
      throw new EvidenceException(
          "minutes:signature",
          "%s is not the one that %s signed: publish nothing, and copy the minutes again"
              .formatted(MinutesFolder.INDEX, laptop.name()));
    }
  }
}
