package io.countersign.client.ca;

import io.countersign.protocol.evidence.internal.NameRule;
import java.math.BigInteger;
import java.util.List;
import java.util.stream.Stream;
import org.bouncycastle.asn1.DEROctetString;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralSubtree;
import org.bouncycastle.asn1.x509.NameConstraints;
import org.bouncycastle.util.Arrays;

/**
 * The name constraints that {@link CertificateOptions#permittedDomains} asks for.
 *
 * @param noAddresses true if every IP address is excluded
 */
record PermittedNames(List<GeneralName> domains, List<GeneralName> ranges, boolean noAddresses) {
  static final String IP = "IP:";
  static final String NONE = IP + "none";

  static PermittedNames of(List<String> given) {
    List<GeneralName> domains =
        given.stream().filter(one -> !one.startsWith(IP)).map(Names::domain).toList();
    List<GeneralName> ranges =
        given.stream()
            .filter(one -> one.startsWith(IP) && !one.equals(NONE))
            .map(PermittedNames::range)
            .toList();
    if (domains.isEmpty() && !given.isEmpty()) {
      throw new IllegalArgumentException(
          "a limit on IP addresses alone would allow every DNS name: give --permit-dns too");
    }
    if (given.contains(NONE) && !ranges.isEmpty()) {
      throw new IllegalArgumentException("give --permit-ip either none or ranges");
    }
    return new PermittedNames(domains, ranges, given.contains(NONE));
  }

  /**
   * Merges options into a profile's constraints. Given domains replace only its domains, and given
   * ranges only its ranges.
   */
  static List<String> replacing(List<String> profile, List<String> given) {
    Stream<String> kept =
        profile.stream()
            .filter(
                own -> given.stream().noneMatch(one -> one.startsWith(IP) == own.startsWith(IP)));
    return Stream.concat(given.stream(), kept).toList();
  }

  private static GeneralName range(String text) {
    NameRule.Range range = (NameRule.Range) NameRule.parse(text);
    BigInteger mask =
        BigInteger.TWO
            .pow(range.prefix())
            .subtract(BigInteger.ONE)
            .shiftLeft(range.width() - range.prefix());
    byte[] octets = Arrays.concatenate(range.octets(range.first()), range.octets(mask));
    return new GeneralName(GeneralName.iPAddress, new DEROctetString(octets));
  }

  /**
   * Returns true if DNS names are constrained and IP addresses are not. A type of name that
   * constraints do not mention is unlimited (RFC 5280, section 4.2.1.10).
   */
  boolean leavesAddressesOpen() {
    return !domains.isEmpty() && ranges.isEmpty() && !noAddresses;
  }

  NameConstraints constraints() {
    return new NameConstraints(
        subtrees(Stream.concat(domains.stream(), ranges.stream())),
        noAddresses ? subtrees(Stream.of(range(IP + "0.0.0.0/0"), range(IP + "::/0"))) : null);
  }

  private static GeneralSubtree[] subtrees(Stream<GeneralName> names) {
    return names.map(GeneralSubtree::new).toArray(GeneralSubtree[]::new);
  }
}
