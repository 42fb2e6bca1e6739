package io.countersign.client.ca.internal;

import io.countersign.protocol.internal.x509.CertificateParser;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;

/** Builds the warnings for an imported certificate chain. */
public final class ChainRemarks {
  private ChainRemarks() {}

  /**
   * @param given the certificates that the chain was built from
   */
  public static List<String> of(List<X509Certificate> given, List<X509Certificate> chain) {
    List<String> remarks = new ArrayList<>();
    given.stream()
        .distinct()
        .filter(one -> !chain.contains(one))
        .map(one ->
            "certificate %s of '%s' is left out, in favour of another for the same name and key"
                .formatted(one.getSerialNumber().toString(16), subject(one)))
        .forEach(remarks::add);
    for (X509Certificate certificate : chain) {
      try {
        CertificateParser.parse(certificate.getEncoded());
      } catch (CertificateException e) {
        remarks.add(
            "warning: Java cannot read the certificate of '%s' (%s), so Java programs will reject this chain. If they must accept it, have that certificate issued without empty name constraints or a compressed key"
                .formatted(subject(certificate), NameText.cause(e)));
      }
    }
    X509Certificate top = chain.get(chain.size() - 1);
    if (!top.getIssuerX500Principal().equals(top.getSubjectX500Principal())) {
      remarks.add(
          "warning: the chain ends before its root, so the limits of '%s' are not checked. Import it again with that certificate"
              .formatted(NameText.shown(NameText.of(top.getIssuerX500Principal()))));
    }
    return remarks;
  }

  private static String subject(X509Certificate certificate) {
    return NameText.shown(NameText.of(certificate.getSubjectX500Principal()));
  }
}
