package io.countersign.coordinator.internal.ca;

import com.fasterxml.jackson.databind.JsonNode;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.internal.chain.KeyChain;
import io.countersign.protocol.thresholdrsa.Octets;
import java.util.List;
import java.util.Optional;
import org.bouncycastle.asn1.x509.Certificate;
import org.bouncycastle.asn1.x509.SubjectKeyIdentifier;
import org.bouncycastle.asn1.x509.TBSCertificate;

/**
 * The CA's certificate in an ACME server's question. Validators take the issuer's name and key
 * identifier from it, and cannot know the right ones. The CA database does.
 */
public record AcmeIssuer(Octets issuer) {
  private static final String CHECK = "ca:issuer";

  /**
   * Returns the issuer, if the question names one.
   *
   * @throws EvidenceException if the question is malformed
   */
  public static Optional<AcmeIssuer> in(Octets question) {
    byte[] json = question.toByteArray();
    return json.length > 0 && Json.read(CHECK, json, JsonNode.class).has("issuer")
        ? Optional.of(Json.readIgnoringUnknown(CHECK, json, AcmeIssuer.class))
        : Optional.empty();
  }

  /**
   * Requires the name and key identifier of the key's own certificate. A server may still have the
   * one from before a renewal.
   *
   * @throws EvidenceException {@code ca:issuer}
   */
  public void requireOf(KeyChain chain) {
    if (!naming(issuer).equals(naming(chain.certificates().get(0)))) {
      throw new EvidenceException(
          CHECK,
          "the ACME server names another issuer than the key's chain: restart it if the chain was replaced");
    }
  }

  private static List<Object> naming(Octets certificate) {
    try {
      TBSCertificate fields =
          Certificate.getInstance(certificate.toByteArray()).getTBSCertificate();
      return List.of(
          fields.getSubject().toASN1Primitive(),
          fields.getSubjectPublicKeyInfo(),
          Optional.ofNullable(SubjectKeyIdentifier.fromExtensions(fields.getExtensions())));
    } catch (RuntimeException | StackOverflowError e) {
      // Bouncy Castle reports a wrong structure with many unchecked types, and recurses.
      throw new EvidenceException(CHECK, "the issuer's certificate cannot be read");
    }
  }
}
