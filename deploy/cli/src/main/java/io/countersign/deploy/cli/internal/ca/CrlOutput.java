package io.countersign.deploy.cli.internal.ca;

import io.countersign.admin.internal.file.OutputFile;
import io.countersign.admin.internal.signing.JobSigning;
import io.countersign.admin.internal.signing.ca.CrlFile;
import io.countersign.admin.internal.signing.ca.KrlFile;
import io.countersign.client.ca.CaOperation;
import io.countersign.client.ca.CaResult;
import io.countersign.client.ca.CertificateAuthority;
import io.countersign.client.ca.CrlOptions;
import io.countersign.client.ca.RevocationList;
import io.countersign.client.internal.Patience;
import io.countersign.deploy.cli.CommandFailure;
import io.countersign.deploy.cli.ExitCode;
import io.countersign.deploy.cli.internal.options.DurationConverter;
import io.countersign.deploy.cli.internal.terminal.Console;
import io.countersign.protocol.evidence.Name;
import io.countersign.protocol.thresholdrsa.Octets;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The options of the commands that write a CRL. */
final class CrlOutput {

  @Mixin private CaSigning signing = new CaSigning();

  @Option(
      names = {"-o", "--output"},
      paramLabel = "FILE",
      description =
          "Where to write the CRL (default: KEY.crl). An earlier CRL of this key is replaced.")
  private String output = "";

  @Option(
      names = "--days",
      paramLabel = "DAYS",
      converter = DurationConverter.Days.class,
      description =
          "Time until the CRL's next update (default: 30, or the key's max-crl-validity if that is less; a unit such as 12h works too).")
  private @Nullable Duration days;

  @Option(
      names = "--der",
      description =
          "Write DER, as a distribution point must serve it. Without this, a DER file stays DER, and"
              + " any other output is PEM.")
  private boolean der;

  @Option(
      names = "--force",
      description = "Replace an existing file that is not a CRL of this key.")
  private boolean force;

  @Option(
      names = "--ssh",
      description =
          "For OpenSSH certificates: serial numbers are decimal, and the output is a KRL for sshd's RevokedKeys (default: KEY.krl).")
  private boolean ssh;

  boolean isSsh() {
    return ssh;
  }

  /** Signs a CRL, writes it and returns the exit code. */
  int sign(
      CaOptions options,
      CertificateAuthority ca,
      List<Path> inputs,
      Function<CrlOptions, CaOperation<RevocationList>> operation)
      throws IOException, InterruptedException {
    if (ssh) {
      return signKrl(options, inputs, List.of(), operation);
    }
    CrlFile target = target(options, ca, inputs);
    CrlOptions crl = new CrlOptions(lifetime(options), false, false, target.published());
    CaResult<RevocationList> result =
        signing.run(operation.apply(crl), target.file(), target::encode);
    if (result.status().isEmpty()) {
      Console.say("all of these are revoked already, so nothing was signed");
    }
    return report(result, target.file(), options);
  }

  /**
   * As {@link #sign}, for OpenSSH.
   *
   * @param ids the key IDs to revoke in the file besides
   */
  int signKrl(
      CaOptions options,
      List<Path> inputs,
      List<Octets> ids,
      Function<CrlOptions, CaOperation<RevocationList>> operation)
      throws IOException, InterruptedException {
    KrlFile krl = krl(options, inputs);
    CaResult<RevocationList> result =
        signing.run(
            operation.apply(CrlOptions.DEFAULT.withLifetime(lifetime(options))),
            JobSigning.pendingFile(krl.file()),
            crl -> krl.write(crl, ids));
    if (result.value().isPresent()) {
      for (Octets id : ids) {
        Console.say(
            "warning: a certificate has no serial number, so %s revokes all with its key ID '%s', also later ones. The ring does not remember this: keep the file"
                .formatted(
                    krl.file(),
                    Name.printable(new String(id.toByteArray(), StandardCharsets.UTF_8))));
      }
    }
    return report(result, krl.file(), options);
  }

  private Duration lifetime(CaOptions options) throws IOException {
    return days == null ? options.crlLifetime() : days;
  }

  /** Writes the ring's newest CRL and returns the exit code. */
  int fetch(CaOptions options, CertificateAuthority ca) throws IOException, InterruptedException {
    if (ssh) {
      KrlFile krl = krl(options, List.of());
      Optional<RevocationList> newest = ca.newestCrl();
      krl.write(
          newest.orElseThrow(() ->
              new CommandFailure(
                  ExitCode.LOCAL, "key " + options.key() + " has no list yet: leave out --fetch")));
      return report(new CaResult<>(newest, Optional.empty()), krl.file(), options);
    }
    CrlFile target = target(options, ca, List.of());
    RevocationList crl = target.fetch(ca, options.key());
    return report(new CaResult<>(Optional.of(crl), Optional.empty()), target.file(), options);
  }

  private KrlFile krl(CaOptions options, List<Path> inputs) throws IOException {
    String name = output.isEmpty() ? OutputFile.derived(options.key() + ".krl") : output;
    KrlFile krl = new KrlFile(options.output(name, force, inputs), options.publicKey());
    krl.requireOwn();
    return krl;
  }

  private CrlFile target(CaOptions options, CertificateAuthority ca, List<Path> inputs)
      throws IOException {
    String name = output.isEmpty() ? OutputFile.derived(options.key() + ".crl") : output;
    return CrlFile.of(ca, options.output(name, force, inputs), der);
  }

  private static int report(CaResult<RevocationList> result, OutputFile target, CaOptions options) {
    result.value().ifPresent(CrlOutput::describe);
    return CaSigning.report(result, target.toString(), options.json(), CrlOutput::fields);
  }

  private static void describe(RevocationList crl) {
    Console.say(CrlFile.describe(crl));
    if (crl.nextUpdate().filter(Instant.now()::isAfter).isPresent()) {
      Console.say("warning: this CRL has expired. Sign a new one with 'countersign ca crl'");
    }
  }

  private static Map<String, Object> fields(RevocationList crl) {
    Map<String, Object> fields = new LinkedHashMap<>();
    fields.put("number", crl.number().toString());
    fields.put("entries", crl.entries().size());
    fields.put("thisUpdate", crl.thisUpdate().toString());
    fields.put("nextUpdate", crl.nextUpdate().map(Instant::toString).orElse(""));
    return fields;
  }

  Patience patience() {
    return signing.patience();
  }
}
