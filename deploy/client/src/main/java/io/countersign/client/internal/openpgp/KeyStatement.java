package io.countersign.client.internal.openpgp;

import io.countersign.protocol.thresholdrsa.Octets;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.PublicKey;
import java.time.Instant;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.bouncycastle.bcpg.SignatureSubpacket;
import org.bouncycastle.bcpg.SignatureSubpacketInputStream;
import org.bouncycastle.bcpg.SignatureSubpacketTags;
import org.bouncycastle.bcpg.sig.NotationData;
import org.bouncycastle.openpgp.PGPSignature;

/**
 * The meaning of a version 4 signature over a key, read from the bytes that it hashes (RFC 9580,
 * section 5.2.4).
 *
 * @param target the key that it is about: a subkey, or else the primary key
 * @param userId untrusted text; empty unless the act is about one
 * @param rawUserId the bytes of that user ID or photo
 * @param isPhoto true if it is about a photo or another user attribute, which {@code userId} names
 * @param expires of the target
 * @param ends when the signature itself expires
 * @param uses absent if the signature does not limit them
 * @param reason of a revocation; it ends with untrusted text
 * @param unusual the numbers of the subpackets that have a further effect or an unknown one, or
 *     that are too long for their purpose
 */
public record KeyStatement(
    Act act,
    Key primary,
    Key target,
    String userId,
    Octets rawUserId,
    boolean isPhoto,
    Instant time,
    Optional<Instant> expires,
    Optional<Instant> ends,
    Optional<List<String>> uses,
    String reason,
    List<Integer> unusual) {
  /** The signature types, by their effect. */
  public enum Act {
    CERTIFY,
    DESCRIBE,
    BIND,
    ACCEPT_PRIMARY,
    REVOKE,
    REVOKE_SUBKEY,
    REVOKE_USER_ID
  }

  /** A key packet as it is hashed. */
  public record Key(Octets hashed, Instant created) {
    public String fingerprint() {
      return OpenPgpKey.text(OpenPgpKey.fingerprintOf(hashed.toByteArray()));
    }

    /** Returns its algorithm and size, such as {@code RSA-3072}. */
    public String algorithm() {
      return read().name();
    }

    /** Returns true for RSA, DSA and ElGamal below 2048 bits. */
    public boolean isWeak() {
      return read().isWeak();
    }

    private KeyAlgorithm read() {
      byte[] all = hashed.toByteArray();
      int header = all[0] == OpenPgpKey.HASH_PREFIX ? 3 : 5;
      return KeyAlgorithm.of(Octets.of(Arrays.copyOfRange(all, header, all.length)));
    }

    public boolean is(PublicKey material) {
      return Octets.of(new OpenPgpKey(material, created).hashed()).equals(hashed);
    }
  }

  /**
   * The subpacket types that need no warning: this record's fields, issuers, preferences, features
   * and the mark of a primary user ID.
   */
  private static final Set<Integer> USUAL =
      Set.of(2, 3, 9, 27, 29, 16, 33, 11, 21, 22, 23, 34, 39, 30, 25, 32);

  /** The names of the key flags, by bit. */
  private static final List<String> USES =
      List.of("certify", "sign", "encrypt messages", "encrypt storage", "be split", "authenticate");

  private static final int TRAILER_EDGE_BYTES = 6;
  private static final int MAX_FIELD_BYTES = 64;

  /** Leaves room for the back-signature of an RSA-4096 subkey. */
  private static final int MAX_BACK_SIGNATURE_BYTES = 768;

  private static final String SALT_NAME = "salt@notations.sequoia-pgp.org";

  /** Counts a notation's header of 8 bytes, its name, and Sequoia's 32 random bytes. */
  private static final int SALT_BYTES = 8 + SALT_NAME.length() + 32;

  /**
   * Parses the bytes that a key signature hashes. Returns empty unless every byte is accounted for,
   * and has only one reading.
   */
  public static Optional<KeyStatement> of(byte[] hashed) {
    try {
      return act(Trailer.typeEnding(hashed).orElse(0)).isEmpty()
          ? Optional.empty()
          : Optional.of(read(hashed));
    } catch (IOException | RuntimeException malformed) {
      // Bouncy Castle and the buffer report bad lengths in several unchecked types.
      return Optional.empty();
    }
  }

  private static Optional<Act> act(int type) {
    return Optional.ofNullable(
        switch (type) {
          case PGPSignature.DEFAULT_CERTIFICATION,
              PGPSignature.NO_CERTIFICATION,
              PGPSignature.CASUAL_CERTIFICATION,
              PGPSignature.POSITIVE_CERTIFICATION ->
              Act.CERTIFY;
          case PGPSignature.DIRECT_KEY -> Act.DESCRIBE;
          case PGPSignature.SUBKEY_BINDING -> Act.BIND;
          case PGPSignature.PRIMARYKEY_BINDING -> Act.ACCEPT_PRIMARY;
          case PGPSignature.KEY_REVOCATION -> Act.REVOKE;
          case PGPSignature.SUBKEY_REVOCATION -> Act.REVOKE_SUBKEY;
          case PGPSignature.CERTIFICATION_REVOCATION -> Act.REVOKE_USER_ID;
          default -> null;
        });
  }

  private static KeyStatement read(byte[] hashed) throws IOException {
    Act act = act(Trailer.typeEnding(hashed).orElseThrow()).orElseThrow();
    ByteBuffer in = ByteBuffer.wrap(hashed);
    require(in.get(0) == OpenPgpKey.HASH_PREFIX);
    Key primary = key(in);
    Key target =
        Set.of(Act.BIND, Act.ACCEPT_PRIMARY, Act.REVOKE_SUBKEY).contains(act) ? key(in) : primary;
    Octets raw = Octets.of(new byte[0]);
    boolean isPhoto = false;
    if (act == Act.CERTIFY || act == Act.REVOKE_USER_ID) {
      byte prefix = in.get();
      isPhoto = prefix == KeyPacket.ATTRIBUTE_PREFIX;
      require(isPhoto || prefix == KeyPacket.USER_ID_PREFIX);
      raw = Octets.of(take(in, in.getInt()));
    }
    Map<Integer, byte[]> fields = subpackets(in);
    Instant time =
        Instant.ofEpochSecond(
            seconds(fields.getOrDefault(SignatureSubpacketTags.CREATION_TIME, new byte[0])));
    return new KeyStatement(
        act,
        primary,
        target,
        isPhoto ? UserIdText.ofPhoto(raw) : UserIdText.of(raw),
        raw,
        isPhoto,
        time,
        end(fields, SignatureSubpacketTags.KEY_EXPIRE_TIME, target.created()),
        end(fields, SignatureSubpacketTags.EXPIRE_TIME, time),
        Optional.ofNullable(fields.get(SignatureSubpacketTags.KEY_FLAGS)).map(KeyStatement::usesOf),
        reasonOf(fields.getOrDefault(SignatureSubpacketTags.REVOCATION_REASON, new byte[1])),
        fields.keySet().stream().filter(type -> !isUsual(type, fields)).sorted().toList());
  }

  /**
   * Returns true if a subpacket needs no warning. One that approvers are not shown must be short,
   * so that it cannot carry other content past them.
   */
  private static boolean isUsual(int type, Map<Integer, byte[]> fields) {
    int most =
        switch (type) {
          case SignatureSubpacketTags.REVOCATION_REASON -> Integer.MAX_VALUE;
          case SignatureSubpacketTags.EMBEDDED_SIGNATURE -> MAX_BACK_SIGNATURE_BYTES;
          default -> MAX_FIELD_BYTES;
        };
    return USUAL.contains(type) && fields.getOrDefault(type, new byte[0]).length <= most;
  }

  /** Returns the end of the lifetime in a subpacket. Zero means that there is none. */
  private static Optional<Instant> end(Map<Integer, byte[]> fields, int type, Instant start) {
    return Optional.ofNullable(fields.get(type))
        .map(KeyStatement::seconds)
        .filter(life -> life > 0)
        .map(start::plusSeconds);
  }

  /** Reads a key of version 4, or of version 5, whose prefix is the next number. */
  private static Key key(ByteBuffer in) {
    int start = in.position();
    int version = 4 + in.get() - OpenPgpKey.HASH_PREFIX;
    require(version == 4 || version == 5);
    ByteBuffer body = ByteBuffer.wrap(take(in, version == 4 ? in.getChar() : in.getInt()));
    require(body.get() == version);
    int length = in.position() - start;
    return new Key(
        Octets.of(take(in.position(start), length)),
        Instant.ofEpochSecond(Integer.toUnsignedLong(body.getInt())));
  }

  /**
   * Reads the hashed subpackets by type. A usual type that is repeated is refused, because programs
   * differ on which one counts. It skips one salt notation, which sq adds to each signature.
   */
  private static Map<Integer, byte[]> subpackets(ByteBuffer in) throws IOException {
    require(in.getInt(in.limit() - Integer.BYTES) == in.remaining() - TRAILER_EDGE_BYTES);
    in.position(in.position() + TRAILER_EDGE_BYTES - Short.BYTES);
    byte[] area = take(in, Short.toUnsignedInt(in.getShort()));
    require(in.remaining() == TRAILER_EDGE_BYTES);
    Map<Integer, byte[]> fields = new HashMap<>();
    boolean salted = false;
    try (SignatureSubpacketInputStream packets =
        new SignatureSubpacketInputStream(new ByteArrayInputStream(area), area.length)) {
      for (SignatureSubpacket one = packets.readPacket(); one != null; one = packets.readPacket()) {
        if (!salted && isSalt(one)) {
          salted = true;
        } else {
          require(
              fields.put(one.getType(), one.getData()) == null || !USUAL.contains(one.getType()));
        }
      }
    }
    return fields;
  }

  private static boolean isSalt(SignatureSubpacket one) {
    return one instanceof NotationData note
        && !note.isCritical()
        && note.getData().length == SALT_BYTES
        && note.getNotationName().equals(SALT_NAME);
  }

  private static List<String> usesOf(byte[] flags) {
    return BitSet.valueOf(flags).stream()
        .mapToObj(bit -> bit < USES.size() ? USES.get(bit) : "flag " + bit)
        .toList();
  }

  private static String reasonOf(byte[] data) {
    String words =
        switch (data[0]) {
          case 1 -> "superseded";
          case 2 -> "compromised, so its earlier signatures become invalid too";
          case 3 -> "retired";
          case 32 -> "the user ID is no longer valid";
          default -> "none, which counts as compromised";
        };
    return data.length == 1
        ? words
        : words
            + "; comment: "
            + new String(Arrays.copyOfRange(data, 1, data.length), StandardCharsets.UTF_8);
  }

  private static long seconds(byte[] data) {
    require(data.length == Integer.BYTES);
    return Integer.toUnsignedLong(ByteBuffer.wrap(data).getInt());
  }

  private static byte[] take(ByteBuffer in, int length) {
    require(length >= 0 && length <= in.remaining());
    byte[] bytes = new byte[length];
    in.get(bytes);
    return bytes;
  }

  private static void require(boolean holds) {
    if (!holds) {
      throw new IllegalArgumentException("malformed key signature");
    }
  }
}
