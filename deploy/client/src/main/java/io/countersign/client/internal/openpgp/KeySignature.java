package io.countersign.client.internal.openpgp;

import io.countersign.client.FormatException;
import io.countersign.client.ToBeSigned;
import io.countersign.client.internal.DocumentDigests;
import io.countersign.client.internal.SigningKey;
import io.countersign.protocol.evidence.FileSubject;
import io.countersign.protocol.evidence.Purposes;
import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.evidence.internal.key.KeyType;
import io.countersign.protocol.evidence.internal.request.KeySignatures;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.SignatureAlgorithm;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.bouncycastle.bcpg.PublicKeyPacket;
import org.bouncycastle.bcpg.SignaturePacket;
import org.bouncycastle.bcpg.SignatureSubpacket;
import org.bouncycastle.bcpg.sig.SignatureExpirationTime;
import org.bouncycastle.openpgp.PGPSignature;
import org.bouncycastle.util.Arrays;

/**
 * A signature over a key, a user ID or a subkey, before the ring has made its value (RFC 9580,
 * section 5.2.4).
 */
public final class KeySignature {
  /** The start of its request's name. */
  public static final String NAME = KeySignatures.NAME;

  /**
   * The format of the subject that carries the hashed packets, for an Ed25519 key. OpenPGP gives
   * such a key the packets' hash as its message, from which approvers could read nothing.
   */
  public static final String FORMAT = KeySignatures.FORMAT;

  private static final String PACKETS = "packets";

  /** Leaves room for several such signatures in the list of a batch, which holds 1 MiB. */
  private static final int MAX_SHOWN_BYTES = 256 * 1024;

  private final Trailer trailer;
  private final List<SignatureSubpacket> more;
  private final byte[] over;
  private final byte[] hashed;

  /**
   * @param over the keys and the user ID, as they are hashed
   * @param more the hashed subpackets besides the time and the issuer
   */
  KeySignature(
      int type,
      PublicKeyPacket signer,
      SignatureAlgorithm algorithm,
      Instant time,
      byte[] over,
      List<SignatureSubpacket> more)
      throws IOException {
    this(new Trailer(type, algorithm, time, OpenPgpKey.fingerprintOf(over(signer))), over, more);
  }

  private KeySignature(Trailer trailer, byte[] over, List<SignatureSubpacket> more) {
    this.trailer = trailer;
    this.over = over;
    this.more = List.copyOf(more);
    this.hashed = Arrays.concatenate(over, trailer.bytes(more));
  }

  /**
   * Returns the back-signature by which a signing subkey accepts its primary key. The bytes to sign
   * are the same each time.
   */
  public static KeySignature back(
      PublicKeyPacket primary, SigningKey subkey, SignatureAlgorithm algorithm) throws IOException {
    if (subkey.created().isBefore(primary.getTime().toInstant())) {
      throw new FormatException(
          "key %s is older than the primary key, so it cannot be its subkey: make a new one with 'countersign key add NAME --as openpgp'"
              .formatted(subkey.name()));
    }
    PublicKeyPacket own = OpenPgpKey.of(subkey).packet();
    return new KeySignature(
        PGPSignature.PRIMARYKEY_BINDING,
        own,
        algorithm,
        subkey.created(),
        over(primary, own),
        List.of());
  }

  /** Returns the bytes that it hashes. */
  public byte[] hashed() {
    return hashed.clone();
  }

  Instant time() {
    return trailer.time();
  }

  /**
   * Returns the same statement with an earlier date. If it expires, it does so at the same time.
   */
  KeySignature at(Instant time) {
    long longer = Duration.between(time.truncatedTo(ChronoUnit.SECONDS), time()).toSeconds();
    return new KeySignature(
        new Trailer(trailer.type(), trailer.algorithm(), time, trailer.issuer()),
        over,
        more.stream()
            .map(one ->
                one instanceof SignatureExpirationTime life
                    ? new SignatureExpirationTime(life.isCritical(), life.getTime() + longer)
                    : one)
            .toList());
  }

  /** Returns true if a request has room for the bytes that its approvers must see. */
  boolean canBeShown() {
    try {
      return toBeSigned("").size() <= MAX_SHOWN_BYTES;
    } catch (FormatException tooLong) {
      return false;
    }
  }

  static byte[] over(PublicKeyPacket... keys) throws IOException {
    ByteArrayOutputStream all = new ByteArrayOutputStream();
    for (PublicKeyPacket key : keys) {
      all.writeBytes(OpenPgpKey.hashed(key.getEncodedContents()));
    }
    return all.toByteArray();
  }

  /**
   * Returns the bytes for the ring to sign. For an Ed25519 key, the subject carries the hashed
   * packets.
   *
   * @param what a few words for the request's name. Approvers are shown what the signed bytes say,
   *     not these words
   */
  public ToBeSigned toBeSigned(String what) {
    ToBeSigned message = message(NAME + what, trailer.algorithm(), hashed);
    if (KeyType.of(trailer.algorithm()).signsDigest()) {
      return message;
    }
    try {
      return message.withSubject(
          new FileSubject(
              message.name(),
              hashed.length,
              Octets.of(hashed).sha256().hex(),
              FORMAT,
              Map.of(PACKETS, Base64.getEncoder().encodeToString(hashed))));
    } catch (IllegalArgumentException tooLong) {
      throw new FormatException(
          "this signature covers %d bytes, too many to show an Ed25519 key's approvers: use a key of at most 4096 bits that is not DSA, ElGamal or Kyber, or a shorter user ID"
              .formatted(hashed.length));
    }
  }

  private static ToBeSigned message(String name, SignatureAlgorithm algorithm, byte[] hashed) {
    return ToBeSigned.of(
        name,
        Purposes.DOCUMENT,
        algorithm,
        KeyType.of(algorithm).signsDigest()
            ? hashed
            : DocumentDigests.hash("SHA-512", hashed).toByteArray());
  }

  /** Returns the bytes in the subject of an Ed25519 request, if its message is their hash. */
  public static Optional<Octets> behind(SigningRequest request) {
    FileSubject subject = request.subject();
    if (subject == null
        || !subject.format().equals(FORMAT)
        || KeyType.of(request.algorithm()).signsDigest()) {
      return Optional.empty();
    }
    try {
      byte[] stated = Base64.getDecoder().decode(subject.parameters().getOrDefault(PACKETS, ""));
      ToBeSigned own = message(NAME, request.algorithm(), stated);
      return request.matches(own.size(), own.digest())
          ? Optional.of(Octets.of(stated))
          : Optional.empty();
    } catch (IllegalArgumentException notBase64) {
      return Optional.empty();
    }
  }

  /** Returns the finished packet. */
  public byte[] packet(Octets value, List<SignatureSubpacket> unhashed) throws IOException {
    SignaturePacket packet =
        trailer.signature(message(NAME, trailer.algorithm(), hashed), value, more);
    return SignaturePacket.copyOfWith(
            packet,
            Stream.concat(Stream.of(packet.getUnhashedSubPackets()), unhashed.stream())
                .toArray(SignatureSubpacket[]::new))
        .getEncoded();
  }
}
