package io.countersign.client.internal.openpgp;

import io.countersign.client.ToBeSigned;
import io.countersign.client.internal.format.FormatOptions;
import io.countersign.protocol.evidence.internal.key.KeyType;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.SignatureAlgorithm;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Date;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import org.bouncycastle.bcpg.HashAlgorithmTags;
import org.bouncycastle.bcpg.MPInteger;
import org.bouncycastle.bcpg.PublicKeyAlgorithmTags;
import org.bouncycastle.bcpg.SignaturePacket;
import org.bouncycastle.bcpg.SignatureSubpacket;
import org.bouncycastle.bcpg.SignatureSubpacketTags;
import org.bouncycastle.bcpg.sig.IssuerFingerprint;
import org.bouncycastle.bcpg.sig.IssuerKeyID;
import org.bouncycastle.bcpg.sig.KeyFlags;
import org.bouncycastle.bcpg.sig.PreferredAlgorithms;
import org.bouncycastle.bcpg.sig.SignatureCreationTime;
import org.bouncycastle.openpgp.PGPSignature;

/**
 * The fields of a signature that are hashed after the data (RFC 9580, section 5.2.4). The encoding
 * is fixed, because approvers rebuild it and frozen requests depend on it.
 *
 * @param type the signature type, as in {@link PGPSignature}
 * @param issuer the signing key's fingerprint
 */
record Trailer(int type, SignatureAlgorithm algorithm, Instant time, Octets issuer) {
  static final Map<SignatureAlgorithm, Integer> HASHES =
      Map.of(
          SignatureAlgorithm.RSASSA_PKCS1_V1_5_SHA256, HashAlgorithmTags.SHA256,
          SignatureAlgorithm.RSASSA_PKCS1_V1_5_SHA384, HashAlgorithmTags.SHA384,
          SignatureAlgorithm.RSASSA_PKCS1_V1_5_SHA512, HashAlgorithmTags.SHA512);

  private static final int VERSION = SignaturePacket.VERSION_4;
  private static final int FINGERPRINT_BYTES = 20;

  /** The last bytes of every trailer: the version, 0xff and the length of the rest. */
  private static final int END_BYTES = 6;

  private static final int HASH_OFFSET = 3;
  private static final int TIME_OFFSET = 8;
  private static final int ISSUER_OFFSET = 15;

  /** Returns the trailer of a new signature. Verifiers reject one that is older than its key. */
  static Trailer of(int type, FormatOptions options) {
    options.refusePss("OpenPGP");
    OpenPgpKey key = OpenPgpKey.of(options.key());
    Instant time = options.time().isBefore(key.created()) ? key.created() : options.time();
    return new Trailer(type, options.algorithm(), time, OpenPgpKey.fingerprintOf(key.hashed()));
  }

  /** Returns the trailer that the bytes end with, if it is exactly one that this class writes. */
  static Optional<Trailer> ending(byte[] input) {
    int start = start(input);
    if (start < 0 || input.length - start < ISSUER_OFFSET + FINGERPRINT_BYTES) {
      return Optional.empty();
    }
    byte[] found = Arrays.copyOfRange(input, start, input.length);
    Instant time =
        Instant.ofEpochSecond(Integer.toUnsignedLong(ByteBuffer.wrap(found).getInt(TIME_OFFSET)));
    Octets issuer =
        Octets.of(Arrays.copyOfRange(found, ISSUER_OFFSET, ISSUER_OFFSET + FINGERPRINT_BYTES));
    return algorithm(found[HASH_OFFSET])
        .map(rsa ->
            found[HASH_OFFSET - 1] == PublicKeyAlgorithmTags.EDDSA_LEGACY
                ? SignatureAlgorithm.ED25519
                : rsa)
        .map(algorithm -> new Trailer(found[1] & 0xff, algorithm, time, issuer))
        .filter(trailer -> Arrays.equals(trailer.bytes(), found));
  }

  /** Returns the type of the signature that signing the bytes would make, whoever encoded them. */
  static OptionalInt typeEnding(byte[] input) {
    int start = start(input);
    return start < 0 ? OptionalInt.empty() : OptionalInt.of(input[start + 1] & 0xff);
  }

  private static int start(byte[] input) {
    int end = input.length - END_BYTES;
    if (end < 0 || input[end] != VERSION || input[end + 1] != (byte) 0xff) {
      return -1;
    }
    int length = ByteBuffer.wrap(input).getInt(end + 2);
    return length >= END_BYTES && length <= end && input[end - length] == VERSION
        ? end - length
        : -1;
  }

  static Optional<SignatureAlgorithm> algorithm(int hash) {
    return HASHES.entrySet().stream()
        .filter(entry -> entry.getValue() == hash)
        .map(Map.Entry::getKey)
        .findFirst();
  }

  int hash() {
    return switch (KeyType.of(algorithm)) {
      case RSA -> Objects.requireNonNull(HASHES.get(algorithm));
      case ED25519 -> HashAlgorithmTags.SHA512;
    };
  }

  /**
   * Returns what the key signs for the data and this trailer. The message of Ed25519 is their hash.
   */
  ToBeSigned message(ToBeSigned hashed) {
    return switch (KeyType.of(algorithm)) {
      case RSA -> hashed;
      case ED25519 ->
          ToBeSigned.of(hashed.name(), hashed.purpose(), algorithm, hashed.digest().toByteArray());
    };
  }

  /** Returns that hash, from the result of {@link #message}. */
  Octets digest(ToBeSigned message) {
    return switch (KeyType.of(algorithm)) {
      case RSA -> message.digest();
      case ED25519 -> message.content().orElseThrow();
    };
  }

  byte[] bytes() {
    return bytes(usual());
  }

  /** Returns the trailer with these subpackets after the time and the issuer. */
  byte[] bytes(List<SignatureSubpacket> more) {
    return packet(more, new byte[2], BigInteger.ONE).getSignatureTrailer();
  }

  /** Returns the bytes before this trailer, which they must end with. */
  byte[] data(byte[] input) {
    return Arrays.copyOf(input, input.length - bytes().length);
  }

  /** Returns the finished signature packet. */
  byte[] signature(ToBeSigned signed, Octets value) throws IOException {
    return signature(signed, value, usual()).getEncoded();
  }

  SignaturePacket signature(ToBeSigned signed, Octets value, List<SignatureSubpacket> more) {
    byte[] digestStart = Arrays.copyOf(digest(signed).toByteArray(), 2);
    byte[] bytes = value.toByteArray();
    int half = bytes.length / 2;
    return switch (KeyType.of(algorithm)) {
      case RSA -> packet(more, digestStart, new BigInteger(1, bytes));
      case ED25519 ->
          packet(
              more,
              digestStart,
              new BigInteger(1, bytes, 0, half),
              new BigInteger(1, bytes, half, half));
    };
  }

  private List<SignatureSubpacket> usual() {
    int[] preferred = {
      HashAlgorithmTags.SHA512, HashAlgorithmTags.SHA384, HashAlgorithmTags.SHA256
    };
    return type == PGPSignature.POSITIVE_CERTIFICATION
        ? List.of(
            new KeyFlags(false, KeyFlags.CERTIFY_OTHER | KeyFlags.SIGN_DATA),
            new PreferredAlgorithms(SignatureSubpacketTags.PREFERRED_HASH_ALGS, false, preferred))
        : List.of();
  }

  private SignaturePacket packet(
      List<SignatureSubpacket> more, byte[] digestStart, BigInteger... values) {
    List<SignatureSubpacket> hashed = new ArrayList<>();
    hashed.add(new SignatureCreationTime(false, Date.from(time)));
    hashed.add(new IssuerFingerprint(false, VERSION, issuer.toByteArray()));
    hashed.addAll(more);
    long keyId = ByteBuffer.wrap(issuer.toByteArray()).getLong(FINGERPRINT_BYTES - Long.BYTES);
    return new SignaturePacket(
        type,
        keyId,
        switch (KeyType.of(algorithm)) {
          case RSA -> PublicKeyAlgorithmTags.RSA_GENERAL;
          case ED25519 -> PublicKeyAlgorithmTags.EDDSA_LEGACY;
        },
        hash(),
        hashed.toArray(SignatureSubpacket[]::new),
        new SignatureSubpacket[] {new IssuerKeyID(false, keyId)},
        digestStart,
        Arrays.stream(values).map(MPInteger::new).toArray(MPInteger[]::new));
  }
}
