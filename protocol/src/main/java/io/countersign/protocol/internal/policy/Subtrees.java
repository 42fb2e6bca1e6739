package io.countersign.protocol.internal.policy;

import io.countersign.protocol.evidence.internal.NameRule;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.bouncycastle.asn1.ASN1IA5String;
import org.bouncycastle.asn1.DEROctetString;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralSubtree;
import org.bouncycastle.asn1.x509.NameConstraints;
import org.bouncycastle.util.Arrays;
import org.jspecify.annotations.Nullable;

/** A key's limits on names as the subtrees of name constraints (RFC 5280, section 4.2.1.10). */
final class Subtrees {
  /** Permitting only this reserved domain (RFC 2606) forbids every real name of a type. */
  private static final String NOWHERE = "invalid";

  private final List<GeneralName> permitted = new ArrayList<>();
  private final List<GeneralName> excluded = new ArrayList<>();

  Subtrees(List<NameRule> permittedRules, List<NameRule> excludedRules) {
    permittedRules.forEach(rule -> permitted.addAll(names(rule)));
    for (NameRule rule : excludedRules) {
      excluded.addAll(names(rule));
      if (rule instanceof NameRule.Domain domain && domain.type().equals(NameRule.DNS)) {
        excluded.addAll(names(new NameRule.Domain(NameRule.EMAIL, "", domain.host())));
        excluded.addAll(names(new NameRule.Domain(NameRule.URI, "", domain.host())));
      }
    }
    if (!permittedRules.isEmpty()) {
      // Name constraints leave a type without a subtree unconstrained.
      Stream.of(GeneralName.dNSName, GeneralName.rfc822Name, GeneralName.uniformResourceIdentifier)
          .filter(type -> !has(permitted, type))
          .forEach(type -> permitted.add(new GeneralName(type, NOWHERE)));
      if (!has(permitted, GeneralName.iPAddress)) {
        excluded.addAll(names(NameRule.parse("ip:0.0.0.0/0")));
        excluded.addAll(names(NameRule.parse("ip:::/0")));
      }
    }
  }

  NameConstraints constraints() {
    return new NameConstraints(subtrees(permitted), subtrees(excluded));
  }

  /** Returns true if constraints exclude all that these do, and permit nothing more. */
  boolean areKeptBy(NameConstraints found) {
    List<GeneralName> its = bases(found.getPermittedSubtrees());
    return bases(found.getExcludedSubtrees()).containsAll(excluded)
        && permitted.stream().allMatch(own -> has(its, own.getTagNo()))
        && its.stream().allMatch(name -> !has(permitted, name.getTagNo()) || isPermitted(name));
  }

  private boolean isPermitted(GeneralName name) {
    return permitted.stream().anyMatch(own -> own.equals(name) || isSubdomain(name, own));
  }

  private static boolean isSubdomain(GeneralName name, GeneralName of) {
    return name.getTagNo() == GeneralName.dNSName
        && of.getTagNo() == GeneralName.dNSName
        && domain(of).covers(domain(name));
  }

  private static NameRule domain(GeneralName name) {
    return new NameRule.Domain(
        NameRule.DNS, "", ASN1IA5String.getInstance(name.getName()).getString());
  }

  private static boolean has(List<GeneralName> names, int type) {
    return names.stream().anyMatch(name -> name.getTagNo() == type);
  }

  private static List<GeneralName> bases(GeneralSubtree @Nullable [] subtrees) {
    List<GeneralSubtree> all = subtrees == null ? List.of() : List.of(subtrees);
    Breach.unless(
        all.stream().allMatch(one -> one.getMinimum().signum() == 0 && one.getMaximum() == null),
        "a name constraint has a minimum or a maximum");
    return all.stream().map(GeneralSubtree::getBase).toList();
  }

  private static GeneralSubtree @Nullable [] subtrees(List<GeneralName> names) {
    return names.isEmpty()
        ? null
        : names.stream().distinct().map(GeneralSubtree::new).toArray(GeneralSubtree[]::new);
  }

  private static List<GeneralName> names(NameRule rule) {
    if (rule instanceof NameRule.Subject subject) {
      return List.of(new GeneralName(subject.name()));
    }
    if (rule instanceof NameRule.Range range) {
      BigInteger mask =
          BigInteger.ONE
              .shiftLeft(range.width())
              .subtract(BigInteger.ONE.shiftLeft(range.width() - range.prefix()));
      byte[] octets = Arrays.concatenate(range.octets(range.first()), range.octets(mask));
      return List.of(new GeneralName(GeneralName.iPAddress, new DEROctetString(octets)));
    }
    if (!(rule instanceof NameRule.Domain domain)) {
      return List.of(); // Not a name in an X.509 certificate.
    }
    if (domain.type().equals(NameRule.UPN)) {
      return List.of(); // OpenSSL rejects every UPN under such a constraint.
    }
    if (domain.type().equals(NameRule.DNS)) {
      return List.of(new GeneralName(GeneralName.dNSName, domain.host()));
    }
    if (!domain.mailbox().isEmpty()) {
      return List.of(
          new GeneralName(GeneralName.rfc822Name, domain.mailbox() + "@" + domain.host()));
    }
    int type =
        domain.type().equals(NameRule.URI)
            ? GeneralName.uniformResourceIdentifier
            : GeneralName.rfc822Name;
    // For these types a host stands only for itself, and a leading dot for those below it.
    return List.of(
        new GeneralName(type, domain.host()), new GeneralName(type, "." + domain.host()));
  }
}
