package io.countersign.client.internal.pkcs11;

import io.countersign.client.internal.tool.Message;
import io.countersign.client.internal.tool.MessageBuffer;
import io.countersign.client.internal.tool.ToolKey;
import io.countersign.protocol.evidence.internal.key.KeyType;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.SignatureAlgorithm;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.bouncycastle.asn1.ASN1Encoding;
import org.bouncycastle.asn1.ASN1ObjectIdentifier;
import org.bouncycastle.asn1.DERNull;
import org.bouncycastle.asn1.nist.NISTObjectIdentifiers;
import org.bouncycastle.asn1.x509.AlgorithmIdentifier;
import org.bouncycastle.asn1.x509.DigestInfo;

/**
 * Turns the input between {@code C_SignInit} and the signature into a message. For RSA it is always
 * an algorithm and a digest, which the devices pad themselves; no other bytes are ever signed.
 */
final class SignOperation {
  /** The length of a DigestInfo with SHA-512, the longest input that is already hashed. */
  private static final int MAX_HASHED = 83;

  private static final int PSS_PARAMETER_BYTES = 3 * Long.BYTES;

  /** How the versions of p11-kit encode a missing parameter. */
  private static final List<String> NO_PARAMETER = List.of("", "00", "ffffffff");

  /**
   * @param type its {@code CKM_} value
   * @param mgf1 the {@code CKG_} value of MGF1 with it
   */
  private record Hash(
      long type,
      long mgf1,
      ASN1ObjectIdentifier oid,
      SignatureAlgorithm pkcs1,
      SignatureAlgorithm pss) {}

  private static final List<Hash> HASHES =
      List.of(
          new Hash(
              0x250,
              2,
              NISTObjectIdentifiers.id_sha256,
              SignatureAlgorithm.RSASSA_PKCS1_V1_5_SHA256,
              SignatureAlgorithm.RSASSA_PSS_SHA256),
          new Hash(
              0x260,
              3,
              NISTObjectIdentifiers.id_sha384,
              SignatureAlgorithm.RSASSA_PKCS1_V1_5_SHA384,
              SignatureAlgorithm.RSASSA_PSS_SHA384),
          new Hash(
              0x270,
              4,
              NISTObjectIdentifiers.id_sha512,
              SignatureAlgorithm.RSASSA_PKCS1_V1_5_SHA512,
              SignatureAlgorithm.RSASSA_PSS_SHA512));

  private final ToolKey key;
  private final Optional<SignatureAlgorithm> pss;
  private final Optional<MessageBuffer> message;
  private final ByteArrayOutputStream hashed = new ByteArrayOutputStream();

  /**
   * @param parameter the mechanism's parameter as p11-kit encodes it
   */
  SignOperation(ToolKey key, long mechanismType, byte[] parameter) throws TokenException {
    Mechanism mechanism =
        Mechanism.of(mechanismType)
            .orElseThrow(() ->
                new TokenException(
                    ReturnValue.MECHANISM_INVALID,
                    "mechanism 0x%x is not supported: use PKCS#1 v1.5 or PSS with SHA-256, SHA-384 or SHA-512"
                        .formatted(mechanismType)));
    if (!mechanism.fits(key)) {
      throw new TokenException(
          ReturnValue.KEY_TYPE_INCONSISTENT,
          "CKM_%s is not for the type of key %s: choose another key or mechanism"
              .formatted(mechanism, key.name()));
    }
    if (mechanism == Mechanism.EDDSA && !NO_PARAMETER.contains(Octets.of(parameter).hex())) {
      throw new TokenException(
          ReturnValue.MECHANISM_PARAM_INVALID,
          "a ring signs neither Ed25519ph nor Ed25519ctx: use CKM_EDDSA without a parameter");
    }
    this.key = key;
    pss = mechanism.pss ? Optional.of(pssAlgorithm(mechanism, parameter)) : Optional.empty();
    message = mechanism.hashing().map(MessageBuffer::new);
  }

  private static SignatureAlgorithm pssAlgorithm(Mechanism mechanism, byte[] parameter)
      throws TokenException {
    // Later versions of p11-kit begin with a byte that says whether there is a parameter.
    int start = parameter.length == PSS_PARAMETER_BYTES + 1 ? 1 : 0;
    byte[] given = Arrays.copyOfRange(parameter, start, parameter.length);
    for (Hash hash : HASHES) {
      RpcWriter expected =
          new RpcWriter().ulong(hash.type()).ulong(hash.mgf1()).ulong(hash.pss().saltLength());
      if (Arrays.equals(given, expected.toByteArray())
          && mechanism.hashing().orElse(hash.pss()) == hash.pss()) {
        return hash.pss();
      }
    }
    throw new TokenException(
        ReturnValue.MECHANISM_PARAM_INVALID,
        "PSS needs SHA-256, SHA-384 or SHA-512, MGF1 with the same hash, and a salt as long as the"
            + " hash (openssl: -sigopt rsa_pss_saltlen:digest; mkimage: padding = \"pkcs-1.5\" in the signature node)");
  }

  ToolKey key() {
    return key;
  }

  void update(byte[] part) throws TokenException {
    if (message.isPresent()) {
      message.get().update(part, 0, part.length);
    } else if (hashed.size() + part.length <= MAX_HASHED) {
      hashed.writeBytes(part);
    } else {
      throw new TokenException(
          ReturnValue.DATA_LEN_RANGE,
          "the input is too long for a digest: hash it first, or use a mechanism that hashes");
    }
  }

  Message finish() throws TokenException {
    if (message.isPresent()) {
      Message whole = message.get().finish();
      if (whole.content().isEmpty() && !KeyType.of(whole.algorithm()).signsDigest()) {
        throw new TokenException(
            ReturnValue.DATA_LEN_RANGE,
            "an Ed25519 key signs at most 1 MiB: use a format that hashes first, or an RSA key");
      }
      return whole;
    }
    byte[] input = hashed.toByteArray();
    if (pss.isEmpty()) {
      return ofDigestInfo(input);
    }
    if (input.length != pss.get().digestLength()) {
      throw new TokenException(
          ReturnValue.DATA_LEN_RANGE,
          "the input is not a " + pss.get().hashAlgorithm() + " digest: hash it first");
    }
    return Message.ofDigest(pss.get(), Octets.of(input));
  }

  /** Accepts only the exact encodings of RFC 8017, section 9.2, by comparing with them. */
  private static Message ofDigestInfo(byte[] input) throws TokenException {
    for (Hash hash : HASHES) {
      int start = input.length - hash.pkcs1().digestLength();
      if (start < 0) {
        continue;
      }
      byte[] digest = Arrays.copyOfRange(input, start, input.length);
      if (Arrays.equals(input, digestInfo(hash, digest))) {
        return Message.ofDigest(hash.pkcs1(), Octets.of(digest));
      }
    }
    throw new TokenException(
        ReturnValue.DATA_INVALID,
        "the input is not a DigestInfo of SHA-256, SHA-384 or SHA-512: have the tool use one of"
            + " these hashes");
  }

  private static byte[] digestInfo(Hash hash, byte[] digest) {
    try {
      return new DigestInfo(new AlgorithmIdentifier(hash.oid(), DERNull.INSTANCE), digest)
          .getEncoded(ASN1Encoding.DER);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
