package io.countersign.client.internal.openpgp;

import io.countersign.client.FormatException;
import io.countersign.protocol.thresholdrsa.Octets;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import org.bouncycastle.bcpg.BCPGInputStream;
import org.bouncycastle.bcpg.Packet;
import org.bouncycastle.bcpg.PacketTags;
import org.bouncycastle.bcpg.PublicKeyPacket;
import org.bouncycastle.bcpg.SecretKeyPacket;
import org.bouncycastle.openpgp.PGPSecretKey;

/**
 * Splits what {@code gpg --export-secret-keys} writes into certificates and secrets. Each packet is
 * read by itself, so a subkey whose secret the library cannot parse, such as Kyber, hides no other.
 * Its copies of the secrets cannot be wiped.
 */
public final class SecretExport {
  /** In a key of version 5 or 6, the length of the public numbers comes after six bytes. */
  private static final int LENGTH_OFFSET = 6;

  private final List<KeyPacket> packets;

  /**
   * @param file binary packets
   * @throws FormatException if they are damaged or cut
   */
  public SecretExport(byte[] file) {
    this.packets = KeyPacket.splitBinary(file);
  }

  public boolean hasSecretKey() {
    return packets.stream().anyMatch(one -> one.tag() == PacketTags.SECRET_KEY);
  }

  /** Returns true if one of the secret primary keys has version 4. */
  public boolean hasVersion4() {
    return packets.stream()
        .filter(one -> one.tag() == PacketTags.SECRET_KEY && one.body().length() > 0)
        .anyMatch(one -> one.body().asBuffer().get() == PublicKeyPacket.VERSION_4);
  }

  /**
   * Returns the certificates of the secret keys. They have only subkeys whose binding verifies,
   * which proves that the public part was cut off at the right place.
   *
   * @throws FormatException if there is none that can be read
   */
  public List<OpenPgpCertificate> certificates() {
    List<KeyPacket> bound =
        OpenPgpCertificate.readAll(publicPackets(any -> true)).stream()
            .flatMap(certificate -> certificate.keys().stream())
            .map(key -> KeyPacket.of(key.packet()))
            .toList();
    return OpenPgpCertificate.readAll(publicPackets(bound::contains));
  }

  /** Returns the public parts of the wanted keys, with user IDs, photos and signatures. */
  private byte[] publicPackets(Predicate<KeyPacket> wanted) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    boolean inKey = false;
    boolean inPart = false;
    for (KeyPacket packet : packets) {
      Optional<KeyPacket> kept =
          switch (packet.tag()) {
            case PacketTags.SECRET_KEY, PacketTags.SECRET_SUBKEY ->
                publicPart(packet).filter(wanted);
            case PacketTags.PUBLIC_SUBKEY -> Optional.of(packet).filter(wanted);
            case PacketTags.USER_ID, PacketTags.USER_ATTRIBUTE, PacketTags.SIGNATURE ->
                Optional.of(packet);
            default -> Optional.empty();
          };
      if (packet.tag() == PacketTags.SECRET_KEY || packet.tag() == PacketTags.PUBLIC_KEY) {
        inKey = kept.isPresent();
      }
      if (packet.tag() != PacketTags.SIGNATURE && packet.tag() != PacketTags.TRUST) {
        inPart = kept.isPresent();
      }
      if (inKey && inPart) {
        kept.ifPresent(one -> out.writeBytes(one.asRead()));
      }
    }
    return out.toByteArray();
  }

  /** Returns the public key with which a secret key's packet begins, if its end can be found. */
  private static Optional<KeyPacket> publicPart(KeyPacket secret) {
    int tag =
        secret.tag() == PacketTags.SECRET_KEY ? PacketTags.PUBLIC_KEY : PacketTags.PUBLIC_SUBKEY;
    byte[] body = secret.body().toByteArray();
    try {
      int length =
          body[0] == PublicKeyPacket.VERSION_4
              ? ((PublicKeyPacket) parsed(new KeyPacket(tag, secret.body())))
                  .getEncodedContents()
                  .length
              : LENGTH_OFFSET + Integer.BYTES + ByteBuffer.wrap(body).getInt(LENGTH_OFFSET);
      return length < body.length
          ? Optional.of(new KeyPacket(tag, Octets.of(Arrays.copyOf(body, length))))
          : Optional.empty();
    } catch (IOException | RuntimeException unreadable) {
      return Optional.empty();
    }
  }

  /**
   * Returns each copy of a key's secret, or of the stub that stands for it.
   *
   * @throws FormatException if one cannot be read
   */
  public List<PGPSecretKey> secretsOf(OpenPgpCertificate.Key key) {
    Optional<KeyPacket> own = Optional.of(KeyPacket.of(key.packet()));
    List<PGPSecretKey> all = new ArrayList<>();
    for (KeyPacket packet : packets) {
      if ((packet.tag() == PacketTags.SECRET_KEY || packet.tag() == PacketTags.SECRET_SUBKEY)
          && publicPart(packet).equals(own)) {
        try {
          all.add(new PGPSecretKey((SecretKeyPacket) parsed(packet), key.packet()));
        } catch (IOException | RuntimeException e) {
          // The library's message could quote secret bytes.
          throw new FormatException("a secret key is damaged: export it again");
        }
      }
    }
    return all;
  }

  private static Packet parsed(KeyPacket packet) throws IOException {
    try (BCPGInputStream in = new BCPGInputStream(new ByteArrayInputStream(packet.encoded()))) {
      return in.readPacket();
    }
  }
}
