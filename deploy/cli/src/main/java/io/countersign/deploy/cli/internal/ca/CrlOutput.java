package io.countersign.deploy.cli.internal.ca;

import io.countersign.admin.internal.file.OutputFile;
import io.countersign.client.ca.CaOperation;
import io.countersign.client.ca.CaResult;
import io.countersign.client.ca.CertificateAuthority;
import io.countersign.client.ca.CrlOptions;
import io.countersign.client.ca.Revocation;
import io.countersign.client.ca.RevocationList;
import io.countersign.client.ca.RevocationReason;
import io.countersign.client.ca.internal.PkiFile;
import io.countersign.deploy.cli.CommandFailure;
import io.countersign.deploy.cli.ExitCode;
import io.countersign.deploy.cli.internal.options.DurationConverter;
import io.countersign.deploy.cli.internal.terminal.Console;
import io.countersign.deploy.config.internal.TextFile;
import io.countersign.protocol.thresholdrsa.Octets;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * The options of the commands that write a CRL. A CRL of the same key is replaced, never by an
 * older one, and the file keeps its encoding.
 */
final class CrlOutput {
  private static final int SEQUENCE = 0x30;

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
      defaultValue = "30",
      converter = DurationConverter.Days.class,
      description = "Time until the CRL's next update (default: 30; a unit such as 12h works too).")
  private Duration lifetime = Duration.ZERO;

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

  private record Target(OutputFile file, Optional<RevocationList> published, boolean der) {
    byte[] encode(RevocationList crl) {
      return der ? crl.encoded() : PkiFile.CRL.pem(crl.encoded());
    }
  }

  /** Signs a CRL, writes it and returns the exit code. */
  int sign(
      CaOptions options,
      CertificateAuthority ca,
      List<Path> inputs,
      Function<CrlOptions, CaOperation<RevocationList>> operation)
      throws IOException, InterruptedException {
    Target target = target(options, ca, inputs);
    CrlOptions crl = new CrlOptions(lifetime, false, false, target.published());
    CaResult<RevocationList> result =
        signing.run(operation.apply(crl), target.file(), target::encode);
    if (result.status().isEmpty()) {
      Console.say("all of these are revoked already, so nothing was signed");
    }
    return report(result, target, options);
  }

  /** Writes the ring's newest CRL and returns the exit code. */
  int fetch(CaOptions options, CertificateAuthority ca) throws IOException, InterruptedException {
    Target target = target(options, ca, List.of());
    RevocationList crl =
        ca.newestCrl()
            .orElseThrow(
                () ->
                    new CommandFailure(
                        ExitCode.LOCAL,
                        "the ring has no CRL of key "
                            + options.key()
                            + ": sign one without --fetch"));
    if (target.published().filter(own -> own.number().compareTo(crl.number()) > 0).isPresent()) {
      throw new CommandFailure(
          ExitCode.INTEGRITY,
          "the coordinator's newest CRL has the number %s, and %s is newer: sign the next CRL from that file, without --fetch"
              .formatted(crl.number(), target.file()));
    }
    if (target.published().isPresent() && losesRevocation(ca, target.published().get(), crl)) {
      throw new CommandFailure(
          ExitCode.INTEGRITY,
          "the coordinator's newest CRL disagrees with %s on a revocation, as after a restore: sign the next CRL from that file, without --fetch"
              .formatted(target.file()));
    }
    target.file().write(Octets.of(target.encode(crl)));
    return report(new CaResult<>(Optional.of(crl), Optional.empty()), target, options);
  }

  /** Only the entries of expired certificates, and suspensions, may leave a CRL. */
  private static boolean losesRevocation(
      CertificateAuthority ca, RevocationList published, RevocationList next)
      throws InterruptedException {
    if (published.number().equals(next.number())) {
      return !List.copyOf(next.entries()).equals(List.copyOf(published.entries()));
    }
    Set<BigInteger> missing =
        published.entries().stream()
            .filter(entry -> entry.reason() != RevocationReason.CERTIFICATE_HOLD)
            .map(Revocation::serial)
            .filter(serial -> next.find(serial).isEmpty())
            .collect(Collectors.toCollection(HashSet::new));
    if (!missing.isEmpty()) {
      ca.list(
          issued -> {
            if (issued.certificate().getNotAfter().toInstant().isBefore(next.thisUpdate())) {
              missing.remove(issued.certificate().getSerialNumber());
            }
          });
    }
    return !missing.isEmpty();
  }

  private Target target(CaOptions options, CertificateAuthority ca, List<Path> inputs)
      throws IOException {
    String name = output.isEmpty() ? OutputFile.derived(options.key() + ".crl") : output;
    boolean exists = options.output(name, force, inputs).isFile() && Files.exists(Path.of(name));
    Optional<RevocationList> published = exists ? ca.readCrl(Path.of(name)) : Optional.empty();
    OutputFile file = options.output(name, force || published.isPresent(), inputs);
    file.requireReplaceable(content -> false);
    boolean wasDer = file.content().filter(CrlOutput::isDer).isPresent();
    if (published.isPresent() && !wasDer && !force) {
      requireNothingElse(Path.of(name));
    }
    return new Target(file, published, der || wasDer);
  }

  /** A CRL is a sequence of more than 127 bytes, and no text begins like that. */
  private static boolean isDer(Octets start) {
    byte[] bytes = start.toByteArray();
    return bytes.length > 1 && bytes[0] == SEQUENCE && bytes[1] < 0;
  }

  /** Servers often read the CRLs of a whole chain from one file. */
  private static void requireNothingElse(Path pem) throws IOException {
    String text = new String(TextFile.toUtf8(Files.readAllBytes(pem)), StandardCharsets.UTF_8);
    if (text.indexOf("-----BEGIN") != text.lastIndexOf("-----BEGIN")) {
      throw new CommandFailure(
          ExitCode.LOCAL,
          pem
              + " holds further CRLs or certificates, which would be lost: name a file for this"
              + " key's CRL alone, or use --force");
    }
  }

  private static int report(CaResult<RevocationList> result, Target target, CaOptions options) {
    result.value().ifPresent(CrlOutput::describe);
    return CaSigning.report(result, target.file().toString(), options.json(), CrlOutput::fields);
  }

  private static void describe(RevocationList crl) {
    Console.say(
        "CRL %s, entries: %d, next update: %s"
            .formatted(
                crl.number(),
                crl.entries().size(),
                crl.nextUpdate().map(Instant::toString).orElse("none")));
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
}
