package io.countersign.client.internal.openpgp;

import io.countersign.client.RingKey;
import io.countersign.client.internal.DocumentDigests;
import io.countersign.client.internal.format.DetachedSignatures;
import io.countersign.protocol.thresholdrsa.Octets;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.security.NoSuchAlgorithmException;
import java.security.interfaces.RSAPublicKey;
import java.security.spec.RSAPublicKeySpec;
import java.time.Instant;
import java.util.Date;
import java.util.Locale;
import org.bouncycastle.bcpg.BCPGInputStream;
import org.bouncycastle.bcpg.PacketTags;
import org.bouncycastle.bcpg.PublicKeyAlgorithmTags;
import org.bouncycastle.bcpg.PublicKeyPacket;
import org.bouncycastle.bcpg.RSAPublicBCPGKey;

/**
 * An RSA key as an OpenPGP version 4 key.
 *
 * @param created part of the fingerprint, so it must never change
 */
public record OpenPgpKey(RSAPublicKey key, Instant created) {
  /** Stands before a key packet's two-byte length and body wherever these are hashed. */
  static final byte HASH_PREFIX = (byte) 0x99;

  public static OpenPgpKey of(RingKey key) {
    return new OpenPgpKey(key.publicKey(), key.created());
  }

  /** Returns the fingerprint as gpg prints it. */
  public String fingerprint() {
    return text(fingerprintOf(hashed()));
  }

  /** Returns true if a file looks like an exported key, armored or binary. */
  public static boolean isKeyFile(byte[] file) {
    return Armor.firstTag(file) == PacketTags.PUBLIC_KEY
        || DetachedSignatures.text(file).stripLeading().startsWith(Armor.PUBLIC_KEY);
  }

  /** Returns the primary key of the first key in a file. Its certifications are not checked. */
  public static RSAPublicKeySpec read(byte[] file) throws IOException, NoSuchAlgorithmException {
    try (BCPGInputStream packets = new BCPGInputStream(Armor.packets(file, Armor.PUBLIC_KEY))) {
      if (!(packets.readPacket() instanceof PublicKeyPacket packet)) {
        throw new IOException("no public key packet");
      }
      if (!(packet.getKey() instanceof RSAPublicBCPGKey rsa)) {
        throw new NoSuchAlgorithmException("OpenPGP algorithm " + packet.getAlgorithm());
      }
      return new RSAPublicKeySpec(rsa.getModulus(), rsa.getPublicExponent());
    }
  }

  PublicKeyPacket packet() {
    return new PublicKeyPacket(
        PublicKeyPacket.VERSION_4,
        PublicKeyAlgorithmTags.RSA_GENERAL,
        Date.from(created),
        new RSAPublicBCPGKey(key.getModulus(), key.getPublicExponent()));
  }

  /** Returns the bytes that stand for the key in its fingerprint and in certifications. */
  byte[] hashed() {
    byte[] body;
    try {
      body = packet().getEncodedContents();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return ByteBuffer.allocate(3 + body.length)
        .put(HASH_PREFIX)
        .putShort((short) body.length)
        .put(body)
        .array();
  }

  /** Version 4 prescribes SHA-1. The fingerprint only names a key; no check here relies on it. */
  static Octets fingerprintOf(byte[] hashed) {
    return DocumentDigests.hash("SHA-1", hashed);
  }

  static String text(Octets fingerprint) {
    return fingerprint.hex().toUpperCase(Locale.ROOT);
  }
}
