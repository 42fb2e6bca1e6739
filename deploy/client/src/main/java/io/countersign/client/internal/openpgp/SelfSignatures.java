package io.countersign.client.internal.openpgp;

import io.countersign.protocol.thresholdrsa.Octets;
import java.util.Arrays;
import java.util.Comparator;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.bouncycastle.bcpg.HashAlgorithmTags;
import org.bouncycastle.bcpg.PacketTags;
import org.bouncycastle.bcpg.SignatureSubpacket;
import org.bouncycastle.bcpg.SignatureSubpacketTags;
import org.bouncycastle.openpgp.PGPException;
import org.bouncycastle.openpgp.PGPPublicKey;
import org.bouncycastle.openpgp.PGPSignature;
import org.bouncycastle.openpgp.PGPSignatureSubpacketVector;
import org.bouncycastle.openpgp.operator.bc.BcPGPContentVerifierBuilderProvider;

/** Verifies the signatures that hold a certificate together. SHA-1 counts, as it does for gpgv. */
final class SelfSignatures {
  /** The subpackets of RFC 9580 that may be critical here: all but notations and recipients. */
  private static final Set<Integer> UNDERSTOOD =
      Set.of(
          2, 3, 4, 5, 6, 7, 9, 11, 12, 16, 21, 22, 23, 24, 25, 26, 27, 28, 29, 30, 32, 33, 34, 39);

  private static final int REVOCATION_KEY = 12;

  private interface Check {
    boolean holds() throws PGPException;
  }

  private SelfSignatures() {}

  /**
   * Returns true if the signature is the signer's, over this part of the primary key's certificate.
   */
  static boolean holds(PGPSignature one, PGPPublicKey signer, KeyPacket primary, KeyPacket part) {
    int type = one.getSignatureType();
    boolean fits =
        switch (part.tag()) {
          case PacketTags.PUBLIC_KEY ->
              type == PGPSignature.DIRECT_KEY || type == PGPSignature.KEY_REVOCATION;
          case PacketTags.USER_ID, PacketTags.USER_ATTRIBUTE ->
              one.isCertification() || type == PGPSignature.CERTIFICATION_REVOCATION;
          case PacketTags.PUBLIC_SUBKEY ->
              (type == PGPSignature.SUBKEY_BINDING || type == PGPSignature.SUBKEY_REVOCATION)
                  && part.key().isPresent();
          default -> false;
        };
    return fits
        && verifies(
            one,
            signer,
            () -> {
              one.update(part.hashedUnder(primary));
              return one.verify();
            });
  }

  /** Returns true if the subkey has agreed to its binding. Anybody could claim it otherwise. */
  static boolean hasBackSignature(PGPSignature binding, PGPPublicKey primary, PGPPublicKey subkey) {
    return backSignature(binding, primary, subkey).isPresent();
  }

  /** Returns a binding's valid back-signature, preferring one without SHA-1. */
  static Optional<KeyPacket> backSignature(
      PGPSignature binding, PGPPublicKey primary, PGPPublicKey subkey) {
    return Stream.of(binding.getHashedSubPackets(), binding.getUnhashedSubPackets())
        .flatMap(area -> Stream.of(area.getSubpackets(SignatureSubpacketTags.EMBEDDED_SIGNATURE)))
        .map(inner -> new KeyPacket(PacketTags.SIGNATURE, Octets.of(inner.getData())))
        .filter(packet ->
            packet
                .signature()
                .map(back -> agrees(back, primary, subkey))
                .orElseGet(() -> Ed448BackSignature.agrees(packet.body(), primary, subkey)))
        .min(Comparator.comparing((KeyPacket back) -> usesSha1(back)));
  }

  static boolean usesSha1(PGPSignature one) {
    return one.getHashAlgorithm() == HashAlgorithmTags.SHA1;
  }

  static boolean usesSha1(KeyPacket signature) {
    return signature.signature().filter(SelfSignatures::usesSha1).isPresent();
  }

  /** Returns true if the subkey has agreed to its binding, but only with SHA-1. */
  static boolean hasSha1BackSignature(
      PGPSignature binding, PGPPublicKey primary, PGPPublicKey subkey) {
    return backSignature(binding, primary, subkey).filter(SelfSignatures::usesSha1).isPresent();
  }

  static boolean namesRevoker(PGPSignature self) {
    return self.getHashedSubPackets().hasSubpacket(REVOCATION_KEY);
  }

  /** Returns true if the signature is the subkey's back-signature for this primary key. */
  static boolean agrees(PGPSignature back, PGPPublicKey primary, PGPPublicKey subkey) {
    return back.getSignatureType() == PGPSignature.PRIMARYKEY_BINDING
        && verifies(back, subkey, () -> back.verifyCertification(primary, subkey));
  }

  static boolean isRevocation(PGPSignature one) {
    return Set.of(
            PGPSignature.KEY_REVOCATION,
            PGPSignature.SUBKEY_REVOCATION,
            PGPSignature.CERTIFICATION_REVOCATION)
        .contains(one.getSignatureType());
  }

  /** Returns true if a self-signature lets the other key revoke this one. */
  static boolean designates(PGPSignature self, PGPPublicKey revoker) {
    // The library's class for this subpacket is deprecated. Two bytes precede the fingerprint.
    return Stream.of(self.getHashedSubPackets().getSubpackets(REVOCATION_KEY))
        .map(SignatureSubpacket::getData)
        .filter(named -> named.length > 2)
        .anyMatch(named ->
            Arrays.equals(Arrays.copyOfRange(named, 2, named.length), revoker.getFingerprint()));
  }

  private static boolean verifies(PGPSignature one, PGPPublicKey signer, Check check) {
    try {
      // gpg finds a self-signature by its key ID, even though that is not signed.
      if (one.getKeyID() != signer.getKeyID()
          || !Signatures.names(one, signer)
          || !(isRevocation(one) || isAcceptable(one, signer))) {
        return false;
      }
      one.init(new BcPGPContentVerifierBuilderProvider(), signer);
      return check.holds();
    } catch (PGPException | RuntimeException malformed) {
      return false;
    }
  }

  private static boolean isAcceptable(PGPSignature one, PGPPublicKey signer) {
    PGPSignatureSubpacketVector hashed = one.getHashedSubPackets();
    return one.getHashAlgorithm() != HashAlgorithmTags.MD5
        && hashed.hasSubpacket(SignatureSubpacketTags.CREATION_TIME)
        && !one.getCreationTime().toInstant().isBefore(signer.getCreationTime().toInstant())
        && isUnderstood(one);
  }

  static boolean isUnderstood(PGPSignature one) {
    return UNDERSTOOD.containsAll(Signatures.criticalTags(one));
  }
}
