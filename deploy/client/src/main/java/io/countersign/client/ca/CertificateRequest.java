package io.countersign.client.ca;

import io.countersign.client.ca.internal.DerFiles;
import io.countersign.client.ca.internal.PkiFile;
import io.countersign.client.ca.internal.SubjectText;
import java.io.IOException;
import java.nio.file.Path;
import java.security.PublicKey;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.bouncycastle.asn1.x500.RDN;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x509.SubjectPublicKeyInfo;

/**
 * A public key that is strong enough to certify, and the names that it asks for. Immutable. Bad
 * input is an {@link IllegalArgumentException} that says why.
 */
public final class CertificateRequest {
  private final SubjectPublicKeyInfo key;
  private final X500Name subject;
  private final List<String> names;
  private final List<String> remarks;

  private CertificateRequest(
      SubjectPublicKeyInfo key, X500Name subject, List<String> names, List<String> remarks) {
    this.key = key;
    this.subject = subject;
    this.names = List.copyOf(names);
    this.remarks = List.copyOf(remarks);
  }

  /** Returns a request without names. The caller vouches that the subject has the private key. */
  public static CertificateRequest of(PublicKey key) {
    SubjectPublicKeyInfo info =
        SubjectKeys.uncompressed(SubjectPublicKeyInfo.getInstance(key.getEncoded()));
    SubjectKeys.checked(info);
    return new CertificateRequest(info, new X500Name(new RDN[0]), List.of(), List.of());
  }

  /** Reads a PKCS#10 file in PEM, DER or Base64; see {@link #parse}. */
  public static CertificateRequest read(Path file) throws IOException {
    return only(file, PkiFile.REQUEST.read(file));
  }

  static CertificateRequest only(Path file, List<byte[]> requests) {
    if (requests.stream().skip(1).anyMatch(more -> DerFiles.kind(more).isEmpty())) {
      throw new IllegalArgumentException(
          file + " is damaged: other data follows its request. Get the file again");
    }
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
   * extension that it asks for is left out, and named in a progress message at issuance.
   */
  public static CertificateRequest parse(byte[] der) {
    Pkcs10 csr = Pkcs10.parse(der);
    SubjectPublicKeyInfo key = SubjectKeys.uncompressed(csr.key());
    csr.requireSignedBy(SubjectKeys.checked(key));
    RequestedNames requested = RequestedNames.of(csr.attributes());
    List<String> remarks = new ArrayList<>(requested.remarks());
    if (!key.equals(csr.key())) {
      remarks.add(
          "the request's key is a compressed point. The certificate has the same key uncompressed,"
              + " which all verifiers read");
    }
    List<String> names = new ArrayList<>(requested.names());
    for (String common : Names.commonNames(csr.subject())) {
      // step writes any common name as a DNS name. A mistyped host is kept, and refused later.
      if (!Names.isDnsName(common.strip())
          && !common.matches("\\S+\\.\\S+")
          && names.removeIf(("DNS:" + common)::equals)) {
        remarks.add(
            "the request repeats its common name as a DNS name. It is none, so that name is left out");
      }
    }
    return new CertificateRequest(key, csr.subject(), names, remarks);
  }

  /**
   * Replaces the subject with a name such as {@code CN=Example CA,O=Example,C=DE} (RFC 4514), or as
   * Windows or OpenSSL write it.
   */
  public CertificateRequest withSubject(String distinguishedName) {
    Stream<String> more = SubjectText.parse(distinguishedName).remark().stream();
    return new CertificateRequest(
        key,
        Names.subject(distinguishedName),
        names,
        Stream.concat(remarks.stream(), more).toList());
  }

  /**
   * Replaces the subject alternative names.
   *
   * @param alternativeNames each begins with {@code DNS:}, {@code IP:}, {@code email:}, {@code
   *     URI:} or, for a Windows user principal name, {@code UPN:}
   */
  public CertificateRequest withNames(List<String> alternativeNames) {
    alternativeNames.forEach(Names::alternative);
    return new CertificateRequest(key, subject, alternativeNames, remarks);
  }

  /** Returns the subject in the form of RFC 4514. It may be empty. */
  public String subject() {
    return Names.text(subject);
  }

  /** Returns the alternative names. Those of a PKCS#10 request are checked only at issuance. */
  public List<String> names() {
    return names;
  }

  /** Returns what a person should know about how the request was read. */
  List<String> remarks() {
    return remarks;
  }

  SubjectPublicKeyInfo key() {
    return key;
  }

  X500Name subjectName() {
    return subject;
  }
}
