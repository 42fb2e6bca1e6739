package io.countersign.protocol.internal.policy;

import io.countersign.protocol.evidence.AccessPolicy;
import io.countersign.protocol.evidence.internal.Bound;
import io.countersign.protocol.evidence.internal.NameRule;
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
          .forEach(principal -> names.require(name(principal, certificate.host())));
      certificate
          .extensions()
          .keySet()
          .forEach(
              option -> names.requireNotExcluded(new NameRule.Word(NameRule.SSH_OPTION, option)));
    }
    Validity validity =
        new Validity(
            SshCertificate.time(certificate.validAfter()),
            SshCertificate.time(certificate.validBefore()));
    validity.require(Bound.MAX_LIFETIME, limits, now);
    now.ifPresent(time -> validity.requireNotBackdated(limits, time));
    Bound.MIN_KEY_BITS
        .in(limits)
        .ifPresent(
            least ->
                Breach.unless(
                    certificate.strength() >= least,
                    "its key is weaker than min-key-bits, " + least));
  }

  /** Refuses wildcards, which in OpenSSH also match dots. */
  private static NameRule name(String principal, boolean host) {
    if (!host) {
      return new NameRule.Word(NameRule.SSH_USER, principal);
    }
    return IpAddresses.isValid(principal)
        ? NameRule.parse("ip:" + principal)
        : new NameRule.Domain(NameRule.DNS, "", principal);
  }
}
