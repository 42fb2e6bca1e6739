package io.countersign.client.internal.openpgp;

import io.countersign.client.FormatException;
import io.countersign.client.internal.openpgp.OpenPgpCertificate.UserId;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.bouncycastle.bcpg.BCPGInputStream;
import org.bouncycastle.bcpg.SignatureSubpacket;
import org.bouncycastle.bcpg.SignatureSubpacketTags;
import org.bouncycastle.bcpg.SymmetricKeyAlgorithmTags;
import org.bouncycastle.bcpg.sig.Features;
import org.bouncycastle.bcpg.sig.KeyExpirationTime;
import org.bouncycastle.bcpg.sig.NotationData;
import org.bouncycastle.bcpg.sig.PreferredAlgorithms;
import org.bouncycastle.openpgp.PGPException;
import org.bouncycastle.openpgp.PGPPublicKey;
import org.bouncycastle.openpgp.PGPSignature;
import org.bouncycastle.openpgp.PGPSignatureSubpacketGenerator;
import org.bouncycastle.openpgp.operator.bc.BcPGPContentVerifierBuilderProvider;

/**
 * Makes the subpackets, such as the expiry and the preferred ciphers, of the signatures that an
 * OpenPGP key makes over its own user IDs and subkeys. {@link CertificateEdits} uses them to extend
 * a key or bind a subkey.
 */
final class SelfSignatureFields {
  /** Subpackets that belong to one signature, and are not copied to its successor. */
  private static final Set<Integer> NOT_COPIED =
      Set.of(
          SignatureSubpacketTags.CREATION_TIME,
          SignatureSubpacketTags.EXPIRE_TIME,
          SignatureSubpacketTags.ISSUER_KEY_ID,
          SignatureSubpacketTags.ISSUER_FINGERPRINT,
          SignatureSubpacketTags.KEY_EXPIRE_TIME,
          SignatureSubpacketTags.PRIMARY_USER_ID,
          SignatureSubpacketTags.EMBEDDED_SIGNATURE);

  /** Notations that belong to one signature: sq's salt, and the version of GnuPG that made it. */
  private static final Set<String> NOTATIONS_NOT_COPIED =
      Set.of("salt@notations.sequoia-pgp.org", "manu");

  /** The preferences that an encryption key states. Without them, gpg 2.2 uses 3DES. */
  private static final List<SignatureSubpacket> FOR_ENCRYPTION =
      List.of(
          new PreferredAlgorithms(
              SignatureSubpacketTags.PREFERRED_SYM_ALGS,
              false,
              new int[] {
                SymmetricKeyAlgorithmTags.AES_256,
                SymmetricKeyAlgorithmTags.AES_192,
                SymmetricKeyAlgorithmTags.AES_128
              }),
          new Features(false, Features.FEATURE_MODIFICATION_DETECTION));

  private SelfSignatureFields() {}

  /** Returns the fields of a signature that its successor keeps, with a new expiry of the key. */
  static List<SignatureSubpacket> renewed(
      PGPSignature old, OpenPgpCertificate.Key key, Optional<Instant> end) {
    List<SignatureSubpacket> fields = new ArrayList<>(List.of(old.getHashedSubPackets().toArray()));
    fields.removeIf(one ->
        NOT_COPIED.contains(one.getType())
            || (one instanceof NotationData note
                && NOTATIONS_NOT_COPIED.contains(note.getNotationName())));
    end.ifPresent(time -> fields.add(lifetime(key.created(), time)));
    return fields;
  }

  /** Returns the subpacket that makes a key expire. OpenPGP counts from its creation. */
  static SignatureSubpacket lifetime(Instant created, Instant end) {
    if (!end.isAfter(created)) {
      throw new FormatException(
          "the key is dated %s, after that expiry: check this clock, or give a later one"
              .formatted(created));
    }
    return new KeyExpirationTime(false, end.getEpochSecond() - created.getEpochSecond());
  }

  /** Returns true if a user ID's self-signature names no preferred cipher. */
  static boolean lacksCiphers(UserId one) {
    return !one.certification()
        .getHashedSubPackets()
        .hasSubpacket(SignatureSubpacketTags.PREFERRED_SYM_ALGS);
  }

  /** Returns the preferences of an encryption key that a signature does not state. */
  static List<SignatureSubpacket> missingPreferences(PGPSignature old) {
    return FOR_ENCRYPTION.stream()
        .filter(field -> !old.getHashedSubPackets().hasSubpacket(field.getType()))
        .toList();
  }

  /**
   * Verifies a back-signature, by which a signing subkey accepts its primary key, and returns it as
   * the unhashed subpackets of the subkey's binding.
   */
  static List<SignatureSubpacket> embedded(PGPPublicKey primary, PGPPublicKey key, byte[] back)
      throws IOException {
    try {
      PGPSignature consent = new PGPSignature(new BCPGInputStream(new ByteArrayInputStream(back)));
      consent.init(new BcPGPContentVerifierBuilderProvider(), key);
      if (!consent.verifyCertification(primary, key)) {
        throw new PGPException("it does not verify");
      }
      var unhashed = new PGPSignatureSubpacketGenerator();
      unhashed.addEmbeddedSignature(false, consent);
      return List.of(unhashed.generate().toArray());
    } catch (PGPException e) {
      throw new FormatException(
          FormatException.Kind.CHANGED,
          "the subkey's back-signature is damaged: delete the .pending file to ask again");
    }
  }
}
