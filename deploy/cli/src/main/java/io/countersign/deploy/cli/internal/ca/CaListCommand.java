package io.countersign.deploy.cli.internal.ca;

import io.countersign.admin.internal.session.Session;
import io.countersign.admin.internal.signing.ca.CertificateFiles;
import io.countersign.admin.internal.signing.ca.MissingCertificates;
import io.countersign.client.ca.CertificateAuthority;
import io.countersign.client.ca.RevocationList;
import io.countersign.client.ca.internal.Inventory;
import io.countersign.client.ca.internal.Searches;
import io.countersign.deploy.cli.CommandFailure;
import io.countersign.deploy.cli.ExitCode;
import io.countersign.deploy.cli.internal.options.DurationConverter;
import io.countersign.deploy.cli.internal.terminal.Console;
import io.countersign.protocol.internal.inventory.CertificateQuery;
import io.countersign.protocol.internal.inventory.CertificateType;
import io.countersign.protocol.internal.ssh.SshEncoding;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code countersign ca list}. */
@Command(
    name = "list",
    description = {
      "List or search a CA's certificates, or print one.",
      "Example: countersign ca list --key ca --name www.example.com"
    },
    mixinStandardHelpOptions = true)
final class CaListCommand implements Callable<Integer> {
  /** Beyond the last date that a certificate can state. */
  private static final Duration FOREVER = Duration.ofDays(10_000L * 365);

  @Mixin private CaOptions options = new CaOptions();

  @Mixin private SearchOptions search = new SearchOptions();

  @Option(
      names = "--serial",
      paramLabel = "HEX",
      description = "Print this certificate as PEM; with --ssh, as in its file.")
  private String serial = "";

  @Option(names = "--ssh", description = "OpenSSH certificates. Their serial numbers are decimal.")
  private boolean ssh;

  @Option(names = "--unexpired", description = "Leave out expired certificates.")
  private boolean unexpired;

  @Option(
      names = "--archived",
      description = "Also certificates that expired so long ago that they were archived.")
  private boolean archived;

  @Option(
      names = "--expires-within",
      paramLabel = "DAYS",
      converter = DurationConverter.Days.class,
      description =
          "Unexpired certificates that end within this time (a unit such as 12h works too).")
  private @Nullable Duration within;

  @Option(
      names = "--missing",
      paramLabel = "DIR",
      description =
          "List instead what this audit log of a device shows as signed, and the CA database lacks. May be repeated.")
  private List<Path> logs = List.of();

  @Override
  public Integer call() throws IOException, InterruptedException {
    if (!serial.isEmpty() && (search.isGiven() || unexpired || within != null)) {
      throw new CommandFailure(ExitCode.LOCAL, "give either --serial or the options of a search");
    }
    if (!logs.isEmpty()) {
      return listMissing();
    }
    Instant now = Instant.now();
    CertificateQuery query = search.search(ssh, options).query();
    if (archived) {
      query = query.unexpiredAt(now.minus(FOREVER));
    }
    if (within != null) {
      query = query.expiredAt(now.plus(within.compareTo(FOREVER) < 0 ? within : FOREVER));
    }
    try (CertificateAuthority ca = options.open()) {
      if (serial.isEmpty()) {
        list(ca, unexpired || within != null ? query.unexpiredAt(now) : query, now);
      } else if (ssh) {
        printSsh(ca, now);
      } else {
        print(CertificateFiles.stored(ca, serial, Console::say));
      }
    }
    return ExitCode.DONE.code();
  }

  private int listMissing() throws IOException, InterruptedException {
    if (!serial.isEmpty() || search.isGiven() || unexpired || within != null) {
      throw new CommandFailure(
          ExitCode.LOCAL,
          "a log has only digests of certificates: give --missing without a search");
    }
    CertificateType type = ssh ? CertificateType.SSH : CertificateType.X509;
    try (Session session = options.session();
        CertificateAuthority ca = options.open()) {
      Inventory inventory = Searches.of(ca).inventory();
      inventory.requirePurpose(type);
      MissingCertificates signed = new MissingCertificates(session.ring(), options.key(), type);
      for (Path log : logs) {
        signed.read(log);
      }
      List<String> warnings = new ArrayList<>(options.warnIfIncomplete(ca));
      signed.warning().ifPresent(warnings::add);
      signed.warning().ifPresent(text -> Console.say("warning: " + text));
      List<MissingCertificates.Missing> missing = signed.beyond(inventory);
      if (options.json()) {
        Console.json(Map.of("exit", 0, "missing", missing, "warnings", warnings));
      } else {
        missing.forEach(one -> Console.print(one.line()));
        Console.say("requests without a certificate in the CA database: " + missing.size());
      }
    }
    return ExitCode.DONE.code();
  }

  private void list(CertificateAuthority ca, CertificateQuery query, Instant now)
      throws InterruptedException {
    Inventory inventory = Searches.of(ca).inventory();
    inventory.requirePurpose(query.type());
    List<String> warnings = options.warnIfIncomplete(ca);
    Optional<RevocationList> crl = ca.newestCrl();
    List<Map<String, Object>> rows = new ArrayList<>();
    if (!options.json()) {
      Console.print(ListedCertificate.heading(query.type()));
    }
    inventory.forEach(
        query,
        found -> {
          ListedCertificate listed =
              ListedCertificate.of(
                  inventory,
                  query.type(),
                  found,
                  crl.flatMap(list -> list.find(found.facts().serial())),
                  now);
          if (options.json()) {
            rows.add(listed.fields());
          } else {
            Console.print(listed.line());
          }
        });
    if (options.json()) {
      Console.json(Map.of("exit", 0, "certificates", rows, "warnings", warnings));
    }
  }

  private void printSsh(CertificateAuthority ca, Instant now) throws InterruptedException {
    if (!serial.matches("[0-9]{1,20}")) {
      throw new CommandFailure(
          ExitCode.LOCAL, "with --ssh, --serial is the decimal number that sshd logs");
    }
    BigInteger number = new BigInteger(serial);
    Inventory.Found found =
        Searches.of(ca)
            .inventory()
            .find(CertificateQuery.all(CertificateType.SSH).withSerials(List.of(number)))
            .stream()
            .findFirst()
            .orElseThrow(() ->
                new CommandFailure(
                    ExitCode.LOCAL,
                    "this CA has no certificate with the serial number %d: see 'ca list --ssh'"
                        .formatted(number)));
    String line = SshEncoding.line(found.encoded().toByteArray());
    if (options.json()) {
      Map<String, Object> fields =
          ListedCertificate.of(
                  Searches.of(ca).inventory(),
                  CertificateType.SSH,
                  found,
                  ca.newestCrl().flatMap(list -> list.find(number)),
                  now)
              .fields();
      fields.put("ssh", line);
      Console.json(Map.of("exit", 0, "certificates", List.of(fields)));
    } else {
      Console.print(line);
    }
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
}
