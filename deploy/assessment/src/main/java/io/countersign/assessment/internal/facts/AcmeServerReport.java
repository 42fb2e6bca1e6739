package io.countersign.assessment.internal.facts;

/**
 * An ACME server's report to the coordinator, so that every machine can judge its certificate.
 *
 * @param tlsUntil the end of its own TLS certificate, in seconds since 1970
 * @param selfSigned true if it makes and renews that certificate itself
 */
public record AcmeServerReport(String requester, long tlsUntil, boolean selfSigned) {
  /** Returns the query with which the server asks whether the validators are ready. */
  public String query() {
    return "?tlsUntil=" + tlsUntil + "&selfSigned=" + selfSigned;
  }
}
