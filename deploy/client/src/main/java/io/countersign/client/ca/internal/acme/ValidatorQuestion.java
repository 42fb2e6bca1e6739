package io.countersign.client.ca.internal.acme;

import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import io.countersign.protocol.evidence.internal.limits.AcmeTerms;
import io.countersign.protocol.thresholdrsa.Octets;
import java.util.List;
import java.util.Map;

/** What an ACME server asks validators. They trust none of it. */
@JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "step")
@JsonSubTypes({
  @JsonSubTypes.Type(value = ValidatorQuestion.Challenge.class, name = "challenge"),
  @JsonSubTypes.Type(value = ValidatorQuestion.Finalize.class, name = "finalize"),
  @JsonSubTypes.Type(value = ValidatorQuestion.FinalizeAs.class, name = "finalize-as")
})
public sealed interface ValidatorQuestion {
  AcmeOrder order();

  /** Asks for a look at one name's challenge, and a statement if it passes. */
  record Challenge(AcmeOrder order, String name, String type) implements ValidatorQuestion {}

  /** Asks to clear the order's certificate for approval. */
  sealed interface Clearance extends ValidatorQuestion {
    List<Map<String, Octets>> statements();

    /** Returns the TBSCertificate, if the order's account asked for it. */
    Octets toBeSigned(AcmeTerms terms);
  }

  /**
   * As {@link Finalize}, with a choice of the form. It is flat, because coordinators check the
   * member {@code issuer}.
   */
  record FinalizeAs(
      AcmeOrder order,
      String account,
      Octets message,
      Octets issuer,
      List<Map<String, Octets>> statements,
      AcmeProfile.Form form)
      implements Clearance {
    @Override
    public Octets toBeSigned(AcmeTerms terms) {
      return new Finalize(order, account, message, issuer, statements).toBeSigned(terms, form);
    }
  }

  /**
   * Asks for the form {@link AcmeProfile.Form#FIRST_NAME}.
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
      implements Clearance {
    public FinalizeAs as(AcmeProfile.Form form) {
      return new FinalizeAs(order, account, message, issuer, statements, form);
    }

    @Override
    public Octets toBeSigned(AcmeTerms terms) {
      return toBeSigned(terms, AcmeProfile.Form.FIRST_NAME);
    }

    private Octets toBeSigned(AcmeTerms terms, AcmeProfile.Form form) {
      AccountKey key = AccountKey.parse(account);
      AcmeMessage signed = AcmeMessage.parse(message.toByteArray());
      key.verify(signed);
      if (!key.thumbprint().equals(order.account())
          || !signed.header("url").endsWith(order.finalizePath())) {
        throw AcmeException.unauthorized(
            "the order's account did not sign this finalize message for this order");
      }
      return AcmeProfile.toBeSigned(
          terms, order, AcmeMessage.bytes(signed.payload(), "csr"), key, issuer, form);
    }
  }
}
