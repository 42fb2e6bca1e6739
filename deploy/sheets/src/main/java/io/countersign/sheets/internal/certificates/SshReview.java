package io.countersign.sheets.internal.certificates;

import io.countersign.protocol.evidence.ContentKind;
import io.countersign.protocol.internal.ssh.SshCertificate;
import io.countersign.protocol.internal.ssh.SshEncoding;
import io.countersign.sheets.internal.Headline;
import io.countersign.sheets.internal.Page;
import io.countersign.sheets.internal.Review;
import java.time.Instant;
import java.util.List;
import java.util.Map;

/** The review of an OpenSSH certificate. */
public final class SshReview {
  private SshReview() {}

  public static Review of(SshCertificate certificate, Page page) {
    String kind = certificate.host() ? "host" : "user";
    Instant end = SshCertificate.time(certificate.validBefore());
    List<String> principals = certificate.principals();
    page.headline(
        "SSH certificate",
        "certify a key as the %s %s until %s"
            .formatted(
                kind,
                Headline.some(principals.stream().map(Headline::name).toList(), principals.size()),
                end));
    page.list("principals", principals);
    page.field("valid from", SshCertificate.time(certificate.validAfter()));
    page.field("valid until", end);
    page.list("critical options", pairs(certificate.options()));
    page.list("extensions", pairs(certificate.extensions()));
    page.field(
        "public key", certificate.keyType() + " " + SshEncoding.fingerprint(certificate.key()));
    page.field("key ID", certificate.id());
    page.detail("serial", Long.toUnsignedString(certificate.serial()));
    if (principals.stream().anyMatch(name -> name.contains("*") || name.contains("?"))) {
      page.warn("a principal has a wildcard");
    }
    return page.finish(ContentKind.SSH.purpose(), "an OpenSSH " + kind + " certificate", List.of());
  }

  private static List<String> pairs(Map<String, String> pairs) {
    return pairs.isEmpty()
        ? List.of("none")
        : pairs.entrySet().stream()
            .map(pair -> pair.getKey() + (pair.getValue().isEmpty() ? "" : "=" + pair.getValue()))
            .toList();
  }
}
