package io.countersign.agent;

import io.countersign.agent.internal.CardFile;
import io.countersign.protocol.evidence.Name;
import io.countersign.protocol.evidence.Ring;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.interfaces.RSAPrivateCrtKey;
import java.security.interfaces.RSAPublicKey;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A software card: an approver's RSA key in a PIN-protected PKCS#12 file. It signs only RS256, and
 * verifies each signature before returning it, because a faulty one could reveal the key's primes.
 *
 * <p>Holds the private key in memory until {@link #close()}. A copy of the file is only as safe as
 * its PIN is hard to guess; the launcher generates PINs at random. Thread-safe.
 */
public final class Card implements ApproverCard {
  /** The minimum size of a card's key. */
  public static final int MIN_BITS = 2048;

  private final String name;
  private final RSAPublicKey publicKey;
  private volatile @Nullable Rs256 rs256;

  private Card(String name, RSAPublicKey publicKey, Rs256 rs256) {
    this.name = name;
    this.publicKey = publicKey;
    this.rs256 = rs256;
  }

  /**
   * Creates a card file with mode 0600 and syncs it. Never overwrites an existing file.
   *
   * @param name the agent's name
   * @param pin the PIN, which the caller erases
   * @param pair the agent's RSA key
   * @throws CardException if the file exists or cannot be written, or the key is not RSA with at
   *     least {@link #MIN_BITS} bits
   */
  public static void create(Path file, String name, char[] pin, KeyPair pair) {
    Name.require("agent", name);
    if (!(pair.getPrivate() instanceof RSAPrivateCrtKey)
        || !(pair.getPublic() instanceof RSAPublicKey key)) {
      throw new CardException("a card needs an RSA private key that includes its primes");
    }
    requireSize(file, key);
    CardFile.write(file, name, pin, pair);
  }

  /**
   * Unlocks a card.
   *
   * @param name the agent to whom the card must belong
   * @param pin the PIN, which the caller erases
   * @throws CardException if the file is missing, readable by others or damaged, the PIN is wrong,
   *     or the card is another agent's
   */
  public static Card open(Path file, String name, char[] pin) {
    KeyPair pair = CardFile.read(file, name, pin);
    RSAPublicKey publicKey = (RSAPublicKey) pair.getPublic();
    requireSize(file, publicKey);
    try {
      Card card = new Card(name, publicKey, new Rs256(pair));
      card.sign(name.getBytes(StandardCharsets.US_ASCII));
      return card;
    } catch (GeneralSecurityException | IllegalStateException e) {
      throw new CardException(
          "card "
              + file
              + " holds a key that does not belong to its certificate: restore it from a backup",
          e);
    }
  }

  /**
   * Creates an in-memory card.
   *
   * @throws CardException if the key pair cannot be used for signing
   */
  public static Card of(String name, KeyPair pair) {
    try {
      return new Card(name, (RSAPublicKey) pair.getPublic(), new Rs256(pair));
    } catch (GeneralSecurityException e) {
      throw new CardException("the card of " + name + " has no key that can sign", e);
    }
  }

  /**
   * Returns the manufacturer's certificate chain in DER, starting with the certificate of the
   * card's key. Self-signed certificates are left out, so the list is empty for a card without a
   * manufacturer.
   *
   * @param pin the PIN, which the caller erases
   * @throws CardException as {@link #open} does
   */
  public static List<byte[]> made(Path file, String name, char[] pin) {
    return CardFile.issuedCertificates(file, name, pin);
  }

  @Override
  public String name() {
    return name;
  }

  @Override
  public RSAPublicKey publicKey() {
    return publicKey;
  }

  @Override
  public String serial() {
    return Ring.serial(publicKey);
  }

  /**
   * Signs with RSASSA-PKCS1-v1_5 and SHA-256. Takes about a millisecond, so do not call it on an
   * actor's dispatcher.
   *
   * @throws IllegalStateException if the card is closed or its signature does not verify
   */
  @Override
  public byte[] sign(byte[] bytes) {
    Rs256 key = rs256;
    if (key == null) {
      throw new IllegalStateException("the card of " + name + " was closed");
    }
    return key.sign(bytes);
  }

  /** Drops the reference to the private key. Idempotent. */
  @Override
  public void close() {
    rs256 = null;
  }

  @Override
  public String toString() {
    return "Card[" + name + "]";
  }

  private static void requireSize(Path file, RSAPublicKey key) {
    int bits = key.getModulus().bitLength();
    if (bits < MIN_BITS) {
      throw new CardException(
          "card "
              + file
              + " has a key of "
              + bits
              + " bits, at least "
              + MIN_BITS
              + " are required");
    }
  }
}
