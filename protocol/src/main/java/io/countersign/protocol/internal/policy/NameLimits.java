package io.countersign.protocol.internal.policy;

import io.countersign.protocol.evidence.AccessPolicy;
import io.countersign.protocol.evidence.Name;
import io.countersign.protocol.evidence.internal.NameRule;
import io.countersign.protocol.evidence.internal.limits.FileLimits;
import io.countersign.protocol.internal.x509.IpAddresses;
import io.countersign.protocol.internal.x509.PrincipalNames;
import java.net.URI;
import java.text.Normalizer;
import java.util.List;
import java.util.Optional;
import org.bouncycastle.asn1.ASN1IA5String;
import org.bouncycastle.asn1.ASN1OctetString;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x500.style.BCStyle;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.asn1.x509.NameConstraints;
import org.bouncycastle.util.IPAddress;

/** The names that a key may certify. A name that cannot be compared with the rules is refused. */
public record NameLimits(List<NameRule> permitted, List<NameRule> excluded) {
  public static NameLimits of(AccessPolicy.Limits limits) {
    if (FileLimits.areIn(limits)) {
      return new NameLimits(List.of(), List.of());
    }
    return new NameLimits(
        limits.permitted().stream().map(NameRule::parse).toList(),
        limits.excluded().stream().map(NameRule::parse).toList());
  }

  /** Returns true if no name of an X.509 certificate is limited. */
  boolean isEmpty() {
    return permitted.isEmpty() && excluded.stream().allMatch(NameRule.Word.class::isInstance);
  }

  /**
   * Returns the name constraints that pass these limits on to a subordinate CA, or empty if names
   * are not limited. Its certificate must have them, or narrower ones, as a critical extension.
   */
  public Optional<NameConstraints> constraints() {
    return isEmpty()
        ? Optional.empty()
        : Optional.of(new Subtrees(permitted, excluded).constraints());
  }

  void requireConstraints(Optional<NameConstraints> found) {
    Breach.unless(
        isEmpty() || found.filter(new Subtrees(permitted, excluded)::areKeptBy).isPresent(),
        "a CA certificate needs critical name constraints that repeat the key's limits on names");
  }

  void requireSubject(X500Name subject) {
    if (permitted.stream().anyMatch(NameRule.Subject.class::isInstance)) {
      require(NameRule.Subject.of(subject));
    } else if (!isEmpty()) {
      requireNotExcluded(NameRule.Subject.of(subject));
    }
  }

  /**
   * Checks the alternative names, and the hosts and addresses inside the subject.
   *
   * @param server true if TLS clients would accept the certificate from a server
   */
  void requireNames(X500Name subject, Optional<GeneralNames> alternative, boolean server) {
    List<GeneralName> names = alternative.map(all -> List.of(all.getNames())).orElse(List.of());
    names.forEach(this::requireAlternative);
    // Clients fall back on the common name only if there is no DNS name.
    boolean fallback = server && names.stream().noneMatch(n -> n.getTagNo() == GeneralName.dNSName);
    requireInside(NameRule.Subject.of(subject), fallback);
  }

  private void requireAlternative(GeneralName name) {
    switch (name.getTagNo()) {
      case GeneralName.dNSName -> requireHost(text(name));
      case GeneralName.rfc822Name -> requireMailbox(text(name));
      case GeneralName.uniformResourceIdentifier -> requireUri(text(name));
      case GeneralName.otherName ->
          requirePrincipal(
              PrincipalNames.read(name)
                  .orElseThrow(() ->
                      new Breach(
                          "it has an otherName that is no well-formed user principal name,"
                              + " which no rule can permit")));
      case GeneralName.iPAddress -> {
        byte[] address = ASN1OctetString.getInstance(name.getName()).getOctets();
        require(NameRule.Range.of(address, address.length * 8));
      }
      case GeneralName.directoryName -> {
        NameRule.Subject subject = NameRule.Subject.of(X500Name.getInstance(name.getName()));
        require(subject);
        requireInside(subject, false);
      }
      default ->
          throw new Breach(
              "it has an alternative name of type [%d], which no rule can permit"
                  .formatted(name.getTagNo()));
    }
  }

  private static String text(GeneralName name) {
    return ASN1IA5String.getInstance(name.getName()).getString();
  }

  /**
   * Checks the mail addresses of a distinguished name, and common names that look like a name of
   * another type.
   *
   * @param anyWord true if a common name without a dot counts as a host too
   */
  private void requireInside(NameRule.Subject subject, boolean anyWord) {
    for (NameRule.Subject.Attribute attribute : subject.attributes()) {
      // IDNA reads an ideographic full stop as a dot.
      String value = attribute.value().replace((char) 0x3002, '.');
      if (attribute.type().equals(BCStyle.EmailAddress.getId())) {
        requireMailbox(value);
      } else if (attribute.type().equals(BCStyle.CN.getId()) && !value.contains(" ")) {
        requireCommonName(value, anyWord);
      }
    }
  }

  private void requireCommonName(String value, boolean anyWord) {
    if (IPAddress.isValid(value)) {
      require(NameRule.parse("ip:" + value));
    } else if (value.contains("://")) {
      requireUri(value);
    } else if (value.contains("@")) {
      requireMailbox(value);
    } else if (anyWord || value.contains(".") || value.contains("*")) {
      requireHost(value);
    }
  }

  /** Returns why a DNS name, a wildcard or an IP address cannot be certified, if it cannot. */
  public Optional<String> hostProblem(String name) {
    try {
      if (IpAddresses.isValid(name)) {
        require(NameRule.parse("ip:" + name));
      } else {
        requireHost(name);
      }
      return Optional.empty();
    } catch (Breach | IllegalArgumentException e) {
      return Optional.of(String.valueOf(e.getMessage()));
    }
  }

  private void requireHost(String name) {
    boolean wildcard = name.startsWith("*.");
    NameRule.Domain domain =
        new NameRule.Domain(NameRule.DNS, "", wildcard ? name.substring(2) : name);
    require(domain);
    for (NameRule rule : excluded) {
      Breach.unless(
          !(wildcard
              && rule instanceof NameRule.Domain below
              && below.type().equals(NameRule.DNS)
              && below.host().replaceFirst("^[^.]*\\.", "").equals(domain.host())),
          "the wildcard *." + domain.host() + " matches the excluded " + rule.text());
    }
  }

  private void requireMailbox(String address) {
    int at = address.lastIndexOf('@');
    Breach.unless(at > 0, "'" + Name.printable(address) + "' is not a mail address");
    require(
        new NameRule.Domain(NameRule.EMAIL, address.substring(0, at), address.substring(at + 1)));
  }

  /**
   * A user principal name needs a {@code upn:} rule that permits it. Exclusions alone are not
   * enough, because a Windows account answers to several suffixes.
   */
  private void requirePrincipal(String principal) {
    int at = principal.lastIndexOf('@');
    Breach.unless(at > 0, "'" + Name.printable(principal) + "' is not a user principal name");
    NameRule name =
        new NameRule.Domain(NameRule.UPN, principal.substring(0, at), principal.substring(at + 1));
    String shown = "the user principal name " + Name.printable(principal);
    Breach.unless(
        excluded.stream().noneMatch(rule -> excludes(rule, name)), shown + " is excluded");
    Breach.unless(
        permitted.stream().anyMatch(rule -> rule.covers(name)),
        shown + " is not permitted by a upn: rule");
  }

  private void requireUri(String text) {
    URI uri = URI.create(text);
    Breach.unless(
        uri.getScheme() != null && uri.getHost() != null && uri.getRawUserInfo() == null,
        "the URI '" + Name.printable(text) + "' has no plain host");
    require(new NameRule.Domain(NameRule.URI, "", uri.getHost()));
  }

  void require(NameRule name) {
    requireNotExcluded(name);
    Breach.unless(
        permitted.isEmpty() || permitted.stream().anyMatch(rule -> rule.covers(name)),
        "the name " + Name.printable(name.shown()) + " is not permitted");
  }

  void requireNotExcluded(NameRule name) {
    Breach.unless(
        excluded.stream().noneMatch(rule -> excludes(rule, name)),
        "the name " + Name.printable(name.shown()) + " is excluded");
  }

  /** A DNS rule also excludes its hosts in mail addresses and URIs. */
  private static boolean excludes(NameRule rule, NameRule name) {
    if (rule instanceof NameRule.Subject wanted && name instanceof NameRule.Subject found) {
      return found.attributes().containsAll(wanted.attributes());
    }
    if (rule instanceof NameRule.Domain domain && domain.type().equals(NameRule.DNS)) {
      return name instanceof NameRule.Domain found && domain.hasHost(found.host());
    }
    // Some systems ignore the case of an account's name, or how its accents are encoded.
    return rule instanceof NameRule.Word
        ? normalized(rule).equalsIgnoreCase(normalized(name))
        : rule.covers(name);
  }

  private static String normalized(NameRule name) {
    return Normalizer.normalize(name.shown(), Normalizer.Form.NFKC);
  }
}
