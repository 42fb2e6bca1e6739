package io.countersign.client.internal.pkcs11;

import io.countersign.client.internal.tool.ToolKey;
import io.countersign.protocol.evidence.internal.key.KeyType;
import io.countersign.protocol.thresholdrsa.SignatureAlgorithm;
import java.util.Arrays;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The {@code CKM_} mechanisms of the token. Raw RSA is not among them. */
enum Mechanism {
  RSA_PKCS(0x1, false, null),
  RSA_PKCS_PSS(0xd, true, null),
  SHA256_RSA_PKCS(0x40, false, SignatureAlgorithm.RSASSA_PKCS1_V1_5_SHA256),
  SHA384_RSA_PKCS(0x41, false, SignatureAlgorithm.RSASSA_PKCS1_V1_5_SHA384),
  SHA512_RSA_PKCS(0x42, false, SignatureAlgorithm.RSASSA_PKCS1_V1_5_SHA512),
  SHA256_RSA_PKCS_PSS(0x43, true, SignatureAlgorithm.RSASSA_PSS_SHA256),
  SHA384_RSA_PKCS_PSS(0x44, true, SignatureAlgorithm.RSASSA_PSS_SHA384),
  SHA512_RSA_PKCS_PSS(0x45, true, SignatureAlgorithm.RSASSA_PSS_SHA512),
  EDDSA(0x1057, false, SignatureAlgorithm.ED25519),
  /** The same as {@link #EDDSA}, for versions of p11-kit that forward only this number. */
  IBM_ED25519_SHA512(0x8001001cL, false, SignatureAlgorithm.ED25519);

  final long type;
  final boolean pss;
  private final @Nullable SignatureAlgorithm algorithm;

  Mechanism(long type, boolean pss, @Nullable SignatureAlgorithm algorithm) {
    this.type = type;
    this.pss = pss;
    this.algorithm = algorithm;
  }

  static Optional<Mechanism> of(long type) {
    return Arrays.stream(values()).filter(mechanism -> mechanism.type == type).findFirst();
  }

  KeyType keyType() {
    return algorithm == null ? KeyType.RSA : KeyType.of(algorithm);
  }

  boolean fits(ToolKey key) {
    return keyType() == KeyType.of(key.publicKey());
  }

  /** Returns the algorithm if the token gets the message, or empty if the caller hashes it. */
  Optional<SignatureAlgorithm> hashing() {
    return Optional.ofNullable(algorithm);
  }
}
