package io.countersign.client.ca;

import io.countersign.client.ca.internal.NameText;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x509.AuthorityKeyIdentifier;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.Extensions;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralSubtree;
import org.bouncycastle.asn1.x509.NameConstraintValidatorException;
import org.bouncycastle.asn1.x509.NameConstraints;
import org.bouncycastle.asn1.x509.PKIXNameConstraintValidator;
import org.bouncycastle.asn1.x509.SubjectKeyIdentifier;

/**
 * A CA's verified chain, its own certificate first, and the limits that the chain sets on what it
 * issues.
 */
record Issuer(CaKey key, List<X509Certificate> chain) {
  private static final int MAX_CHAIN = 10;
  private static final int KEY_CERT_SIGN = 5;

  /**
   * Orders certificates into the key's chain. The chain need not reach a root.
   *
   * @throws IllegalArgumentException if they are not one chain of CA certificates for the key
   */
  static Issuer of(CaKey key, List<X509Certificate> certificates) {
    List<X509Certificate> rest = new ArrayList<>(certificates.stream().distinct().toList());
    if (rest.size() > MAX_CHAIN) {
      throw new IllegalArgumentException("a chain has at most " + MAX_CHAIN + " certificates");
    }
    List<X509Certificate> chain = new ArrayList<>();
    Optional<X509Certificate> next = rest.stream().filter(key::isSubjectOf).findFirst();
    if (next.isEmpty()) {
      throw new IllegalArgumentException(
          "no certificate is for key %s: have the parent certify the request from 'ca csr --key %s'"
              .formatted(key.name(), key.name()));
    }
    while (next.isPresent()) {
      X509Certificate child = next.get();
      requireCa(child, chain.size());
      chain.add(child);
      rest.remove(child);
      next = rest.stream().filter(parent -> isIssuedBy(child, parent)).findFirst();
    }
    if (!rest.isEmpty()) {
      throw new IllegalArgumentException(
          "'%s' did not issue '%s': give only the key's certificate and those of its issuers"
              .formatted(subject(rest.get(0)), subject(chain.get(chain.size() - 1))));
    }
    return new Issuer(key, List.copyOf(chain));
  }

  private static void requireCa(X509Certificate certificate, int below) {
    boolean[] usage = certificate.getKeyUsage();
    if (certificate.getBasicConstraints() < 0 || (usage != null && !usage[KEY_CERT_SIGN])) {
      throw new IllegalArgumentException(
          "'%s' is not a CA certificate: it must be issued as an intermediate"
              .formatted(subject(certificate)));
    }
    if (certificate.getBasicConstraints() < below) {
      throw new IllegalArgumentException(
          "the path length of '%s' allows no CA this far below it".formatted(subject(certificate)));
    }
  }

  private static boolean isIssuedBy(X509Certificate child, X509Certificate parent) {
    try {
      child.verify(parent.getPublicKey());
      return child.getIssuerX500Principal().equals(parent.getSubjectX500Principal());
    } catch (GeneralSecurityException e) {
      return false;
    }
  }

  static String subject(X509Certificate certificate) {
    return NameText.of(certificate.getSubjectX500Principal());
  }

  X509Certificate certificate() {
    return chain.get(0);
  }

  X500Name name() {
    return Der.structure(certificate()).getSubject();
  }

  /** Repeats the identifier that the parent gave the key, whichever way it was derived. */
  Extension authorityKeyIdentifier() {
    SubjectKeyIdentifier given = SubjectKeyIdentifier.fromExtensions(extensions(certificate()));
    byte[] identifier = given == null ? CaKey.identifier(key.info()) : given.getKeyIdentifier();
    return Der.extension(
        Extension.authorityKeyIdentifier, false, new AuthorityKeyIdentifier(identifier));
  }

  Instant notBefore() {
    return chain.stream()
        .map(one -> one.getNotBefore().toInstant())
        .max(Comparator.naturalOrder())
        .orElseThrow();
  }

  Instant notAfter() {
    return chain.stream()
        .map(one -> one.getNotAfter().toInstant())
        .min(Comparator.naturalOrder())
        .orElseThrow();
  }

  /** Returns how many levels of CAs may follow this one. */
  int pathLength() {
    int least = Integer.MAX_VALUE;
    for (int below = 0; below < chain.size(); below++) {
      least = Math.min(least, chain.get(below).getBasicConstraints() - below);
    }
    return least;
  }

  /** Refuses a name that verifiers would reject because of a name constraint in the chain. */
  void requirePermitted(GeneralName name, String shown) {
    for (X509Certificate certificate : chain) {
      NameConstraints constraints =
          NameConstraints.getInstance(
              Extensions.getExtensionParsedValue(
                  extensions(certificate), Extension.nameConstraints));
      if (constraints == null) {
        continue;
      }
      PKIXNameConstraintValidator validator = new PKIXNameConstraintValidator();
      if (constraints.getPermittedSubtrees() != null) {
        validator.intersectPermittedSubtree(constraints.getPermittedSubtrees());
      }
      if (constraints.getExcludedSubtrees() != null) {
        for (GeneralSubtree excluded : constraints.getExcludedSubtrees()) {
          validator.addExcludedSubtree(excluded);
        }
      }
      try {
        validator.checkPermitted(name);
        validator.checkExcluded(name);
      } catch (NameConstraintValidatorException e) {
        throw new IllegalArgumentException(
            "the name constraints of '%s' forbid %s: use another name or another CA"
                .formatted(subject(certificate), shown),
            e);
      }
    }
  }

  private static Extensions extensions(X509Certificate certificate) {
    return Der.structure(certificate).getTBSCertificate().getExtensions();
  }
}
