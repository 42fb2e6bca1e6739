package io.countersign.client.internal.openpgp;

import io.countersign.client.FormatException;
import io.countersign.client.internal.DocumentDigests;
import io.countersign.client.internal.SigningKey;
import io.countersign.client.internal.format.DetachedSignatures;
import io.countersign.protocol.evidence.internal.key.KeyType;
import io.countersign.protocol.internal.ed25519.Ed25519Keys;
import io.countersign.protocol.thresholdrsa.Octets;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.security.NoSuchAlgorithmException;
import java.security.PublicKey;
import java.security.interfaces.RSAPublicKey;
import java.security.spec.KeySpec;
import java.security.spec.RSAPublicKeySpec;
import java.security.spec.X509EncodedKeySpec;
import java.time.Instant;
import java.util.Date;
import java.util.Locale;
import org.bouncycastle.asn1.gnu.GNUObjectIdentifiers;
import org.bouncycastle.bcpg.BCPGInputStream;
import org.bouncycastle.bcpg.EdDSAPublicBCPGKey;
import org.bouncycastle.bcpg.PacketTags;
import org.bouncycastle.bcpg.PublicKeyAlgorithmTags;
import org.bouncycastle.bcpg.PublicKeyPacket;
import org.bouncycastle.bcpg.RSAPublicBCPGKey;
import org.bouncycastle.util.Arrays;

/**
 * An RSA or Ed25519 key as an OpenPGP version 4 key.
 *
 * @param created part of the fingerprint, so it must never change
 */
public record OpenPgpKey(PublicKey key, Instant created) {
  /** Stands before a key packet's two-byte length and body wherever these are hashed. */
  static final byte HASH_PREFIX = (byte) 0x99;

  /** Stands before an Ed25519 point (RFC 9580, section 11.2.2). */
  private static final byte POINT_PREFIX = 0x40;

  public static OpenPgpKey of(SigningKey key) {
    return new OpenPgpKey(key.publicKey(), key.created());
  }

  /** Returns the fingerprint as gpg prints it. */
  public String fingerprint() {
    return text(fingerprintOf(hashed()));
  }

  /** Returns true if a file looks like an exported key, armored or binary. */
  public static boolean isKeyFile(byte[] file) {
    return Armor.firstTag(file) == PacketTags.PUBLIC_KEY
        || Keybox.recognises(file)
        || DetachedSignatures.text(file).stripLeading().startsWith(Armor.PUBLIC_KEY);
  }

  /** Returns the number of different primary keys in a file, or 0 if it is damaged. */
  public static long count(byte[] file) {
    try {
      return KeyPacket.split(file).stream()
          .filter(one -> one.tag() == PacketTags.PUBLIC_KEY)
          .distinct()
          .count();
    } catch (FormatException damaged) {
      return 0;
    }
  }

  /** Returns the primary key of the first key in a file. Its certifications are not checked. */
  public static KeySpec read(byte[] file) throws IOException, NoSuchAlgorithmException {
    try (BCPGInputStream packets = new BCPGInputStream(Armor.packets(file, Armor.PUBLIC_KEY))) {
      if (!(packets.readPacket() instanceof PublicKeyPacket packet)) {
        throw new IOException("no public key packet");
      }
      if (packet.getKey() instanceof EdDSAPublicBCPGKey edwards
          && edwards.getCurveOID().equals(GNUObjectIdentifiers.Ed25519)) {
        byte[] point = edwards.getEncodedPoint().toByteArray();
        return new X509EncodedKeySpec(
            Ed25519Keys.of(Arrays.copyOfRange(point, 1, point.length)).getEncoded());
      }
      if (!(packet.getKey() instanceof RSAPublicBCPGKey rsa)) {
        throw new NoSuchAlgorithmException("OpenPGP algorithm " + packet.getAlgorithm());
      }
      return new RSAPublicKeySpec(rsa.getModulus(), rsa.getPublicExponent());
    }
  }

  public PublicKeyPacket packet() {
    return new PublicKeyPacket(
        PublicKeyPacket.VERSION_4,
        switch (KeyType.of(key)) {
          case RSA -> PublicKeyAlgorithmTags.RSA_GENERAL;
          case ED25519 -> PublicKeyAlgorithmTags.EDDSA_LEGACY;
        },
        Date.from(created),
        switch (KeyType.of(key)) {
          case RSA ->
              new RSAPublicBCPGKey(
                  ((RSAPublicKey) key).getModulus(), ((RSAPublicKey) key).getPublicExponent());
          case ED25519 ->
              new EdDSAPublicBCPGKey(
                  GNUObjectIdentifiers.Ed25519,
                  new BigInteger(1, Arrays.prepend(Ed25519Keys.raw(key), POINT_PREFIX)));
        });
  }

  /** Returns the bytes that stand for the key in its fingerprint and in certifications. */
  byte[] hashed() {
    try {
      return hashed(packet().getEncodedContents());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Returns the body of a key packet as it is hashed. Versions 5 and 6 have a longer header. */
  static byte[] hashed(byte[] body) {
    int version = body[0];
    ByteBuffer header =
        version <= PublicKeyPacket.VERSION_4
            ? ByteBuffer.allocate(3).put(HASH_PREFIX).putShort((short) body.length)
            : ByteBuffer.allocate(5).put((byte) (HASH_PREFIX + version - 4)).putInt(body.length);
    return Arrays.concatenate(header.array(), body);
  }

  /** Version 4 prescribes SHA-1. The fingerprint only names a key; no check here relies on it. */
  static Octets fingerprintOf(byte[] hashed) {
    return DocumentDigests.hash(hashed[0] == HASH_PREFIX ? "SHA-1" : "SHA-256", hashed);
  }

  static String text(Octets fingerprint) {
    return fingerprint.hex().toUpperCase(Locale.ROOT);
  }
}
