package io.countersign.client.internal.openpgp;

import io.countersign.client.FormatException;
import io.countersign.protocol.thresholdrsa.Octets;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Date;
import java.util.List;
import java.util.Optional;
import org.bouncycastle.bcpg.BCPGInputStream;
import org.bouncycastle.bcpg.BCPGOutputStream;
import org.bouncycastle.bcpg.PacketTags;
import org.bouncycastle.bcpg.PublicKeyPacket;
import org.bouncycastle.bcpg.PublicSubkeyPacket;
import org.bouncycastle.bcpg.SignaturePacket;
import org.bouncycastle.bcpg.UnknownBCPGKey;
import org.bouncycastle.openpgp.PGPException;
import org.bouncycastle.openpgp.PGPPublicKey;
import org.bouncycastle.openpgp.PGPSignature;
import org.bouncycastle.openpgp.operator.bc.BcKeyFingerprintCalculator;
import org.bouncycastle.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * One unparsed packet of an OpenPGP key file. Files are split here, because Bouncy Castle loses its
 * place after a packet that it cannot read, and keyrings hold such packets by other people.
 *
 * @param header as it was read, or empty. Packets that differ only in it are equal
 */
record KeyPacket(int tag, Octets body, Octets header) {
  static final byte USER_ID_PREFIX = (byte) 0xb4;
  static final byte ATTRIBUTE_PREFIX = (byte) 0xd1;

  KeyPacket(int tag, Octets body) {
    this(tag, body, Octets.EMPTY);
  }

  /** Returns the packet of a key or subkey. */
  static KeyPacket of(PGPPublicKey key) {
    PublicKeyPacket packet = key.getPublicKeyPacket();
    try {
      return new KeyPacket(packet.getPacketTag(), Octets.of(packet.getEncodedContents()));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Returns the packets of a binary file or a keybox, or of all armored blocks in a text. */
  static List<KeyPacket> split(byte[] file) {
    try {
      return (Keybox.recognises(file) ? Keybox.keys(file) : Armor.blocks(file, Armor.PUBLIC_KEY))
          .stream().flatMap(block -> splitBinary(block).stream()).toList();
    } catch (IOException | RuntimeException e) {
      throw damaged();
    }
  }

  static List<KeyPacket> splitBinary(byte[] packets) {
    List<KeyPacket> all = new ArrayList<>();
    try {
      for (ByteBuffer in = ByteBuffer.wrap(packets); in.hasRemaining(); ) {
        all.add(next(in));
      }
    } catch (IOException | RuntimeException e) {
      throw damaged();
    }
    return all;
  }

  private static FormatException damaged() {
    return new FormatException("the OpenPGP key is damaged or cut: export it again");
  }

  private static KeyPacket next(ByteBuffer in) throws IOException {
    int start = in.position();
    byte first = in.get();
    int tag = Armor.firstTag(new byte[] {first});
    int length = (first & 0x40) == 0 ? legacyLength(first, in) : length(in);
    if (tag <= 0 || length < 0 || length > in.remaining()) {
      throw new IOException("no packet");
    }
    byte[] header = new byte[in.position() - start];
    byte[] body = new byte[length];
    in.get(start, header).get(body);
    return new KeyPacket(tag, Octets.of(body), Octets.of(header));
  }

  /** RFC 9580, section 4.2.1. Keys have no partial lengths. */
  private static int length(ByteBuffer in) {
    int first = in.get() & 0xff;
    if (first < 224) {
      return first < 192 ? first : ((first - 192) << 8) + (in.get() & 0xff) + 192;
    }
    return first == 255 ? in.getInt() : -1;
  }

  private static int legacyLength(byte first, ByteBuffer in) {
    return switch (first & 3) {
      case 0 -> in.get() & 0xff;
      case 1 -> in.getChar();
      case 2 -> in.getInt();
      default -> -1;
    };
  }

  /** Writes the legacy header, as gpg does. */
  byte[] encoded() {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (BCPGOutputStream out = new BCPGOutputStream(bytes, tag, body.length(), true)) {
      out.write(body.toByteArray());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return bytes.toByteArray();
  }

  /** Returns its bytes with the header that it had in its file. */
  byte[] asRead() {
    return header.length() == 0
        ? encoded()
        : Arrays.concatenate(header.toByteArray(), body.toByteArray());
  }

  /** Returns true for a key, a subkey, a user ID or a photo. */
  boolean canBeSigned() {
    return switch (tag) {
      case PacketTags.PUBLIC_KEY,
          PacketTags.PUBLIC_SUBKEY,
          PacketTags.USER_ID,
          PacketTags.USER_ATTRIBUTE ->
          true;
      default -> false;
    };
  }

  /** Returns true for a signature that says it revokes a primary key. It is not verified. */
  boolean isKeyRevocation() {
    if (tag != PacketTags.SIGNATURE || body.length() < 3) {
      return false;
    }
    ByteBuffer start = body.asBuffer();
    return start.get(start.get(0) < SignaturePacket.VERSION_4 ? 2 : 1)
        == PGPSignature.KEY_REVOCATION;
  }

  /**
   * Returns what a signature over this part of a certificate hashes before its own fields (RFC
   * 9580, section 5.2.4).
   */
  byte[] hashedUnder(KeyPacket primary) {
    byte[] key = OpenPgpKey.hashed(primary.body.toByteArray());
    byte[] own = body.toByteArray();
    return switch (tag) {
      case PacketTags.PUBLIC_KEY -> key;
      case PacketTags.PUBLIC_SUBKEY -> Arrays.concatenate(key, OpenPgpKey.hashed(own));
      default ->
          Arrays.concatenate(
              key,
              ByteBuffer.allocate(1 + Integer.BYTES)
                  .put(tag == PacketTags.USER_ID ? USER_ID_PREFIX : ATTRIBUTE_PREFIX)
                  .putInt(own.length)
                  .array(),
              own);
    };
  }

  /**
   * Returns a readable key of version 4, or a subkey of version 4 to 6 and of any algorithm. Empty
   * for any other packet.
   */
  Optional<PGPPublicKey> key() {
    return switch (tag) {
      case PacketTags.PUBLIC_KEY -> readableKey();
      case PacketTags.PUBLIC_SUBKEY -> readableKey().or(this::opaqueSubkey);
      default -> Optional.empty();
    };
  }

  /**
   * Returns a subkey whose numbers are not parsed. That is enough to name it, and to sign over it.
   */
  private Optional<PGPPublicKey> opaqueSubkey() {
    try {
      ByteBuffer in = body.asBuffer();
      int version = in.get();
      Date created = Date.from(Instant.ofEpochSecond(Integer.toUnsignedLong(in.getInt())));
      int algorithm = in.get() & 0xff;
      boolean fits =
          switch (version) {
            case 4 -> body.length() <= Character.MAX_VALUE;
            case 5, 6 -> in.getInt() == in.remaining();
            default -> false;
          };
      byte[] material = new byte[in.remaining()];
      in.get(material);
      return fits
          ? Optional.of(
              new PGPPublicKey(
                  new PublicSubkeyPacket(
                      version, algorithm, created, new UnknownBCPGKey(material.length, material)),
                  new BcKeyFingerprintCalculator()))
          : Optional.empty();
    } catch (PGPException | RuntimeException malformed) {
      return Optional.empty();
    }
  }

  /** Returns empty unless it is a key or subkey of version 4 whose numbers the library reads. */
  Optional<PGPPublicKey> readableKey() {
    try (BCPGInputStream in = new BCPGInputStream(new ByteArrayInputStream(encoded()))) {
      return in.readPacket() instanceof PublicKeyPacket key
              && key.getVersion() == PublicKeyPacket.VERSION_4
              && body.equals(Octets.of(key.getEncodedContents()))
          ? Optional.of(new PGPPublicKey(key, new BcKeyFingerprintCalculator()))
          : Optional.empty();
    } catch (IOException | PGPException | RuntimeException unreadable) {
      return Optional.empty();
    }
  }

  /** Returns empty unless it is a readable signature of version 4. */
  Optional<PGPSignature> signature() {
    return tag == PacketTags.SIGNATURE
        ? Signatures.parse(encoded()).stream()
            .filter(one -> one.getVersion() == SignaturePacket.VERSION_4)
            .findFirst()
        : Optional.empty();
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof KeyPacket packet && tag == packet.tag && body.equals(packet.body);
  }

  @Override
  public int hashCode() {
    return 31 * body.hashCode() + tag;
  }
}
