package io.countersign.client.internal.cms;

import java.security.GeneralSecurityException;
import java.security.PublicKey;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;

/** Finds a certificate's issuers by their signatures. It does not judge whether to trust them. */
final class Issuers {
  private Issuers() {}

  /** Returns the certificate and each of the others that issued it, directly or not, once. */
  static List<X509Certificate> chainOf(X509Certificate own, List<X509Certificate> others) {
    List<X509Certificate> chain = new ArrayList<>(List.of(own));
    for (int at = 0; at < chain.size(); at++) {
      X509Certificate issued = chain.get(at);
      for (X509Certificate one : others) {
        if (!chain.contains(one)
            && one.getSubjectX500Principal().equals(issued.getIssuerX500Principal())
            && signed(one.getPublicKey(), issued)
            && isSignedOrIssuerAbsent(one, others)) {
          chain.add(one);
        }
      }
    }
    return chain;
  }

  /**
   * Returns false if its issuer is among the certificates, itself included, and did not sign it.
   */
  static boolean isSignedOrIssuerAbsent(X509Certificate one, List<X509Certificate> all) {
    List<X509Certificate> issuers =
        all.stream()
            .filter(other -> other.getSubjectX500Principal().equals(one.getIssuerX500Principal()))
            .toList();
    return issuers.isEmpty()
        || issuers.stream().anyMatch(issuer -> signed(issuer.getPublicKey(), one));
  }

  static boolean signed(PublicKey key, X509Certificate certificate) {
    try {
      certificate.verify(key);
      return true;
    } catch (GeneralSecurityException anotherKey) {
      return false;
    }
  }
}
