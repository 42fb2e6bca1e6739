package io.countersign.deploy.cli.internal.ca;

import io.countersign.admin.internal.ca.CertificateFiles;
import io.countersign.client.ca.CertificateAuthority;
import io.countersign.client.ca.IssuedCertificate;
import io.countersign.deploy.cli.ExitCode;
import io.countersign.deploy.cli.internal.terminal.Console;
import io.countersign.deploy.review.internal.SafeText;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code countersign ca list}. */
@Command(
    name = "list",
    description = {
      "List the certificates that a CA has issued, or print one.",
      "Example: countersign ca list --key ca"
    },
    mixinStandardHelpOptions = true)
final class CaListCommand implements Callable<Integer> {
  private static final String ROW = "%-32s  %-7s  %-20s  %s";

  @Mixin private CaOptions options = new CaOptions();

  @Option(names = "--serial", paramLabel = "HEX", description = "Print this certificate as PEM.")
  private String serial = "";

  @Override
  public Integer call() throws IOException, InterruptedException {
    try (CertificateAuthority ca = options.open()) {
      if (!serial.isEmpty()) {
        print(CertificateFiles.stored(ca, serial, Console::say));
      } else if (options.json()) {
        List<Map<String, Object>> rows = new ArrayList<>();
        ca.list(issued -> rows.add(fields(issued)));
        Console.json(Map.of("exit", 0, "certificates", rows));
      } else {
        Console.print(ROW.formatted("SERIAL", "STATUS", "NOT AFTER", "SUBJECT"));
        ca.list(issued -> Console.print(row(issued)));
      }
    }
    return ExitCode.DONE.code();
  }

  private void print(X509Certificate certificate) {
    String pem = new String(CertificateText.pem(List.of(certificate)), StandardCharsets.US_ASCII);
    if (options.json()) {
      Map<String, Object> fields = CertificateText.fields(certificate);
      fields.put("pem", pem);
      Console.json(Map.of("exit", 0, "certificates", List.of(fields)));
    } else {
      Console.print(pem.stripTrailing());
    }
  }

  private static String row(IssuedCertificate issued) {
    Map<String, Object> fields = fields(issued);
    String revoked =
        issued
            .revocation()
            .map(entry -> "  (" + entry.reason().label() + ", " + entry.time() + ")")
            .orElse("");
    return ROW.formatted(
        fields.get("serial"),
        fields.get("status"),
        fields.get("notAfter"),
        SafeText.line(fields.get("subject") + revoked));
  }

  private static Map<String, Object> fields(IssuedCertificate issued) {
    Map<String, Object> fields = CertificateText.fields(issued.certificate());
    boolean expired = issued.certificate().getNotAfter().toInstant().isBefore(Instant.now());
    fields.put("status", expired ? "expired" : "valid");
    if (issued.revocation().isPresent()) {
      fields.put("status", "revoked");
      fields.put("revokedAt", issued.revocation().get().time().toString());
      fields.put("reason", issued.revocation().get().reason().label());
    }
    return fields;
  }
}
