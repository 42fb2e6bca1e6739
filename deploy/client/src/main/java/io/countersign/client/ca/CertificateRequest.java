package io.countersign.client.ca;

import io.countersign.client.ca.internal.PkiFile;
import java.io.IOException;
import java.nio.file.Path;
import java.security.PublicKey;
import java.util.Arrays;
import java.util.List;
import org.bouncycastle.asn1.pkcs.PKCSObjectIdentifiers;
import org.bouncycastle.asn1.x500.RDN;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.asn1.x509.SubjectPublicKeyInfo;
import org.bouncycastle.jce.provider.BouncyCastleProvider;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.RuntimeOperatorException;
import org.bouncycastle.operator.jcajce.JcaContentVerifierProviderBuilder;
import org.bouncycastle.pkcs.PKCS10CertificationRequest;
import org.bouncycastle.pkcs.PKCSException;

/**
 * A public key that is strong enough to certify, and the names that it asks for. Immutable. Bad
 * input is an {@link IllegalArgumentException} that says why.
 */
public final class CertificateRequest {
  private final SubjectPublicKeyInfo key;
  private final X500Name subject;
  private final List<String> names;

  private CertificateRequest(SubjectPublicKeyInfo key, X500Name subject, List<String> names) {
    this.key = key;
    this.subject = subject;
    this.names = List.copyOf(names);
  }

  /** Returns a request without names. The caller vouches that the subject has the private key. */
  public static CertificateRequest of(PublicKey key) {
    SubjectPublicKeyInfo info = SubjectPublicKeyInfo.getInstance(key.getEncoded());
    SubjectKeys.checked(info);
    return new CertificateRequest(info, new X500Name(new RDN[0]), List.of());
  }

  /** Reads a PKCS#10 file in PEM or DER; see {@link #parse}. */
  public static CertificateRequest read(Path file) throws IOException {
    List<byte[]> requests = PkiFile.REQUEST.read(file);
    if (requests.size() > 1) {
      throw new IllegalArgumentException(
          file + " holds " + requests.size() + " requests: put each in a file of its own");
    }
    try {
      return parse(requests.get(0));
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException(file + ": " + e.getMessage(), e);
    }
  }

  /**
   * Verifies a PKCS#10 request in DER, and takes its key, subject and alternative names. Any other
   * extension that it asks for is ignored.
   */
  public static CertificateRequest parse(byte[] der) {
    PKCS10CertificationRequest csr;
    CertificateRequest request;
    try {
      csr = new PKCS10CertificationRequest(der);
      GeneralNames names =
          GeneralNames.fromExtensions(
              csr.getRequestedExtensions(), Extension.subjectAlternativeName);
      request =
          new CertificateRequest(
              csr.getSubjectPublicKeyInfo(),
              csr.getSubject(),
              names == null
                  ? List.of()
                  : Arrays.stream(names.getNames()).map(Names::text).toList());
    } catch (IOException | RuntimeException e) {
      // Bouncy Castle reports a wrong structure with many unchecked types.
      throw new IllegalArgumentException(
          "it is not a PKCS#10 certificate request, or is damaged", e);
    }
    if (!isSigned(csr, SubjectKeys.checked(request.key))) {
      throw new IllegalArgumentException(
          "the request's signature does not verify, so it was altered or made with another key."
              + " Ask for a new one");
    }
    return request;
  }

  private static boolean isSigned(PKCS10CertificationRequest csr, PublicKey key) {
    JcaContentVerifierProviderBuilder verifiers = new JcaContentVerifierProviderBuilder();
    if (csr.getSignatureAlgorithm().getAlgorithm().equals(PKCSObjectIdentifiers.id_RSASSA_PSS)) {
      // The JDK lacks the names that the builder uses for PSS. This provider is slow to load.
      verifiers.setProvider(new BouncyCastleProvider());
    }
    try {
      return csr.isSignatureValid(verifiers.build(key));
    } catch (PKCSException
        | OperatorCreationException
        | RuntimeOperatorException
        | IllegalStateException e) {
      return false;
    }
  }

  /** Replaces the subject with a name such as {@code CN=Example CA,O=Example,C=DE} (RFC 4514). */
  public CertificateRequest withSubject(String distinguishedName) {
    return new CertificateRequest(key, Names.subject(distinguishedName), names);
  }

  /**
   * Replaces the subject alternative names.
   *
   * @param alternativeNames each begins with {@code DNS:}, {@code IP:}, {@code email:} or {@code
   *     URI:}
   */
  public CertificateRequest withNames(List<String> alternativeNames) {
    alternativeNames.forEach(Names::alternative);
    return new CertificateRequest(key, subject, alternativeNames);
  }

  /** Returns the subject in the form of RFC 4514. It may be empty. */
  public String subject() {
    return Names.text(subject);
  }

  /** Returns the alternative names. Those of a PKCS#10 request are checked only at issuance. */
  public List<String> names() {
    return names;
  }

  SubjectPublicKeyInfo key() {
    return key;
  }

  X500Name subjectName() {
    return subject;
  }
}
