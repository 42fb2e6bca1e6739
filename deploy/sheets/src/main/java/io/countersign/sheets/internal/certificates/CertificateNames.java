package io.countersign.sheets.internal.certificates;

import io.countersign.protocol.internal.x509.PrincipalNames;
import io.countersign.sheets.internal.Headline;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.bouncycastle.asn1.ASN1OctetString;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x500.style.BCStyle;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.asn1.x509.TBSCertificate;

/** The names for which a certificate stands. A malformed one causes any unchecked exception. */
final class CertificateNames {
  private CertificateNames() {}

  /** Returns the alternative names, then any other common name, each fit for a sentence. */
  static List<String> of(TBSCertificate certificate) {
    List<String> names =
        Stream.concat(
                alternatives(certificate).stream()
                    .map(name -> name.substring(name.indexOf(':') + 1)),
                common(certificate.getSubject()).stream())
            .distinct()
            .map(Headline::name)
            .toList();
    return names.isEmpty()
        ? List.of(Headline.name(Asn1Text.distinguished(certificate.getSubject())))
        : names;
  }

  /** Returns the alternative names in the form {@code DNS:example.com}. */
  static List<String> alternatives(TBSCertificate certificate) {
    GeneralNames names =
        GeneralNames.fromExtensions(certificate.getExtensions(), Extension.subjectAlternativeName);
    return names == null
        ? List.of()
        : Arrays.stream(names.getNames()).map(CertificateNames::text).toList();
  }

  static List<String> common(X500Name subject) {
    return Arrays.stream(subject.getRDNs())
        .flatMap(part -> Arrays.stream(part.getTypesAndValues()))
        .filter(one -> one.getType().equals(BCStyle.CN))
        .map(one -> one.getValue().toString())
        .toList();
  }

  private static String text(GeneralName name) {
    return PrincipalNames.read(name)
        .map(principal -> "UPN:" + principal)
        .orElseGet(() ->
            ExtensionFields.NAME_KINDS.get(name.getTagNo())
                + ":"
                + (name.getTagNo() == GeneralName.iPAddress
                    ? ExtensionFields.address(
                        ASN1OctetString.getInstance(name.getName()).getOctets())
                    : name.getName()));
  }
}
