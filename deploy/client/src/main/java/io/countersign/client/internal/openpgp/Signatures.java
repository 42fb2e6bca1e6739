package io.countersign.client.internal.openpgp;

import static io.countersign.client.internal.format.DetachedSignatures.bad;

import io.countersign.client.FormatException;
import io.countersign.client.internal.format.DetachedSignatures;
import io.countersign.protocol.internal.text.Printable;
import io.countersign.protocol.thresholdrsa.SignatureAlgorithm;
import java.io.IOException;
import java.io.OutputStream;
import java.security.PublicKey;
import java.security.interfaces.RSAPublicKey;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.bouncycastle.bcpg.BCPGInputStream;
import org.bouncycastle.bcpg.PublicKeyAlgorithmTags;
import org.bouncycastle.bcpg.SignaturePacket;
import org.bouncycastle.bcpg.SignatureSubpacketTags;
import org.bouncycastle.bcpg.sig.IssuerFingerprint;
import org.bouncycastle.openpgp.PGPException;
import org.bouncycastle.openpgp.PGPPublicKey;
import org.bouncycastle.openpgp.PGPSignature;
import org.bouncycastle.openpgp.operator.bc.BcPGPContentVerifierBuilderProvider;
import org.bouncycastle.openpgp.operator.jcajce.JcaKeyFingerprintCalculator;
import org.bouncycastle.openpgp.operator.jcajce.JcaPGPContentVerifierBuilderProvider;

/** Reads and verifies signatures of documents, from any signer with an RSA or Ed25519 key. */
final class Signatures {
  private static final int MOST = 64;

  /** The subpackets that may be marked critical, because they are understood here. */
  private static final Set<Integer> UNDERSTOOD =
      Set.of(
          SignatureSubpacketTags.CREATION_TIME,
          SignatureSubpacketTags.EXPIRE_TIME,
          SignatureSubpacketTags.ISSUER_KEY_ID,
          SignatureSubpacketTags.ISSUER_FINGERPRINT);

  /** The source of the signed data. */
  interface Data {
    void writeTo(OutputStream out) throws IOException;
  }

  /** Judges a file's signatures, and returns the details of those that hold. */
  interface Verifier {
    String verify(List<PGPSignature> signatures, Data data) throws IOException;
  }

  private Signatures() {}

  /** Returns the signatures in a file, or none if it holds anything else or is damaged. */
  static List<PGPSignature> parse(byte[] file) {
    try (BCPGInputStream packets = new BCPGInputStream(Armor.packets(file, Armor.SIGNATURE))) {
      List<PGPSignature> found = new ArrayList<>();
      while (packets.nextPacketTag() >= 0 && found.size() <= MOST) {
        found.add(new PGPSignature(packets));
      }
      return found.size() <= MOST ? found : List.of();
    } catch (IOException | PGPException | RuntimeException damaged) {
      // The library throws many unchecked exception types for malformed packets.
      return List.of();
    }
  }

  /** As {@link #parse}, but a file without signatures is a failure. */
  static List<PGPSignature> require(byte[] file) {
    List<PGPSignature> all = parse(file);
    if (all.isEmpty()) {
      throw bad("the OpenPGP signature is damaged or cut");
    }
    return all;
  }

  /** Returns true if it names the key as its issuer: by fingerprint, or without one by key ID. */
  static boolean names(PGPSignature signature, PGPPublicKey key) {
    IssuerFingerprint issuer =
        signature.hasSubpackets() ? signature.getHashedSubPackets().getIssuerFingerprint() : null;
    return issuer == null
        ? signature.getKeyID() == key.getKeyID()
        : Arrays.equals(issuer.getFingerprint(), key.getFingerprint());
  }

  /** Returns true if the key made it, of whatever document. */
  static boolean isMadeBy(RSAPublicKey key, PGPSignature signature) {
    try {
      return signature.getKeyAlgorithm() == PublicKeyAlgorithmTags.RSA_GENERAL
          && DetachedSignatures.isMadeBy(key, signature.getSignature());
    } catch (PGPException e) {
      throw bad("the OpenPGP signature is damaged");
    }
  }

  /** Returns when the signature itself expires, or {@link Instant#MAX}. */
  static Instant end(PGPSignature signature) {
    long lifetime = signature.getHashedSubPackets().getSignatureExpirationTime();
    return lifetime == 0
        ? Instant.MAX
        : signature.getCreationTime().toInstant().plusSeconds(lifetime);
  }

  /** Verifies under a bare key. That has no fingerprint, so the named issuer is not checked. */
  static String verify(List<PGPSignature> all, PublicKey key, Data data) throws IOException {
    Stream<PGPSignature> own =
        key instanceof RSAPublicKey rsa
            ? all.stream().filter(one -> isMadeBy(rsa, one)).limit(1)
            : all.stream()
                .filter(one -> one.getKeyAlgorithm() == PublicKeyAlgorithmTags.EDDSA_LEGACY);
    FormatException failure =
        new FormatException(
            FormatException.Kind.WRONG_KEY,
            "the signature was not made with this key: it names the key ID %016X"
                .formatted(all.get(0).getKeyID()));
    for (PGPSignature one : own.toList()) {
      try {
        return verify(
            one,
            new PGPPublicKey(
                new OpenPgpKey(key, Instant.EPOCH).packet(), new JcaKeyFingerprintCalculator()),
            data,
            Instant.now());
      } catch (PGPException e) {
        throw new IllegalStateException("every JDK has SHA-1", e);
      } catch (FormatException e) {
        failure = e;
      }
    }
    throw failure;
  }

  /** Returns the algorithm and the time of a valid signature, in parentheses. */
  static String verify(PGPSignature signature, PGPPublicKey key, Data data, Instant now)
      throws IOException {
    SignatureAlgorithm algorithm =
        Trailer.algorithm(signature.getHashAlgorithm())
            .orElseThrow(() -> bad("its hash function is not SHA-256, SHA-384 or SHA-512"));
    requireUnderstood(signature);
    boolean rsa = key.getAlgorithm() == PublicKeyAlgorithmTags.RSA_GENERAL;
    try {
      signature.init(
          rsa
              ? new JcaPGPContentVerifierBuilderProvider()
              : new BcPGPContentVerifierBuilderProvider(),
          key);
    } catch (PGPException | RuntimeException e) {
      throw bad("the OpenPGP signature cannot be checked: " + Printable.cause(e));
    }
    data.writeTo(updating(signature));
    if (!holds(signature)) {
      throw rsa
          ? DetachedSignatures.changed()
          : bad("the document or the signature was changed, or another key made it");
    }
    if (end(signature).isBefore(now)) {
      throw bad("it expired at " + end(signature));
    }
    String label =
        switch (key.getAlgorithm()) {
          case PublicKeyAlgorithmTags.RSA_GENERAL -> algorithm.label();
          case PublicKeyAlgorithmTags.EDDSA_LEGACY, PublicKeyAlgorithmTags.Ed25519 ->
              SignatureAlgorithm.ED25519.label();
          case PublicKeyAlgorithmTags.ECDSA -> "ECDSA";
          case PublicKeyAlgorithmTags.DSA -> "DSA";
          default -> "algorithm " + key.getAlgorithm();
        };
    return "(%s, made at %s)".formatted(label, signature.getCreationTime().toInstant());
  }

  private static boolean holds(PGPSignature signature) {
    try {
      return signature.verify();
    } catch (PGPException | RuntimeException malformed) {
      return false;
    }
  }

  private static void requireUnderstood(PGPSignature signature) {
    if (signature.getVersion() != SignaturePacket.VERSION_4) {
      throw bad("it has version " + signature.getVersion() + ", and only 4 is supported");
    }
    if (signature.getSignatureType() != PGPSignature.BINARY_DOCUMENT
        && signature.getSignatureType() != PGPSignature.CANONICAL_TEXT_DOCUMENT) {
      throw bad("it is not a signature of a document");
    }
    if (!signature.getHashedSubPackets().hasSubpacket(SignatureSubpacketTags.CREATION_TIME)) {
      throw bad("it has no signed date");
    }
    for (int tag : criticalTags(signature)) {
      if (!UNDERSTOOD.contains(tag)) {
        throw bad("it has a critical subpacket of the unsupported type " + tag);
      }
    }
  }

  /** As in gpg, those of the unhashed area count too. */
  static List<Integer> criticalTags(PGPSignature signature) {
    return Stream.of(signature.getHashedSubPackets(), signature.getUnhashedSubPackets())
        .flatMap(area -> Arrays.stream(area.getCriticalTags()).boxed())
        .toList();
  }

  private static OutputStream updating(PGPSignature signature) {
    return new OutputStream() {
      @Override
      public void write(int one) {
        signature.update((byte) one);
      }

      @Override
      public void write(byte[] bytes, int offset, int length) {
        signature.update(bytes, offset, length);
      }
    };
  }
}
