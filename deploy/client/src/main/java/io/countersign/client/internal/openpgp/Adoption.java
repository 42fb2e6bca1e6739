package io.countersign.client.internal.openpgp;

import io.countersign.client.FormatException;
import io.countersign.client.internal.SigningKey;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.bouncycastle.bcpg.BCPGInputStream;
import org.bouncycastle.bcpg.SignaturePacket;
import org.bouncycastle.bcpg.SignatureSubpacket;
import org.bouncycastle.bcpg.sig.EmbeddedSignature;
import org.bouncycastle.bcpg.sig.KeyFlags;
import org.bouncycastle.openpgp.PGPSignature;

/**
 * A ring key that becomes a signing subkey of a primary key outside the ring. gpg makes the
 * binding. The subkey's back-signature (RFC 9580, section 5.2.1.9) is added to its unhashed area
 * afterwards.
 */
public record Adoption(OpenPgpCertificate certificate, SigningKey subkey) {
  /**
   * Reads the exported primary key that is to adopt the subkey.
   *
   * @throws FormatException unless the file has one primary key, which could have this subkey
   */
  public static Adoption of(byte[] file, SigningKey subkey) {
    OpenPgpCertificate only = OpenPgpCertificate.readOne(file);
    if (only.primary().binding().isEmpty()) {
      throw new FormatException(
          "the key has no valid self-signature: give what 'gpg --export' writes");
    }
    if (only.find(subkey.publicKey()).stream().anyMatch(OpenPgpCertificate.Key::isPrimary)) {
      throw new FormatException(
          "key %s is this primary key itself: make a subkey with 'countersign key add NAME --as openpgp'"
              .formatted(subkey.name()));
    }
    if (subkey.created().isBefore(only.primary().created())) {
      throw new FormatException(
          "key %s is older than the primary key, so it cannot be its subkey: make a new one with 'countersign key add NAME --as openpgp'"
              .formatted(subkey.name()));
    }
    return new Adoption(only, subkey);
  }

  /** Returns the subkey's fingerprint. */
  public String fingerprint() {
    return OpenPgpKey.of(subkey).fingerprint();
  }

  /** Returns the subkey, if the primary key has bound it for signing. */
  public Optional<OpenPgpCertificate.Key> bound() {
    return certificate
        .find(fingerprint())
        .filter(key -> key.binding().filter(Adoption::allowsSigning).isPresent());
  }

  private static boolean allowsSigning(PGPSignature binding) {
    return (binding.getHashedSubPackets().getKeyFlags() & KeyFlags.SIGN_DATA) != 0;
  }

  /** Returns the script that makes the binding. */
  public String script(Optional<Instant> expires, Instant now) {
    Optional<String> lapse = certificate.primary().lapse(now);
    if (lapse.isPresent()) {
      throw new FormatException(
          "the primary key %s: extend it or take another, and export it again"
              .formatted(lapse.get()));
    }
    if (bound().isPresent()) {
      throw new FormatException(
          "key %s is bound in this file already: finish without --expires"
              .formatted(subkey.name()));
    }
    return AdoptionScript.of(certificate.primary().fingerprint(), subkey, expires);
  }

  /**
   * Returns the packet of a valid back-signature without SHA-1 that any binding of the subkey has.
   */
  public Optional<byte[]> backSignature() {
    return bindings().stream()
        .flatMap(one ->
            SelfSignatures.backSignature(
                one, certificate.primary().packet(), bound().orElseThrow().packet())
                .stream())
        .filter(back -> !SelfSignatures.usesSha1(back))
        .findFirst()
        .map(KeyPacket::encoded);
  }

  /** Returns the certificate with the back-signature in each binding that needs one. */
  public OpenPgpCertificate complete(byte[] backSignature) throws IOException {
    SignatureSubpacket embedded =
        new EmbeddedSignature(
            false, false, KeyPacket.split(backSignature).get(0).body().toByteArray());
    ByteArrayOutputStream copies = new ByteArrayOutputStream();
    copies.write(certificate.primary().packet().getPublicKeyPacket().getEncoded());
    copies.write(bound().orElseThrow().packet().getPublicKeyPacket().getEncoded());
    for (PGPSignature binding : bindings()) {
      try (BCPGInputStream in =
          new BCPGInputStream(new ByteArrayInputStream(binding.getEncoded()))) {
        SignaturePacket packet = (SignaturePacket) in.readPacket();
        Stream<SignatureSubpacket> others =
            Stream.of(packet.getUnhashedSubPackets())
                .filter(one -> one.getType() != embedded.getType());
        copies.write(
            SignaturePacket.copyOfWith(
                    packet,
                    Stream.concat(others, Stream.of(embedded)).toArray(SignatureSubpacket[]::new))
                .getEncoded());
      }
    }
    // Of two copies of a binding, a merge keeps the one with the better back-signature.
    OpenPgpCertificate whole =
        certificate.merge(OpenPgpCertificate.readAll(copies.toByteArray()).get(0));
    if (!whole.find(fingerprint()).orElseThrow().signs()) {
      throw new FormatException(
          FormatException.Kind.CHANGED,
          "the back-signature is not for these keys: delete the .pending file to ask again");
    }
    return whole;
  }

  private List<PGPSignature> bindings() {
    return bound().stream()
        .flatMap(key -> certificate.signaturesOver(KeyPacket.of(key.packet())).stream())
        .filter(one -> one.getSignatureType() == PGPSignature.SUBKEY_BINDING && allowsSigning(one))
        .toList();
  }
}
