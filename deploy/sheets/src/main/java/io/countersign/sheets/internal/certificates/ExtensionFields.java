package io.countersign.sheets.internal.certificates;

import io.countersign.protocol.internal.x509.PrincipalNames;
import io.countersign.sheets.internal.Page;
import java.io.IOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.bouncycastle.asn1.ASN1BitString;
import org.bouncycastle.asn1.ASN1ObjectIdentifier;
import org.bouncycastle.asn1.ASN1OctetString;
import org.bouncycastle.asn1.ASN1Primitive;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.CRLReason;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.Extensions;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.asn1.x509.GeneralSubtree;
import org.bouncycastle.asn1.x509.NameConstraints;
import org.jspecify.annotations.Nullable;

/** Shows X.509 extensions: the common ones in words, and any other as its ASN.1 value. */
final class ExtensionFields {
  private static final List<String> KEY_USAGES =
      List.of(
          "digitalSignature",
          "nonRepudiation",
          "keyEncipherment",
          "dataEncipherment",
          "keyAgreement",
          "keyCertSign",
          "cRLSign",
          "encipherOnly",
          "decipherOnly");

  /** The choices of a GeneralName, by tag. */
  static final List<String> NAME_KINDS =
      List.of("other", "email", "DNS", "X.400", "directory", "EDI", "URI", "IP", "registered id");

  private static final Map<ASN1ObjectIdentifier, String> LABELS =
      Map.of(
          Extension.subjectAlternativeName,
          "valid for",
          Extension.basicConstraints,
          "type",
          Extension.extendedKeyUsage,
          "used for",
          Extension.keyUsage,
          "key usage",
          Extension.nameConstraints,
          "name constraints",
          Extension.certificatePolicies,
          "policy",
          Extension.cRLDistributionPoints,
          "CRL at",
          Extension.authorityInfoAccess,
          "issuer's service",
          Extension.cRLNumber,
          "number",
          Extension.reasonCode,
          "reason");

  private static final Set<ASN1ObjectIdentifier> HASHES =
      Set.of(Extension.subjectKeyIdentifier, Extension.authorityKeyIdentifier);

  private ExtensionFields() {}

  static void show(@Nullable Extensions extensions, Page page) {
    show(extensions, id -> true, page);
  }

  static void show(
      @Nullable Extensions extensions, Predicate<ASN1ObjectIdentifier> chosen, Page page) {
    for (Extension extension : all(extensions)) {
      if (!chosen.test(extension.getExtnId())) {
        continue;
      }
      if (HASHES.contains(extension.getExtnId())) {
        values(extension, page).forEach(value -> page.detail(label(extension), value));
      } else {
        page.list(label(extension), values(extension, page));
      }
    }
  }

  /** Returns the extensions as the end of a line about an entry of a list. */
  static String inline(@Nullable Extensions extensions, Page page) {
    return all(extensions).stream()
        .map(one -> ", " + label(one) + " " + String.join(" ", values(one, page)))
        .collect(Collectors.joining());
  }

  private static List<Extension> all(@Nullable Extensions extensions) {
    return extensions == null
        ? List.of()
        : Arrays.stream(extensions.getExtensionOIDs()).map(extensions::getExtension).toList();
  }

  private static String label(Extension extension) {
    String name = LABELS.getOrDefault(extension.getExtnId(), Asn1Text.name(extension.getExtnId()));
    return (name.equals(extension.getExtnId().getId()) ? "unknown extension " + name : name)
        + (extension.isCritical() ? " (critical)" : "");
  }

  private static List<String> values(Extension extension, Page page) {
    byte[] encoded = extension.getExtnValue().getOctets();
    try {
      return values(extension.getExtnId(), ASN1Primitive.fromByteArray(encoded), page);
    } catch (IOException | RuntimeException | StackOverflowError e) {
      // Bouncy Castle reports a wrong structure with many unchecked types, and recurses.
      page.warn(label(extension) + " cannot be read, and is shown in hex");
      return List.of(HexFormat.of().formatHex(encoded));
    }
  }

  private static List<String> values(ASN1ObjectIdentifier id, ASN1Primitive value, Page page) {
    if (id.equals(Extension.basicConstraints)) {
      BasicConstraints constraints = BasicConstraints.getInstance(value);
      if (!constraints.isCA()) {
        return List.of("not a CA");
      }
      page.warn("this is for a CA, whose key can issue further certificates");
      Object length = constraints.getPathLenConstraint();
      return List.of("CA, path length " + (length == null ? "unlimited" : length));
    }
    if (id.equals(Extension.keyUsage)) {
      return List.of(keyUsage(ASN1BitString.getInstance(value).getBytes()));
    }
    if (id.equals(Extension.subjectAlternativeName) || id.equals(Extension.issuerAlternativeName)) {
      warnOfLogon(GeneralNames.getInstance(value), page);
      List<String> names =
          Arrays.stream(GeneralNames.getInstance(value).getNames())
              .map(ExtensionFields::name)
              .toList();
      return names.isEmpty() ? List.of("empty") : names;
    }
    if (id.equals(Extension.nameConstraints)) {
      NameConstraints constraints = NameConstraints.getInstance(value);
      return List.of(
          "permitted " + subtrees(constraints.getPermittedSubtrees()),
          "excluded " + subtrees(constraints.getExcludedSubtrees()));
    }
    Optional<List<String>> terms = ProfileFields.of(id, value, page);
    if (terms.isPresent()) {
      return terms.get();
    }
    return List.of(
        id.equals(Extension.reasonCode)
            ? CRLReason.getInstance(value).toString().replace("CRLReason: ", "")
            : Asn1Text.of(value));
  }

  /** A long list of names is cut on the sheet, and must not hide such a name. */
  private static void warnOfLogon(GeneralNames names, Page page) {
    if (Arrays.stream(names.getNames()).anyMatch(PrincipalNames::hasType)) {
      page.warn(
          "this has a user principal name (UPN): its holder can log on to Windows as that user");
    }
  }

  private static String keyUsage(byte[] bits) {
    return IntStream.range(0, bits.length * Byte.SIZE)
        .filter(bit -> (bits[bit / Byte.SIZE] & (0x80 >> (bit % Byte.SIZE))) != 0)
        .mapToObj(bit -> bit < KEY_USAGES.size() ? KEY_USAGES.get(bit) : "bit " + bit)
        .collect(Collectors.joining(", "));
  }

  private static String subtrees(GeneralSubtree @Nullable [] subtrees) {
    return subtrees == null
        ? "(not stated)"
        : Arrays.stream(subtrees).map(one -> name(one.getBase())).collect(Collectors.joining(", "));
  }

  private static String name(GeneralName name) {
    Optional<String> principal = PrincipalNames.read(name);
    if (principal.isPresent()) {
      return "Windows logon (UPN) \"" + principal.get() + '"';
    }
    return NAME_KINDS.get(name.getTagNo())
        + " "
        + switch (name.getTagNo()) {
          case GeneralName.iPAddress ->
              address(ASN1OctetString.getInstance(name.getName()).getOctets());
          case GeneralName.directoryName ->
              Asn1Text.distinguished(X500Name.getInstance(name.getName()));
          default -> Asn1Text.of(name.getName());
        };
  }

  static String address(byte[] octets) {
    try {
      return InetAddress.getByAddress(octets).getHostAddress();
    } catch (UnknownHostException hasAMask) {
      return HexFormat.of().formatHex(octets);
    }
  }
}
