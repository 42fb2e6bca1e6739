package io.countersign.deploy.cli.internal.ca;

import io.countersign.admin.internal.signing.ca.CertificateSearch;
import io.countersign.client.ca.Revocation;
import io.countersign.client.ca.internal.Inventory;
import io.countersign.protocol.internal.inventory.CertificateType;
import io.countersign.protocol.internal.inventory.FinishedSshCertificate;
import io.countersign.protocol.internal.ssh.SshCertificate;
import io.countersign.sheets.internal.SafeText;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** A certificate in the output of {@code ca list}: its JSON fields, and its line. */
record ListedCertificate(Map<String, Object> fields, String line) {
  static String heading(CertificateType type) {
    return row(
        type,
        "SERIAL",
        "STATUS",
        "NOT AFTER",
        type == CertificateType.SSH ? "PRINCIPALS" : "SUBJECT");
  }

  static ListedCertificate of(
      Inventory inventory,
      CertificateType type,
      Inventory.Found found,
      Optional<Revocation> revocation,
      Instant now) {
    Map<String, Object> fields;
    String subject;
    String further;
    List<String> names = found.facts().names();
    if (type == CertificateType.SSH) {
      SshCertificate certificate = FinishedSshCertificate.read(found.encoded()).fields();
      fields = CertificateText.fields(certificate);
      fields.put("profile", certificate.host() ? "host" : "user");
      subject = fields.get("profile") + " " + String.join(",", names);
      further = "key id " + certificate.id();
    } else {
      fields = CertificateText.fields(inventory.x509(found));
      subject = String.valueOf(fields.get("subject"));
      further = String.join(", ", beyond(subject, names));
    }
    fields.put("names", names);
    fields.put("subjectKey", CertificateSearch.shown(type, found.facts().subjectKey()));
    fields.put("status", found.facts().notAfter() < now.getEpochSecond() ? "expired" : "valid");
    if (revocation.isPresent()) {
      fields.put("status", "revoked");
      fields.put("revokedAt", revocation.get().time().toString());
      fields.put("reason", revocation.get().reason().label());
      subject += "  (" + revocation.get().reason().label() + ", " + revocation.get().time() + ")";
    }
    String text = further.isEmpty() ? subject : (subject + "  [" + further + "]").stripLeading();
    return new ListedCertificate(
        fields,
        row(
            type,
            String.valueOf(fields.get("serial")),
            String.valueOf(fields.get("status")),
            String.valueOf(fields.get("notAfter")),
            SafeText.line(text)));
  }

  /** Returns the names that a subject does not show. */
  private static List<String> beyond(String subject, List<String> names) {
    return names.stream().filter(name -> !(subject + ",").contains("=" + name + ",")).toList();
  }

  private static String row(
      CertificateType type, String serial, String status, String end, String subject) {
    return type == CertificateType.SSH
        ? "%-20s  %-7s  %-20s  %s".formatted(serial, status, end, subject)
        : "%-40s  %-7s  %-20s  %s".formatted(serial, status, end, subject);
  }
}
