package io.countersign.client.internal.openpgp;

import io.countersign.client.FormatException;
import io.countersign.protocol.thresholdrsa.Octets;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import org.bouncycastle.bcpg.PacketTags;
import org.bouncycastle.bcpg.SignatureSubpacketTags;
import org.bouncycastle.bcpg.sig.EmbeddedSignature;
import org.bouncycastle.bcpg.sig.IssuerKeyID;
import org.bouncycastle.openpgp.PGPException;
import org.bouncycastle.openpgp.PGPPublicKey;
import org.bouncycastle.openpgp.PGPSignature;
import org.bouncycastle.openpgp.operator.PGPDigestCalculator;
import org.bouncycastle.openpgp.operator.bc.BcPGPDigestCalculatorProvider;

/**
 * Re-encodes an OpenPGP certificate so that it holds only what its own keys have signed. A
 * signature covers neither its unhashed area nor its hash prefix (the first two bytes of the
 * digest), so both are rebuilt. Anybody could otherwise put data there, or make a verifier ignore a
 * revocation.
 */
final class CanonicalCertificate {
  /** The version, the type and the two algorithms precede a signature's hashed area. */
  private static final int HASHED_AREA = 4;

  private static final int PREFIX_BYTES = 2;

  private CanonicalCertificate() {}

  /** Returns the primary key, and the user IDs, photos and subkeys that it has signed. */
  static Octets of(OpenPgpCertificate certificate) {
    PGPPublicKey primary = certificate.primary().packet();
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    try {
      List<KeyPacket> packets = KeyPacket.split(certificate.selfSigned());
      byte[] signed = new byte[0];
      Optional<PGPPublicKey> subkey = Optional.empty();
      for (KeyPacket packet : packets) {
        if (packet.tag() != PacketTags.SIGNATURE) {
          signed = packet.hashedUnder(packets.getFirst());
          subkey = packet.tag() == PacketTags.PUBLIC_SUBKEY ? packet.key() : Optional.empty();
          out.write(packet.encoded());
          continue;
        }
        PGPSignature signature = packet.signature().orElseThrow();
        // A designated revoker's signature cannot be verified without that other key.
        if (signature.getKeyID() == primary.getKeyID()) {
          byte[] backSubpacket =
              subkey.isEmpty()
                  ? new byte[0]
                  : backSignatureSubpacket(signature, primary, subkey.get(), signed);
          out.write(rebuilt(packet, signed, backSubpacket).encoded());
        }
      }
    } catch (IOException | PGPException e) {
      throw new FormatException(
          "a self-signature of the OpenPGP key is malformed: export it again");
    }
    return Octets.of(out.toByteArray());
  }

  /**
   * Returns the subpacket that embeds the subkey's back-signature, by which the subkey accepts its
   * primary key. It is empty if there is no valid one, or if the hashed area has it already.
   */
  private static byte[] backSignatureSubpacket(
      PGPSignature binding, PGPPublicKey primary, PGPPublicKey subkey, byte[] signed)
      throws IOException, PGPException {
    Optional<KeyPacket> back = SelfSignatures.backSignature(binding, primary, subkey);
    if (back.isEmpty()) {
      return new byte[0];
    }
    for (var inner :
        binding.getHashedSubPackets().getSubpackets(SignatureSubpacketTags.EMBEDDED_SIGNATURE)) {
      if (Octets.of(inner.getData()).equals(back.get().body())) {
        return new byte[0];
      }
    }
    KeyPacket clean = back.get();
    Optional<PGPSignature> ofVersion4 = clean.signature();
    // Encoding it again drops whatever follows its value. One of version 5 has nothing to drop.
    if (ofVersion4.isPresent()) {
      clean = rebuilt(KeyPacket.split(ofVersion4.get().getEncoded()).get(0), signed, new byte[0]);
    }
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    new EmbeddedSignature(false, false, clean.body().toByteArray()).encode(out);
    return out.toByteArray();
  }

  /**
   * Returns a verified signature with its true hash prefix, and an unhashed area that names the
   * issuer if the hashed one does not.
   *
   * @param signed the keys and the user ID, as they are hashed
   * @param subpackets the rest of the unhashed area
   */
  private static KeyPacket rebuilt(KeyPacket packet, byte[] signed, byte[] subpackets)
      throws IOException, PGPException {
    PGPSignature signature = packet.signature().orElseThrow();
    ByteArrayOutputStream unhashed = new ByteArrayOutputStream();
    if (!signature.getHashedSubPackets().hasSubpacket(SignatureSubpacketTags.ISSUER_KEY_ID)) {
      new IssuerKeyID(false, signature.getKeyID()).encode(unhashed);
    }
    unhashed.write(subpackets);

    PGPDigestCalculator hash =
        new BcPGPDigestCalculatorProvider().get(signature.getHashAlgorithm());
    try (OutputStream input = hash.getOutputStream()) {
      input.write(signed);
      input.write(signature.getSignatureTrailer());
    }

    byte[] body = packet.body().toByteArray();
    int hashedEnd = endOfArea(body, HASHED_AREA);
    int valueStart = endOfArea(body, hashedEnd) + PREFIX_BYTES;
    ByteBuffer out =
        ByteBuffer.allocate(
                hashedEnd + Short.BYTES + unhashed.size() + PREFIX_BYTES + body.length - valueStart)
            .put(body, 0, hashedEnd)
            .putShort((short) unhashed.size())
            .put(unhashed.toByteArray())
            .put(hash.getDigest(), 0, PREFIX_BYTES)
            .put(body, valueStart, body.length - valueStart);
    return new KeyPacket(PacketTags.SIGNATURE, Octets.of(out.array()));
  }

  /** Returns the offset after a subpacket area, which starts with its length in two bytes. */
  private static int endOfArea(byte[] body, int start) {
    return start + Short.BYTES + ByteBuffer.wrap(body).getChar(start);
  }
}
