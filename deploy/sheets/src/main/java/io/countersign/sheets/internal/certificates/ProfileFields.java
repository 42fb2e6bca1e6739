package io.countersign.sheets.internal.certificates;

import io.countersign.sheets.internal.Page;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.bouncycastle.asn1.ASN1Encodable;
import org.bouncycastle.asn1.ASN1ObjectIdentifier;
import org.bouncycastle.asn1.ASN1Primitive;
import org.bouncycastle.asn1.ASN1Sequence;
import org.bouncycastle.asn1.x509.AccessDescription;
import org.bouncycastle.asn1.x509.DistributionPoint;
import org.bouncycastle.asn1.x509.DistributionPointName;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.asn1.x509.KeyPurposeId;

/**
 * Shows a certificate's usages, policies and addresses. Each has a line of its own, so that a long
 * one cannot push another off the sheet.
 */
final class ProfileFields {
  private ProfileFields() {}

  /** Returns the lines of an extension; empty for another kind, and for one without entries. */
  static Optional<List<String>> of(ASN1ObjectIdentifier id, ASN1Primitive value, Page page) {
    if (id.equals(Extension.extendedKeyUsage)) {
      return each(value, one -> List.of(usage(ASN1ObjectIdentifier.getInstance(one), page)));
    }
    if (id.equals(Extension.certificatePolicies)) {
      return each(value, ProfileFields::policy);
    }
    if (id.equals(Extension.cRLDistributionPoints)) {
      return each(value, ProfileFields::distributionPoint);
    }
    return id.equals(Extension.authorityInfoAccess)
        ? each(value, ProfileFields::access)
        : Optional.empty();
  }

  private static Optional<List<String>> each(
      ASN1Primitive sequence, Function<ASN1Encodable, List<String>> lines) {
    return Optional.of(
            Arrays.stream(ASN1Sequence.getInstance(sequence).toArray())
                .flatMap(one -> lines.apply(one).stream())
                .toList())
        .filter(all -> !all.isEmpty());
  }

  private static String usage(ASN1ObjectIdentifier id, Page page) {
    KeyPurposeId purpose = KeyPurposeId.getInstance(id);
    if (purpose.equals(KeyPurposeId.id_kp_OCSPSigning)) {
      page.warn("its key can say in the CA's name whether any certificate is revoked");
    } else if (purpose.equals(KeyPurposeId.anyExtendedKeyUsage)) {
      page.warn("its key can be used for any purpose");
    } else if (purpose.equals(KeyPurposeId.id_kp_smartcardlogon)) {
      page.warn("its key can log on to Windows as the account that it names");
    }
    String name = Asn1Text.name(id);
    return name.equals(id.getId()) ? "unknown usage " + name : name;
  }

  private static List<String> policy(ASN1Encodable entry) {
    ASN1Sequence fields = ASN1Sequence.getInstance(entry);
    String name = Asn1Text.of(fields.getObjectAt(0));
    if (fields.size() != 2) {
      return List.of(fields.size() == 1 ? name : Asn1Text.of(entry));
    }
    List<String> parts = new ArrayList<>(List.of(name));
    ASN1Sequence.getInstance(fields.getObjectAt(1)).forEach(one -> parts.add(Asn1Text.of(one)));
    return List.of(String.join(" ", parts));
  }

  /** A point with anything besides its names is shown as its ASN.1 value. */
  private static List<String> distributionPoint(ASN1Encodable entry) {
    DistributionPointName point = DistributionPoint.getInstance(entry).getDistributionPoint();
    if (ASN1Sequence.getInstance(entry).size() != 1
        || point == null
        || point.getType() != DistributionPointName.FULL_NAME) {
      return List.of(Asn1Text.of(entry));
    }
    return Arrays.stream(GeneralNames.getInstance(point.getName()).getNames())
        .map(ProfileFields::address)
        .toList();
  }

  private static List<String> access(ASN1Encodable entry) {
    AccessDescription access = AccessDescription.getInstance(entry);
    return List.of(
        Asn1Text.name(access.getAccessMethod()) + " " + address(access.getAccessLocation()));
  }

  private static String address(GeneralName name) {
    return Asn1Text.of(
        name.getTagNo() == GeneralName.uniformResourceIdentifier ? name.getName() : name);
  }
}
