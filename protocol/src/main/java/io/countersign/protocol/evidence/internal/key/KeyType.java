package io.countersign.protocol.evidence.internal.key;

import io.countersign.protocol.evidence.ContentKind;
import io.countersign.protocol.evidence.KeyRecord;
import io.countersign.protocol.evidence.Name;
import io.countersign.protocol.evidence.Purposes;
import io.countersign.protocol.evidence.RecordKeys;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.internal.form.Feature;
import io.countersign.protocol.evidence.internal.form.Versions;
import io.countersign.protocol.internal.ed25519.Ed25519Keys;
import io.countersign.protocol.internal.ed25519.Point;
import io.countersign.protocol.internal.x509.Certificates;
import io.countersign.protocol.thresholdrsa.BigEndian;
import io.countersign.protocol.thresholdrsa.Family;
import io.countersign.protocol.thresholdrsa.PublicRecord;
import io.countersign.protocol.thresholdrsa.SignatureAlgorithm;
import io.countersign.protocol.thresholdrsa.SigningMode;
import java.math.BigInteger;
import java.security.PublicKey;
import java.security.interfaces.RSAPublicKey;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.bouncycastle.asn1.x509.AlgorithmIdentifier;

/**
 * The signature scheme of a ring's key, with all that depends on it outside the arithmetic. Choose
 * by it in a switch expression without a default, so that the compiler finds what a further scheme
 * lacks.
 */
public enum KeyType {
  RSA,
  ED25519;

  /** The size that plans and views give for an Ed25519 key. */
  public static final int ED25519_BITS = 256;

  public static final String IMPORT_NEEDS_UPGRADE =
      "an imported Ed25519 key needs records of version 6: run 'countersign ring upgrade' first";

  public static KeyType of(KeyRecord key) {
    return ofFamilies(key.families().keySet());
  }

  public static KeyType of(Family family) {
    return switch (family) {
      case MULT, ADD, PLAIN, POLY, POLYZ -> RSA;
      case FROST -> ED25519;
    };
  }

  public static KeyType of(SignatureAlgorithm algorithm) {
    return switch (algorithm) {
      case RSASSA_PKCS1_V1_5_SHA256, RSASSA_PKCS1_V1_5_SHA384, RSASSA_PKCS1_V1_5_SHA512 -> RSA;
      case RSASSA_PSS_SHA256, RSASSA_PSS_SHA384, RSASSA_PSS_SHA512 -> RSA;
      case ED25519 -> ED25519;
    };
  }

  public static KeyType of(Ring.KeySet key) {
    return of(key.record());
  }

  /**
   * Returns the type of a public key.
   *
   * @throws IllegalArgumentException if the key is neither RSA nor Ed25519
   */
  public static KeyType of(PublicKey key) {
    if (key instanceof RSAPublicKey) {
      return RSA;
    }
    if (Ed25519Keys.isEd25519(key)) {
      return ED25519;
    }
    throw new IllegalArgumentException(
        "unknown key type " + key.getAlgorithm() + ": give an RSA or Ed25519 key");
  }

  /**
   * Returns the type of a key with these sharing families.
   *
   * @throws IllegalArgumentException unless there are some, and all are known and of one type
   */
  public static KeyType ofFamilies(Set<String> labels) {
    List<KeyType> types =
        labels.stream().map(label -> of(Family.fromLabel(label))).distinct().toList();
    if (types.size() != 1) {
      throw new IllegalArgumentException(
          types.isEmpty() ? "no sharing family" : "an Ed25519 key has one family, and none of RSA");
    }
    return types.get(0);
  }

  /**
   * Returns the type of a key in a plan or view, whose formats state only a size.
   *
   * @throws IllegalArgumentException for a size that no ring's key has
   */
  public static KeyType ofBits(int bits) {
    return Stream.of(values())
        .filter(type -> type.sizes().contains(bits))
        .findAny()
        .orElseThrow(() ->
            new IllegalArgumentException(
                "no key type has " + bits + " bits: use 2048, 3072 or 4096 for RSA"));
  }

  /** Returns the key of a sharing, whose modulus is an encoded point for Ed25519. */
  public static PublicKey publicKey(PublicRecord sharing) {
    return switch (of(sharing.family())) {
      case RSA -> RecordKeys.rsa(sharing.modulus(), BigInteger.valueOf(sharing.publicExponent()));
      case ED25519 -> Ed25519Keys.of(BigEndian.encode(sharing.modulus(), Point.BYTES));
    };
  }

  /**
   * @throws IllegalArgumentException for another word than rsa or ed25519
   */
  public static KeyType parse(String typed) {
    return Stream.of(values())
        .filter(type -> type.name().equalsIgnoreCase(typed.strip()))
        .findAny()
        .orElseThrow(() ->
            new IllegalArgumentException(
                "unknown key type '" + Name.printable(typed) + "': use rsa or ed25519"));
  }

  /** Returns a name such as RSA-3072 or Ed25519. */
  public static String describe(int bits) {
    return switch (ofBits(bits)) {
      case RSA -> "RSA-" + bits;
      case ED25519 -> "Ed25519";
    };
  }

  /** Returns the sizes in bits that a ring's key of this type can have. */
  public Set<Integer> sizes() {
    return switch (this) {
      case RSA -> Set.of(2048, 3072, 4096);
      case ED25519 -> Set.of(ED25519_BITS);
    };
  }

  public String label() {
    return name().toLowerCase(Locale.ROOT);
  }

  /** Returns true if records of this version can list an imported key of this type. */
  public boolean isImportableIn(int recordVersion) {
    return switch (this) {
      case RSA -> true;
      case ED25519 -> Feature.ED25519_IMPORT.in(recordVersion);
    };
  }

  /** Returns true if one machine generates a new key of this type, and splits it. */
  public boolean hasDealer() {
    return switch (this) {
      case RSA -> true;
      case ED25519 -> false;
    };
  }

  /** Returns false if signers and verifiers need the message itself. */
  public boolean signsDigest() {
    return switch (this) {
      case RSA -> true;
      case ED25519 -> false;
    };
  }

  /** Returns true if signers first commit to nonces, so that no two signatures are equal. */
  public boolean needsNonces() {
    return switch (this) {
      case RSA -> false;
      case ED25519 -> true;
    };
  }

  public boolean needsSodium() {
    return switch (this) {
      case RSA -> false;
      case ED25519 -> true;
    };
  }

  public SignatureAlgorithm defaultAlgorithm() {
    return inPlaceOf(SignatureAlgorithm.RSASSA_PKCS1_V1_5_SHA256);
  }

  /** Returns the default algorithm as certificates and CRLs name it. */
  public AlgorithmIdentifier certificateAlgorithm() {
    return switch (this) {
      case RSA -> Certificates.RS256;
      case ED25519 -> Certificates.ED25519;
    };
  }

  /** Returns its algorithms, the default first. */
  public List<SignatureAlgorithm> algorithms() {
    return Stream.of(SignatureAlgorithm.values()).filter(one -> of(one) == this).toList();
  }

  public List<String> algorithmLabels() {
    return algorithms().stream().map(SignatureAlgorithm::label).toList();
  }

  /** Returns the algorithm to use where an RSA key would use the given one. */
  public SignatureAlgorithm inPlaceOf(SignatureAlgorithm rsa) {
    return switch (this) {
      case RSA -> rsa;
      case ED25519 -> SignatureAlgorithm.ED25519;
    };
  }

  /**
   * Returns why a key of this type cannot have these purposes and algorithms, which are given by
   * mode.
   */
  public Optional<String> objection(Purposes purposes, Map<String, List<String>> algorithms) {
    return switch (this) {
      case RSA -> Optional.empty();
      case ED25519 -> ed25519Objection(purposes, algorithms);
    };
  }

  private Optional<String> ed25519Objection(
      Purposes purposes, Map<String, List<String>> algorithms) {
    if (!algorithms.values().stream().allMatch(algorithmLabels()::containsAll)) {
      return Optional.of("its algorithms must be among " + algorithmLabels());
    }

    if (algorithms.containsKey(SigningMode.SERIAL.label())) {
      return Optional.of("an Ed25519 key has no mode serial");
    }
    return Stream.of(Purposes.UNWRAP, Purposes.LICENCE, ContentKind.TIMESTAMP.purpose())
        .filter(purposes::contains)
        .findFirst()
        .map(purpose -> "the purpose " + purpose + " needs an RSA key");
  }

  /** Returns the version of the {@link KeyRecord} of such a key. */
  public int recordVersion(Purposes purposes) {
    return switch (this) {
      case RSA -> purposes.recordVersion();
      case ED25519 -> Versions.PROOFS;
    };
  }

  public static int signatureBytes(Ring.KeySet key) {
    return switch (of(key)) {
      case RSA -> (key.modulusBits() + 7) / Byte.SIZE;
      case ED25519 -> Ed25519Keys.SIGNATURE_BYTES;
    };
  }

  /** Returns the algorithm's name in JWS (RFC 7518, RFC 8037). */
  public static String joseName(SignatureAlgorithm algorithm) {
    return switch (of(algorithm)) {
      case RSA -> (algorithm.isPss() ? "PS" : "RS") + algorithm.digestLength() * Byte.SIZE;
      case ED25519 -> "EdDSA";
    };
  }
}
