package io.countersign.protocol.ceremony;

import io.countersign.protocol.engine.AgreementKey;
import io.countersign.protocol.engine.SessionKey;
import io.countersign.protocol.thresholdrsa.Enc;
import io.countersign.protocol.thresholdrsa.Octets;
import java.util.Optional;

/**
 * Data encrypted for one party, inside a ceremony message that all parties see. The key is derived
 * from an ephemeral key pair, which is erased at once, and both parties' {@link
 * CeremonyMessage.Hello#ceremonyKey()}. It is bound to the ceremony, roster, sender, recipient and
 * kind of data. The sender signs the enclosing message.
 *
 * @param ephemeral SubjectPublicKeyInfo of the ephemeral key, DER
 * @param octets ciphertext and tag
 */
public record SealedOctets(Octets ephemeral, Octets octets) {

  /**
   * The context that a ciphertext is bound to.
   *
   * @param what the kind of data, such as {@code seed} or {@code share/main}
   */
  public record Line(String ceremony, String roster, String from, String to, String what) {
    private byte[] octets(String use, Octets ephemeral) {
      return new Enc()
          .text("countersign/ceremony-seal")
          .text(use)
          .text(ceremony)
          .text(roster)
          .text(from)
          .text(to)
          .text(what)
          .octets(ephemeral)
          .sha256()
          .toByteArray();
    }
  }

  /**
   * Encrypts a plaintext, which the caller wipes.
   *
   * @param own the sender's key
   * @param recipient the recipient's public key as SubjectPublicKeyInfo
   * @throws IllegalArgumentException if that is not a point on P-256
   */
  public static SealedOctets seal(Line line, AgreementKey own, byte[] recipient, byte[] plain) {
    try (AgreementKey fresh = AgreementKey.fresh()) {
      Octets ephemeral = Octets.of(fresh.spki());
      try (SessionKey key =
          SessionKey.toRecipient(
              fresh,
              own,
              recipient,
              line.octets("salt", ephemeral),
              line.octets("key", ephemeral))) {
        return new SealedOctets(
            ephemeral, Octets.of(key.seal(1, line.octets("message", ephemeral), plain)));
      }
    }
  }

  /**
   * Returns the plaintext, which the caller wipes; empty unless this sender encrypted it for this
   * context.
   *
   * @param own the recipient's key
   * @param sender the sender's public key as SubjectPublicKeyInfo
   */
  public Optional<byte[]> open(Line line, AgreementKey own, byte[] sender) {
    try (SessionKey key =
        SessionKey.fromSender(
            own,
            ephemeral.toByteArray(),
            sender,
            line.octets("salt", ephemeral),
            line.octets("key", ephemeral))) {
      return key.open(1, line.octets("message", ephemeral), octets.toByteArray());
    } catch (IllegalArgumentException e) {
      return Optional.empty(); // The ephemeral key is not a point on P-256.
    }
  }
}
