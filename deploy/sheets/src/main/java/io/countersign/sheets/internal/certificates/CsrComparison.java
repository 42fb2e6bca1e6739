package io.countersign.sheets.internal.certificates;

import io.countersign.client.ca.CertificateRequest;
import io.countersign.client.ca.internal.PkiFile;
import io.countersign.client.internal.formats.ForeignTrailer;
import io.countersign.protocol.internal.text.MarkedText;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.sheets.internal.Headline;
import io.countersign.sheets.internal.Review;
import io.countersign.sheets.internal.SafeText;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import org.bouncycastle.asn1.ASN1Sequence;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x500.style.BCStrictStyle;
import org.bouncycastle.asn1.x509.SubjectPublicKeyInfo;
import org.bouncycastle.asn1.x509.TBSCertificate;
import org.bouncycastle.crypto.util.PublicKeyFactory;
import org.bouncycastle.crypto.util.SubjectPublicKeyInfoFactory;

/**
 * The comparison of a certificate with an approver's copy of the CSR for its key.
 *
 * @param differences what the certificate names otherwise than the CSR asks
 */
public record CsrComparison(List<String> differences) {
  private static final int LONGEST = 200;

  /** Two sequences open, and the version 0 and the subject follow. */
  private static final Pattern REQUEST_START =
      Pattern.compile("(30([0-7].|81..|82....)){2}02010030");

  /**
   * Returns empty unless the copy is one validly signed CSR for the certificate's key, and the
   * certificate has no {@link ForeignTrailer}.
   *
   * @param content a TBSCertificate
   */
  public static Optional<CsrComparison> of(Octets content, Octets copy) {
    try {
      List<byte[]> found =
          PkiFile.REQUEST.parse(Path.of("copy"), MarkedText.toUtf8("copy", copy.toByteArray()));
      if (found.size() != 1 || ForeignTrailer.ends(content)) {
        return Optional.empty();
      }
      List<String> names = CertificateRequest.parse(found.get(0)).names();
      ASN1Sequence fields =
          ASN1Sequence.getInstance(ASN1Sequence.getInstance(found.get(0)).getObjectAt(0));
      TBSCertificate certificate = TBSCertificate.getInstance(content.toByteArray());
      return isSameKey(
              SubjectPublicKeyInfo.getInstance(fields.getObjectAt(2)),
              certificate.getSubjectPublicKeyInfo())
          ? Optional.of(between(certificate, X500Name.getInstance(fields.getObjectAt(1)), names))
          : Optional.empty();
    } catch (IOException | RuntimeException | StackOverflowError e) {
      // Bouncy Castle reports a wrong structure with many unchecked types, and recurses.
      return Optional.empty();
    }
  }

  /** Returns true if a file has the form of a CSR, whether or not that is valid. */
  public static boolean isRequest(Octets copy) {
    try {
      return PkiFile.REQUEST
          .parse(Path.of("copy"), MarkedText.toUtf8("copy", copy.toByteArray()))
          .stream()
          .anyMatch(der -> REQUEST_START.matcher(Octets.of(der).hex()).lookingAt());
    } catch (IOException | IllegalArgumentException somethingElse) {
      return false;
    }
  }

  /** A CSR's point may be compressed, and a certificate's is not. */
  private static boolean isSameKey(SubjectPublicKeyInfo asked, SubjectPublicKeyInfo certified)
      throws IOException {
    return asked.equals(certified)
        || SubjectPublicKeyInfoFactory.createSubjectPublicKeyInfo(PublicKeyFactory.createKey(asked))
            .equals(certified);
  }

  private static CsrComparison between(
      TBSCertificate certificate, X500Name subject, List<String> asked) {
    List<String> differences = new ArrayList<>();
    if (!BCStrictStyle.INSTANCE.areEqual(subject, certificate.getSubject())) {
      differences.add(
          "your CSR asks for another subject: "
              + SafeText.quoted(SafeText.line(Asn1Text.distinguished(subject), LONGEST)));
    }
    List<String> certified = CertificateNames.alternatives(certificate);
    List<String> allowed = new ArrayList<>(asked);
    CertificateNames.common(subject).forEach(name -> allowed.add("DNS:" + name));
    beyond(certified, allowed)
        .ifPresent(names -> differences.add("your CSR does not ask for " + names));
    beyond(asked, certified)
        .ifPresent(
            names -> differences.add("the certificate leaves out " + names + " of your CSR"));
    return new CsrComparison(differences);
  }

  private static Optional<String> beyond(List<String> names, List<String> others) {
    List<String> extra =
        names.stream()
            .filter(name ->
                others.stream()
                    .noneMatch(name.startsWith("DNS:") ? name::equalsIgnoreCase : name::equals))
            .map(Headline::name)
            .toList();
    return extra.isEmpty() ? Optional.empty() : Optional.of(Headline.some(extra, extra.size()));
  }

  public Review addTo(Review review) {
    return review.noting(summary()).warning(differences);
  }

  public String summary() {
    return differences.isEmpty()
        ? "checked: it has the key and names of your CSR"
        : "it has the key of your CSR, but other names";
  }
}
