package io.countersign.agent.internal;

import io.countersign.agent.CardException;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.evidence.Name;
import io.countersign.protocol.thresholdrsa.Enc;
import io.countersign.protocol.thresholdrsa.Octets;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.KeyPair;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.SecureRandom;
import java.security.interfaces.RSAPublicKey;
import java.security.spec.PKCS8EncodedKeySpec;
import java.security.spec.X509EncodedKeySpec;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Optional;
import javax.crypto.AEADBadTagException;
import javax.crypto.Cipher;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;

/**
 * The JSON file of a card. The private keys are encrypted with AES-256-GCM under a key that
 * Argon2id (RFC 9106) derives from the PIN. The name and the public keys are readable without the
 * PIN, and authenticated with it. Binary fields are in hex.
 *
 * @param sealed the encrypted length of the RSA key (4 bytes), then both keys as PKCS#8
 */
record SealedCard(
    int v,
    String type,
    String name,
    String userKey,
    String agreementKey,
    Cost argon2id,
    String salt,
    String nonce,
    String sealed) {
  private static final int VERSION = 1;
  private static final String TYPE = "countersign-card";
  private static final int SALT_BYTES = 16;
  private static final int NONCE_BYTES = 12;
  private static final int TAG_BITS = 128;
  private static final HexFormat HEX = HexFormat.of();
  private static final SecureRandom RANDOM = new SecureRandom();

  /** Argon2id's parameters, bounded so that a damaged file cannot exhaust memory or time. */
  record Cost(int memoryKib, int passes, int lanes) {
    /** Half the memory and twice the passes of RFC 9106, section 4, to fit a 64 MiB heap. */
    static final Cost DEFAULT = new Cost(32 * 1024, 6, 4);

    boolean isBounded() {
      return memoryKib >= 64
          && memoryKib <= DEFAULT.memoryKib
          && passes >= 1
          && passes <= 16
          && lanes >= 1
          && lanes <= 8;
    }
  }

  static SealedCard seal(String name, CardKeys keys, char[] pin, Cost cost) {
    SealedCard header =
        new SealedCard(
            VERSION,
            TYPE,
            name,
            HEX.formatHex(keys.signature().getPublic().getEncoded()),
            HEX.formatHex(keys.agreement().getPublic().getEncoded()),
            cost,
            random(SALT_BYTES),
            random(NONCE_BYTES),
            "");
    byte[] rsa = keys.signature().getPrivate().getEncoded();
    byte[] ec = keys.agreement().getPrivate().getEncoded();
    byte[] plain =
        ByteBuffer.allocate(Integer.BYTES + rsa.length + ec.length)
            .putInt(rsa.length)
            .put(rsa)
            .put(ec)
            .array();
    try {
      return header.with(header.cipher(Cipher.ENCRYPT_MODE, pin).doFinal(plain));
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("this Java runtime cannot encrypt a card", e);
    } finally {
      erase(rsa, ec, plain);
    }
  }

  private SealedCard with(byte[] ciphertext) {
    return new SealedCard(
        v, type, name, userKey, agreementKey, argon2id, salt, nonce, HEX.formatHex(ciphertext));
  }

  /** Parses the text of a file. */
  static SealedCard parse(Path file, String text) {
    if (!text.contains('"' + TYPE + '"')) {
      throw new CardException(
          file + " is not a card, or is damaged: name the file that 'countersign card new' made");
    }
    byte[] json = text.getBytes(StandardCharsets.UTF_8);
    try {
      var _ = Json.version("card", json, VERSION);
    } catch (EvidenceException later) {
      throw new CardException(file + " is a newer " + later.getMessage(), later);
    }
    try {
      SealedCard card = Json.read("card", json, SealedCard.class);
      if (card.v != VERSION || !card.type.equals(TYPE) || !card.argon2id.isBounded()) {
        throw new EvidenceException("card", "a field is out of range");
      }
      Name.require("agent", card.name);
      return card;
    } catch (EvidenceException e) {
      throw CardFile.damaged(file, e);
    }
  }

  byte[] encoded() {
    try {
      return (Json.pretty().writeValueAsString(this) + "\n").getBytes(StandardCharsets.UTF_8);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  PublicCard publicData(Path file) {
    try {
      return new PublicCard(
          name,
          (RSAPublicKey) publicKey("RSA", userKey),
          Optional.of(publicKey("EC", agreementKey)));
    } catch (GeneralSecurityException | IllegalArgumentException e) {
      throw CardFile.damaged(file, e);
    }
  }

  CardKeys unseal(Path file, char[] pin) {
    byte[] plain = new byte[0];
    try {
      plain = cipher(Cipher.DECRYPT_MODE, pin).doFinal(HEX.parseHex(sealed));
      int split = Integer.BYTES + ByteBuffer.wrap(plain).getInt();
      return new CardKeys(
          new KeyPair(publicKey("RSA", userKey), privateKey("RSA", plain, Integer.BYTES, split)),
          new KeyPair(publicKey("EC", agreementKey), privateKey("EC", plain, split, plain.length)));
    } catch (AEADBadTagException e) {
      throw new CardException(
          "wrong PIN for card "
              + file
              + " (or the file was altered). If the PIN is lost, make a new card and have it"
              + " enrolled with 'countersign member replace-card'",
          e);
    } catch (GeneralSecurityException | IllegalArgumentException e) {
      throw CardFile.damaged(file, e);
    } finally {
      erase(plain);
    }
  }

  private Cipher cipher(int mode, char[] pin) throws GeneralSecurityException {
    byte[] key = PinHash.of(argon2id, Octets.of(HEX.parseHex(salt))).derive(pin);
    try {
      Cipher cipher = Cipher.getInstance("AES/GCM/NoPadding");
      cipher.init(
          mode, new SecretKeySpec(key, "AES"), new GCMParameterSpec(TAG_BITS, HEX.parseHex(nonce)));
      Enc header = new Enc().text("countersign/card/1").text(name).text(userKey).text(agreementKey);
      cipher.updateAAD(header.toOctets().toByteArray());
      return cipher;
    } finally {
      erase(key);
    }
  }

  private static PublicKey publicKey(String algorithm, String hex) throws GeneralSecurityException {
    return KeyFactory.getInstance(algorithm)
        .generatePublic(new X509EncodedKeySpec(HEX.parseHex(hex)));
  }

  private static PrivateKey privateKey(String algorithm, byte[] plain, int from, int to)
      throws GeneralSecurityException {
    byte[] pkcs8 = Arrays.copyOfRange(plain, from, to);
    try {
      return KeyFactory.getInstance(algorithm).generatePrivate(new PKCS8EncodedKeySpec(pkcs8));
    } finally {
      erase(pkcs8);
    }
  }

  private static String random(int length) {
    byte[] bytes = new byte[length];
    RANDOM.nextBytes(bytes);
    return HEX.formatHex(bytes);
  }

  private static void erase(byte[]... secrets) {
    for (byte[] secret : secrets) {
      Arrays.fill(secret, (byte) 0);
    }
  }
}
