package io.countersign.admin.internal.incidents.lookup;

import io.countersign.admin.internal.file.EvidenceFiles;
import io.countersign.admin.internal.signing.PlainSignature;
import io.countersign.client.internal.format.DetachedSignatures;
import io.countersign.client.internal.format.FoundSignature;
import io.countersign.protocol.evidence.Hex;
import io.countersign.protocol.evidence.internal.key.KeyType;
import io.countersign.protocol.internal.ed25519.Ed25519Keys;
import io.countersign.protocol.internal.x509.MessageVerifier;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.SignatureAlgorithm;
import io.countersign.protocol.thresholdrsa.SignatureVerifier;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Path;
import java.security.PublicKey;
import java.security.interfaces.RSAPublicKey;
import java.util.Optional;
import org.bouncycastle.util.BigIntegers;

/**
 * Establishes from a public key alone that the key made a signature, and recovers the signed digest
 * where possible. {@link SignatureLookup} then searches for the request with that digest.
 *
 * @param value with its leading zeros, as the ring releases a signature
 * @param digest the digest that its request must have, if the signature reveals one
 */
record Attribution(PublicKey key, Octets value, Optional<Octets> digest) {
  /** Returns nothing if another key made the signature, or only the missing message could tell. */
  static Optional<Attribution> of(FoundSignature found, PublicKey key) throws IOException {
    if (key instanceof RSAPublicKey rsa) {
      return ofRsa(found, rsa);
    }
    return found
        .message()
        .filter(message ->
            MessageVerifier.verify(key, SignatureAlgorithm.ED25519, message, found.value()))
        .map(message -> MessageVerifier.digest(SignatureAlgorithm.ED25519, message))
        .map(digest -> new Attribution(key, found.value(), Optional.of(digest)));
  }

  private static Optional<Attribution> ofRsa(FoundSignature found, RSAPublicKey key)
      throws IOException {
    BigInteger number = new BigInteger(1, found.value().toByteArray());
    if (number.compareTo(key.getModulus()) >= 0) {
      return Optional.empty();
    }
    byte[] value = BigIntegers.asUnsignedByteArray((key.getModulus().bitLength() + 7) / 8, number);
    PlainSignature plain = new PlainSignature(key, value);
    Attribution withoutDigest = new Attribution(key, Octets.of(value), Optional.empty());
    boolean made = DetachedSignatures.isMadeBy(key, value) || withoutDigest.isPssOfDevices();
    for (SignatureAlgorithm algorithm : KeyType.RSA.algorithms()) {
      Optional<Octets> digest = Optional.of(plain.lastBytes(algorithm.digestLength()));
      if (algorithm.isPss()) {

        digest = found.message().map(message -> MessageVerifier.digest(algorithm, message));
      }
      if (digest.isPresent() && withoutDigest.isOf(digest.get().hex())) {
        return Optional.of(new Attribution(key, Octets.of(value), digest));
      }
    }
    if (!made && found.message().isPresent()) {
      made =
          plain.verify(new ByteArrayInputStream(found.message().get().toByteArray())).isPresent();
    }
    return made ? Optional.of(withoutDigest) : Optional.empty();
  }

  /** Returns true for PSS with a hash function and a length of salt that devices use. */
  boolean isPssOfDevices() {
    return key instanceof RSAPublicKey rsa
        && KeyType.RSA.algorithms().stream()
            .filter(SignatureAlgorithm::isPss)
            .anyMatch(new PlainSignature(rsa, value.toByteArray())::isPaddedFor);
  }

  /** Takes a missing digest from the document, if that is itself the signed message. */
  Attribution withDigestOf(Optional<Path> document) throws IOException {
    if (digest.isPresent() || document.isEmpty()) {
      return this;
    }
    return new Attribution(
        key,
        value,
        EvidenceFiles.document(document.get().toAbsolutePath().toString())
            .digests()
            .values()
            .stream()
            .filter(one -> isOf(one.hex()))
            .findFirst());
  }

  /** Returns true if some message could show that the key made the signature. */
  static boolean isPossible(FoundSignature found, PublicKey key) {
    return key instanceof RSAPublicKey rsa
        ? new PlainSignature(rsa, found.value().toByteArray()).mayBeValid()
        : found.value().length() == Ed25519Keys.SIGNATURE_BYTES;
  }

  /** Returns true if this is a signature of a request with that digest, given in hex. */
  boolean isOf(String other) {
    if (digest.isPresent()) {
      return digest.get().hex().equals(other);
    }
    return key instanceof RSAPublicKey rsa
        && KeyType.RSA.algorithms().stream()
            .filter(algorithm -> Hex.spells(other, algorithm.digestLength()))
            .anyMatch(algorithm ->
                SignatureVerifier.verify(
                    rsa.getModulus(),
                    rsa.getPublicExponent(),
                    algorithm,
                    Octets.ofHex(other),
                    value));
  }
}
