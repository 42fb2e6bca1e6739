package io.countersign.client.ca.internal.acme;

import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import io.countersign.protocol.evidence.internal.AcmeTerms;
import io.countersign.protocol.thresholdrsa.Octets;
import java.util.List;
import java.util.Map;

/** What an ACME server asks validators. They trust none of it. */
@JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "step")
@JsonSubTypes({
  @JsonSubTypes.Type(value = ValidatorQuestion.Challenge.class, name = "challenge"),
  @JsonSubTypes.Type(value = ValidatorQuestion.Finalize.class, name = "finalize")
})
public sealed interface ValidatorQuestion {
  AcmeOrder order();

  /** Asks for a look at one name's challenge, and a statement if it passes. */
  record Challenge(AcmeOrder order, String name, String type) implements ValidatorQuestion {}

  /**
   * Asks to clear the order's certificate for approval.
   *
   * @param account the account's JWK
   * @param message the client's own finalize message, which has the CSR
   * @param issuer the issuing key's certificate
   * @param statements for each of the order's names in turn, by node
   */
  record Finalize(
      AcmeOrder order,
      String account,
      Octets message,
      Octets issuer,
      List<Map<String, Octets>> statements)
      implements ValidatorQuestion {
    /** Returns the TBSCertificate, if the order's account asked for it. */
    public Octets toBeSigned(AcmeTerms terms) {
      AccountKey key = AccountKey.parse(account);
      AcmeMessage signed = AcmeMessage.parse(message.toByteArray());
      key.verify(signed);
      if (!key.thumbprint().equals(order.account())
          || !signed.header("url").endsWith(order.finalizePath())) {
        throw AcmeException.unauthorized(
            "the order's account did not sign this finalize message for this order");
      }
      return AcmeProfile.toBeSigned(
          terms, order, AcmeMessage.bytes(signed.payload(), "csr"), key, issuer);
    }
  }
}
