package io.countersign.client.internal.openpgp;

import io.countersign.protocol.thresholdrsa.Octets;
import java.io.ByteArrayOutputStream;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.bouncycastle.bcpg.PacketTags;
import org.bouncycastle.openpgp.PGPSignature;
import org.bouncycastle.util.Arrays;

/**
 * Splits a file of exported OpenPGP keys into one file for each key. It verifies nothing, so taking
 * a few keys from a large keyring is quick.
 */
public final class KeyringFile {
  private final Map<String, ByteArrayOutputStream> keys = new HashMap<>();

  /** The revocations of whole keys, which may stand anywhere, as after {@code cat}. */
  private final ByteArrayOutputStream revocations = new ByteArrayOutputStream();

  /**
   * Reads binary or armored keys. Several copies of a key are joined.
   *
   * @throws FormatException if the file is damaged, or holds a secret key
   */
  public KeyringFile(byte[] file) {
    List<KeyPacket> packets = KeyPacket.split(file);
    if (packets.isEmpty() || packets.stream().anyMatch(one -> one.tag() == PacketTags.SECRET_KEY)) {
      var _ = OpenPgpCertificate.readAll(file); // Throws, and names what the file holds.
    }
    ByteArrayOutputStream current = new ByteArrayOutputStream();
    for (KeyPacket packet : packets) {
      if (packet.tag() == PacketTags.PUBLIC_KEY) {
        String fingerprint =
            packet.key().map(key -> OpenPgpKey.text(Octets.of(key.getFingerprint()))).orElse("");
        current = keys.computeIfAbsent(fingerprint, _ -> new ByteArrayOutputStream());
      }
      current.writeBytes(packet.encoded());
      if (isKeyRevocation(packet)) {
        revocations.writeBytes(packet.encoded());
      }
    }
  }

  private static boolean isKeyRevocation(KeyPacket packet) {
    return packet.tag() == PacketTags.SIGNATURE
        && packet.body().length() > 1
        && packet.body().asBuffer().get(1) == PGPSignature.KEY_REVOCATION;
  }

  /** Returns the binary packets of the key whose primary key has this fingerprint. */
  public Optional<byte[]> find(String fingerprint) {
    return Optional.ofNullable(keys.get(fingerprint)).map(ByteArrayOutputStream::toByteArray);
  }

  /**
   * Returns true if the file revokes that key, also with a certificate that follows another key.
   */
  public boolean revokes(String fingerprint) {
    return revocations.size() > 0
        && find(fingerprint)
            .map(key ->
                OpenPgpCertificate.readOne(Arrays.concatenate(key, revocations.toByteArray())))
            .flatMap(key -> key.primary().revocation())
            .isPresent();
  }
}
