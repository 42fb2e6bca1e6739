package io.countersign.client.internal.openpgp;

import static io.countersign.client.internal.format.DetachedSignatures.bad;
import static io.countersign.client.internal.format.DetachedSignatures.unsupported;

import io.countersign.client.FormatException;
import io.countersign.client.internal.format.DetachedSignatures;
import io.countersign.protocol.internal.text.Printable;
import io.countersign.protocol.thresholdrsa.SignatureAlgorithm;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.security.PublicKey;
import java.security.interfaces.RSAPublicKey;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.bouncycastle.bcpg.BCPGInputStream;
import org.bouncycastle.bcpg.PacketTags;
import org.bouncycastle.bcpg.PublicKeyAlgorithmTags;
import org.bouncycastle.bcpg.SignaturePacket;
import org.bouncycastle.bcpg.SignatureSubpacketTags;
import org.bouncycastle.bcpg.UnsupportedPacketVersionException;
import org.bouncycastle.bcpg.sig.IssuerFingerprint;
import org.bouncycastle.openpgp.PGPException;
import org.bouncycastle.openpgp.PGPPublicKey;
import org.bouncycastle.openpgp.PGPSignature;
import org.bouncycastle.openpgp.operator.bc.BcPGPContentVerifierBuilderProvider;
import org.bouncycastle.openpgp.operator.jcajce.JcaKeyFingerprintCalculator;
import org.bouncycastle.openpgp.operator.jcajce.JcaPGPContentVerifierBuilderProvider;

/** Reads and verifies signatures of documents, from any signer with an RSA or Ed25519 key. */
final class Signatures {
  private static final String USE_GPG = "verify it with gpg, sq or rpm";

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
    try {
      return require(file);
    } catch (FormatException unreadable) {
      return List.of();
    }
  }

  /** Returns the signatures in a binary file, or in all armored blocks of a text: at least one. */
  static List<PGPSignature> require(byte[] file) {
    List<PGPSignature> all = new ArrayList<>();
    try {
      List<byte[]> blocks = Armor.blocks(file, Armor.SIGNATURE);
      for (byte[] block : blocks) {
        BCPGInputStream packets = new BCPGInputStream(new ByteArrayInputStream(block));
        do {
          all.add(new PGPSignature(packets));
          DetachedSignatures.requireWithinLimit(all.size());
        } while (packets.nextPacketTag() >= 0);
      }
      DetachedSignatures.requireAllRead(DetachedSignatures.text(file), blocks.size());
    } catch (FormatException e) {
      throw e;
    } catch (IOException | PGPException | RuntimeException e) {
      // The library throws many unchecked exception types for malformed packets.
      throw e instanceof UnsupportedPacketVersionException
              || String.valueOf(e.getMessage()).startsWith("unknown signature key algorithm")
          ? unsupported("an OpenPGP signature of an unknown version or algorithm", USE_GPG)
          : damaged();
    }
    if (all.isEmpty()) {
      throw damaged();
    }
    return all;
  }

  private static FormatException damaged() {
    return bad("the OpenPGP signature is damaged or cut");
  }

  /**
   * Returns true for binary signatures. A raw RSA signature may begin like a packet, so either all
   * of the file must parse, or a first packet with a signed date.
   */
  static boolean isBinary(byte[] head) {
    if (Armor.firstTag(head) != PacketTags.SIGNATURE) {
      return false;
    }
    try {
      PGPSignature first = new PGPSignature(new BCPGInputStream(new ByteArrayInputStream(head)));
      return (first.hasSubpackets()
              && first.getHashedSubPackets().hasSubpacket(SignatureSubpacketTags.CREATION_TIME))
          || !parse(head).isEmpty();
    } catch (IOException | PGPException | RuntimeException somethingElse) {
      return false;
    }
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
            ? all.stream().filter(one -> isMadeBy(rsa, one))
            : all.stream()
                .filter(one ->
                    one.getKeyAlgorithm() == PublicKeyAlgorithmTags.EDDSA_LEGACY
                        || one.getKeyAlgorithm() == PublicKeyAlgorithmTags.Ed25519);
    FormatException failure =
        new FormatException(
            FormatException.Kind.WRONG_KEY,
            "the signature was not made with this key: it names the key ID %016X"
                .formatted(all.get(0).getKeyID()));
    PGPPublicKey packet = bare(key);
    Map<Long, String> good = new LinkedHashMap<>();
    Map<Long, FormatException> invalid = new HashMap<>();
    for (PGPSignature one : own.toList()) {
      try {
        if (one.getKeyAlgorithm() == PublicKeyAlgorithmTags.Ed25519) {
          throw unsupported("an Ed25519 signature in the encoding of RFC 9580", USE_GPG);
        }
        good.putIfAbsent(one.getKeyID(), verify(one, packet, data, Instant.now()));
      } catch (FormatException e) {
        if (!DetachedSignatures.isUnsupported(e)) {
          invalid.put(one.getKeyID(), e);
        }
        failure = failure.kind() == FormatException.Kind.BAD_SIGNATURE ? failure : e;
      }
    }
    if (good.isEmpty()) {
      throw failure;
    }
    // An invalid Ed25519 signature may be another key's, unless it names the same issuer as a good
    // one.
    for (var one : invalid.entrySet()) {
      if (key instanceof RSAPublicKey || good.containsKey(one.getKey())) {
        throw one.getValue();
      }
    }
    return good.values().iterator().next();
  }

  private static PGPPublicKey bare(PublicKey key) {
    try {
      return new PGPPublicKey(
          new OpenPgpKey(key, Instant.EPOCH).packet(), new JcaKeyFingerprintCalculator());
    } catch (PGPException e) {
      throw new IllegalStateException("every JDK has SHA-1", e);
    }
  }

  /** Returns the algorithm and the time of a valid signature, in parentheses. */
  static String verify(PGPSignature signature, PGPPublicKey key, Data data, Instant now)
      throws IOException {
    SignatureAlgorithm algorithm =
        Trailer.algorithm(signature.getHashAlgorithm())
            .orElseThrow(DetachedSignatures::unsupportedHash);
    requireUnderstood(signature);
    boolean rsa = key.getAlgorithm() == PublicKeyAlgorithmTags.RSA_GENERAL;
    try {
      signature.init(
          rsa
              ? new JcaPGPContentVerifierBuilderProvider()
              : new BcPGPContentVerifierBuilderProvider(),
          key);
    } catch (PGPException | RuntimeException e) {
      throw signature.getKeyAlgorithm() == key.getAlgorithm()
          ? unsupported("the algorithm of the OpenPGP key (" + Printable.cause(e) + ")", USE_GPG)
          : bad("it has another algorithm than its key");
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
      throw unsupported("an OpenPGP signature of version " + signature.getVersion(), USE_GPG);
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
