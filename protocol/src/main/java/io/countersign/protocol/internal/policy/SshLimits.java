package io.countersign.protocol.internal.policy;

import io.countersign.protocol.evidence.AccessPolicy;
import io.countersign.protocol.evidence.Name;
import io.countersign.protocol.evidence.internal.NameRule;
import io.countersign.protocol.evidence.internal.SshNames;
import io.countersign.protocol.evidence.internal.limits.Bound;
import io.countersign.protocol.internal.ssh.SshCertificate;
import io.countersign.protocol.internal.ssh.SshEncoding;
import io.countersign.protocol.internal.x509.IpAddresses;
import io.countersign.protocol.thresholdrsa.Octets;
import java.security.PublicKey;
import java.time.Instant;
import java.util.Optional;

/** The limits of a key, applied to an OpenSSH certificate. */
final class SshLimits {
  private SshLimits() {}

  static void require(
      AccessPolicy.Limits limits, PublicKey own, Octets content, Optional<Instant> now) {
    SshCertificate certificate = SshCertificate.parse(content.toByteArray());
    Breach.unless(
        certificate.authority().equals(Octets.of(SshEncoding.key(own))), "it names another CA");
    NameLimits names = NameLimits.of(limits);
    if (!names.permitted().isEmpty() || !names.excluded().isEmpty()) {
      certificate
          .principals()
          .forEach(principal -> requirePrincipal(names, principal, certificate.host()));
      certificate
          .extensions()
          .keySet()
          .forEach(
              option -> names.requireNotExcluded(NameRule.Word.ssh(NameRule.SSH_OPTION, option)));
    }
    Validity validity =
        new Validity(
            SshCertificate.time(certificate.validAfter()),
            SshCertificate.time(certificate.validBefore()));
    validity.require(Bound.MAX_LIFETIME, limits, now);
    now.ifPresent(time -> validity.requireNotBackdated(limits, time));
    Bound.MIN_KEY_BITS
        .in(limits)
        .ifPresent(least ->
            Breach.unless(
                certificate.strength() >= least, "its key is weaker than min-key-bits, " + least));
  }

  /** Refuses wildcards, which in OpenSSH also match dots. */
  private static void requirePrincipal(NameLimits names, String principal, boolean host) {
    Breach.unless(
        SshNames.isLiteral(principal),
        "the principal '%s' has a wildcard or an invisible character"
            .formatted(Name.printable(principal)));
    Breach.unless(
        SshNames.unescaped(principal).equals(principal),
        "the principal '%s' is how rules write another name".formatted(Name.printable(principal)));
    if (!host) {
      names.require(NameRule.Word.ssh(NameRule.SSH_USER, principal));
    } else if (!names.isEmpty()) {
      names.require(host(principal));
    }
  }

  private static NameRule host(String principal) {
    try {
      return IpAddresses.isValid(principal)
          ? NameRule.parse("ip:" + principal)
          : new NameRule.Domain(NameRule.DNS, "", principal.replaceFirst("\\.$", ""));
    } catch (IllegalArgumentException e) {
      throw new Breach("a host cannot be compared with its rules: " + e.getMessage());
    }
  }
}
