package io.countersign.client.internal.openpgp;

import io.countersign.client.FormatException;
import io.countersign.client.internal.RingAccess;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Jws;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingRecord;
import io.countersign.protocol.evidence.Role;
import io.countersign.protocol.evidence.internal.request.RequesterRights;
import io.countersign.protocol.thresholdrsa.Octets;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import org.bouncycastle.bcpg.PacketTags;
import org.bouncycastle.util.Arrays;

/**
 * Writes and reads a whole OpenPGP certificate under a requester's signature. Other people's
 * certifications cannot be verified without their keys, so this signature is what stops a
 * coordinator from adding its own. Readers accept the signature only from a requester who may use
 * the admin key.
 *
 * <p>The copy is a JWS in a private packet, which follows the self-signed packets in the ring's
 * copy. Its payload is a version byte and the certificate.
 */
public final class SignedCopy {
  private static final String TYPE = "countersign-openpgp-copy+jws";
  private static final int TAG = PacketTags.EXPERIMENTAL_1;
  private static final byte VERSION = 1;

  /** The most that a coordinator stores for a key. */
  private static final int MAX_BYTES = 256 * 1024;

  private SignedCopy() {}

  /**
   * Returns the self-signed packets with a signed copy of the whole. Empty if this requester's
   * signature would not count, or the ring has no room.
   */
  static Optional<Octets> upload(RingAccess access, OpenPgpCertificate whole) {
    byte[] payload = Arrays.prepend(whole.encoded(), VERSION);
    if (payload.length > MAX_BYTES) {
      return Optional.empty();
    }
    Jws signed = access.signed(TYPE, payload);
    Octets text = Octets.of(signed.text().getBytes(StandardCharsets.US_ASCII));
    return signer(access.ring(), signed)
        .flatMap(any -> appended(whole.selfSigned(), new KeyPacket(TAG, text)));
  }

  /**
   * Returns what a coordinator stores: the self-signed packets, and the last signed copy if there
   * is room for it.
   *
   * @param copies holds the stored packets and then the uploaded ones, from which {@code
   *     certificate} was read
   */
  public static Octets stored(OpenPgpCertificate certificate, Octets copies) {
    byte[] own = certificate.selfSigned();
    return last(copies).flatMap(copy -> appended(own, copy)).orElse(Octets.of(own));
  }

  /**
   * Returns the whole certificate from a coordinator's answer, if a requester who may use the admin
   * key has signed it.
   */
  static Optional<OpenPgpCertificate> in(Ring ring, Octets stored) {
    try {
      return last(stored)
          .map(packet -> new String(packet.body().toByteArray(), StandardCharsets.US_ASCII))
          .map(text -> Jws.parse(text, TYPE, MAX_BYTES))
          .filter(signed -> verifies(ring, signed))
          .map(signed -> signed.payload().toByteArray())
          .filter(payload -> payload.length > 0 && payload[0] == VERSION)
          .map(payload ->
              OpenPgpCertificate.readOne(Arrays.copyOfRange(payload, 1, payload.length)));
    } catch (EvidenceException | FormatException forgedOrDamaged) {
      return Optional.empty();
    }
  }

  private static boolean verifies(Ring ring, Jws signed) {
    Optional<Ring.Party> signer = signer(ring, signed);
    signer.ifPresent(one -> signed.verify("ES256", one.serial(), one::verify, "jws"));
    return signer.isPresent();
  }

  private static Optional<Ring.Party> signer(Ring ring, Jws signed) {
    return ring.submitters().stream()
        .filter(one -> one.role() == Role.REQUESTER && one.serial().equals(signed.keyId()))
        .filter(one -> RequesterRights.hasKey(ring.policy(), one.name(), RingRecord.SWA))
        .findFirst();
  }

  private static Optional<KeyPacket> last(Octets file) {
    return KeyPacket.split(file.toByteArray()).stream()
        .filter(packet -> packet.tag() == TAG)
        .reduce((earlier, later) -> later);
  }

  private static Optional<Octets> appended(byte[] selfSigned, KeyPacket copy) {
    return Optional.of(Octets.of(Arrays.concatenate(selfSigned, copy.encoded())))
        .filter(both -> both.length() <= MAX_BYTES);
  }
}
