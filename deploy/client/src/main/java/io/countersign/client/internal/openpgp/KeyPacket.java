package io.countersign.client.internal.openpgp;

import io.countersign.client.FormatException;
import io.countersign.protocol.thresholdrsa.Octets;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.bouncycastle.bcpg.BCPGInputStream;
import org.bouncycastle.bcpg.BCPGOutputStream;
import org.bouncycastle.bcpg.PacketTags;
import org.bouncycastle.bcpg.PublicKeyPacket;
import org.bouncycastle.bcpg.SignaturePacket;
import org.bouncycastle.openpgp.PGPException;
import org.bouncycastle.openpgp.PGPPublicKey;
import org.bouncycastle.openpgp.PGPSignature;
import org.bouncycastle.openpgp.operator.bc.BcKeyFingerprintCalculator;

/**
 * One unparsed packet of an OpenPGP key file. Files are split here, because Bouncy Castle loses its
 * place after a packet that it cannot read, and keyrings hold such packets by other people.
 */
record KeyPacket(int tag, Octets body) {
  /** Returns the packets of a binary file or a keybox, or of all armored blocks in a text. */
  static List<KeyPacket> split(byte[] file) {
    List<KeyPacket> all = new ArrayList<>();
    try {
      for (byte[] block :
          Keybox.recognises(file) ? Keybox.keys(file) : Armor.blocks(file, Armor.PUBLIC_KEY)) {
        for (ByteBuffer in = ByteBuffer.wrap(block); in.hasRemaining(); ) {
          all.add(next(in));
        }
      }
    } catch (IOException | RuntimeException e) {
      throw new FormatException("the OpenPGP key is damaged or cut: export it again");
    }
    return all;
  }

  private static KeyPacket next(ByteBuffer in) throws IOException {
    byte first = in.get();
    int tag = Armor.firstTag(new byte[] {first});
    int length = (first & 0x40) == 0 ? legacyLength(first, in) : length(in);
    if (tag <= 0 || length < 0 || length > in.remaining()) {
      throw new IOException("no packet");
    }
    byte[] body = new byte[length];
    in.get(body);
    return new KeyPacket(tag, Octets.of(body));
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

  /** Returns empty unless it is a readable key or subkey of version 4. */
  Optional<PGPPublicKey> key() {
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
}
