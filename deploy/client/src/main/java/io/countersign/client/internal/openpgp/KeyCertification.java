package io.countersign.client.internal.openpgp;

import io.countersign.client.FormatException;
import io.countersign.client.ToBeSigned;
import io.countersign.client.internal.SigningKey;
import io.countersign.client.internal.format.FormatOptions;
import io.countersign.protocol.evidence.Purposes;
import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.evidence.internal.request.FirstCertification;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.SignatureAlgorithm;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.PublicKey;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.bouncycastle.bcpg.UserIDPacket;
import org.bouncycastle.openpgp.PGPException;
import org.bouncycastle.openpgp.PGPSignature;
import org.bouncycastle.util.Arrays;

/**
 * A key's signature over itself and a user ID, without which OpenPGP programs do not import it. It
 * is dated at the key's creation, so it is always the same bytes and covers every earlier
 * signature.
 */
public record KeyCertification(SigningKey key, SignatureAlgorithm algorithm, String userId) {
  /** The first line of its description. The others are each a label and a value. */
  public static final String DESCRIPTION =
      "an OpenPGP key certification: it binds a user ID to a key";

  private static final String TITLE = FirstCertification.NAME;

  /** In a hashed key, the prefix, the length and the version come first. */
  private static final int CREATION_TIME_OFFSET = 4;

  /** Stands before a user ID's four-byte length and text where these are hashed. */
  private static final byte USER_ID_PREFIX = (byte) 0xb4;

  /**
   * @throws FormatException if the user ID is empty, too long or has control characters
   */
  public KeyCertification {
    requireUserId(userId);
  }

  static void requireUserId(String userId) {
    if (!FirstCertification.isUserId(userId)) {
      throw new FormatException(
          "a user ID is 1 to 255 bytes of UTF-8 without control characters, such as"
              + " 'Example Releases <releases@example.org>'");
    }
  }

  public ToBeSigned toBeSigned() {
    return trailer().message(whole());
  }

  /** Returns true if the request's name says that it is for a certification. */
  public static boolean isNamedAsOne(SigningRequest request) {
    return request.name().startsWith(TITLE);
  }

  /** Returns a key and a user ID as they are hashed. */
  static byte[] over(byte[] hashedKey, byte[] userId) {
    return Arrays.concatenate(
        hashedKey,
        ByteBuffer.allocate(5).put(USER_ID_PREFIX).putInt(userId.length).array(),
        userId);
  }

  private ToBeSigned whole() {
    byte[] text = userId.getBytes(StandardCharsets.UTF_8);

    return ToBeSigned.of(
        TITLE + key.name() + (key.type().signsDigest() ? "" : ": " + userId),
        Purposes.DOCUMENT,
        algorithm,
        Arrays.concatenate(over(OpenPgpKey.of(key).hashed(), text), trailer().bytes()));
  }

  /** Returns the armored public key that {@code gpg --import} reads. */
  public byte[] attach(Octets signature) throws IOException {
    return Armor.encode(
        Arrays.concatenate(keyAndUserId(), trailer().signature(toBeSigned(), signature)));
  }

  /** Returns true if a file is exactly what {@link #attach} returns. */
  public boolean isExport(byte[] file) {
    try (InputStream in = Armor.packets(file, Armor.PUBLIC_KEY)) {
      byte[] packets = in.readAllBytes();
      int start = keyAndUserId().length;
      List<PGPSignature> found =
          Signatures.parse(
              Arrays.copyOfRange(packets, Math.min(start, packets.length), packets.length));
      return found.size() == 1
          && Arrays.areEqual(file, attach(Octets.of(found.get(0).getSignature())));
    } catch (IOException | PGPException somethingElse) {
      return false;
    }
  }

  private byte[] keyAndUserId() throws IOException {
    return Arrays.concatenate(
        OpenPgpKey.of(key).packet().getEncoded(), new UserIDPacket(userId).getEncoded());
  }

  private Trailer trailer() {
    return Trailer.of(
        PGPSignature.POSITIVE_CERTIFICATION,
        new FormatOptions(key, algorithm, List.of(), key.created(), Map.of()));
  }

  /**
   * Returns true if signing the bytes would make an OpenPGP signature over a key other than this.
   */
  public static boolean isOfAnotherKey(byte[] signingInput, PublicKey own) {
    if (!isOverKey(signingInput)) {
      return false;
    }
    int seconds = ByteBuffer.wrap(signingInput).getInt(CREATION_TIME_OFFSET);
    Instant created = Instant.ofEpochSecond(Integer.toUnsignedLong(seconds));
    byte[] hashed = new OpenPgpKey(own, created).hashed();
    return !Arrays.areEqual(hashed, Arrays.copyOf(signingInput, hashed.length));
  }

  private static boolean isOverKey(byte[] signingInput) {
    return Trailer.typeEnding(signingInput).orElse(0) >= PGPSignature.DEFAULT_CERTIFICATION;
  }

  /** Describes the bytes if signing them would make any OpenPGP signature over a key. */
  static Optional<List<String>> describe(byte[] signingInput) {
    if (!isOverKey(signingInput)) {
      return Optional.empty();
    }
    return Trailer.ending(signingInput)
        .filter(trailer -> trailer.type() == PGPSignature.POSITIVE_CERTIFICATION)
        .flatMap(trailer -> fields(trailer.data(signingInput)))
        .or(() ->
            Optional.of(
                List.of(
                    "an OpenPGP signature over a key, of type 0x%02x"
                        .formatted(Trailer.typeEnding(signingInput).orElseThrow()),
                    "warning: Countersign does not make such requests. It may revoke this"
                        + " key, or let another key sign in its name")));
  }

  private static Optional<List<String>> fields(byte[] data) {
    ByteBuffer buffer = ByteBuffer.wrap(data);
    if (data.length < 3 || data[0] != OpenPgpKey.HASH_PREFIX) {
      return Optional.empty();
    }
    int keyEnd = 3 + Short.toUnsignedInt(buffer.getShort(1));
    int length = data.length - keyEnd - 5;
    if (length < 0 || data[keyEnd] != USER_ID_PREFIX || buffer.getInt(keyEnd + 1) != length) {
      return Optional.empty();
    }
    Octets fingerprint = OpenPgpKey.fingerprintOf(Arrays.copyOf(data, keyEnd));
    return Optional.of(
        List.of(
            DESCRIPTION,
            "key fingerprint: " + OpenPgpKey.text(fingerprint),
            "user ID: " + new String(data, keyEnd + 5, length, StandardCharsets.UTF_8)));
  }
}
