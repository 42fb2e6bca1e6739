package io.countersign.deploy.cli.internal.ca;

import io.countersign.admin.internal.file.OutputFile;
import io.countersign.client.ca.CaOperation;
import io.countersign.client.ca.CaResult;
import io.countersign.client.ca.CertificateAuthority;
import io.countersign.client.ca.OcspResponse;
import io.countersign.client.ca.RevocationList;
import io.countersign.client.ca.internal.OcspStatus;
import io.countersign.client.internal.PendingFile;
import io.countersign.deploy.cli.CommandFailure;
import io.countersign.deploy.cli.ExitCode;
import io.countersign.deploy.cli.internal.options.DurationConverter;
import io.countersign.deploy.cli.internal.terminal.Console;
import io.countersign.protocol.thresholdrsa.Octets;
import java.io.IOException;
import java.io.InputStream;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code countersign ca ocsp}. */
@Command(
    name = "ocsp",
    description = {
      "Sign OCSP responses in advance.",
      "Each certificate gets one file, SERIAL.der.",
      "The status is that of the newest CRL. People approve up to 1,000 responses as one batch.",
      "Example: countersign ca ocsp --all --key ca -o responses"
    },
    mixinStandardHelpOptions = true)
final class CaOcspCommand implements Callable<Integer> {
  private static final int MAX_RESPONSE_BYTES = 64 * 1024;

  @Mixin private CaOptions options = new CaOptions();

  @Mixin private CaSigning signing = new CaSigning();

  @Parameters(
      arity = "0..*",
      paramLabel = "FILE",
      description =
          "Certificates in PEM or DER. Issuers that come with one in its file are left out.")
  private List<Path> files = new ArrayList<>();

  @Option(names = "--serial", paramLabel = "HEX", description = "A serial number. May be repeated.")
  private List<String> serials = new ArrayList<>();

  @Option(
      names = "--all",
      description =
          "Every unexpired certificate whose response is missing, has another status, or has less"
              + " than half of --days left.")
  private boolean all;

  @Option(
      names = "--days",
      paramLabel = "DAYS",
      defaultValue = "7",
      converter = DurationConverter.Days.class,
      description =
          "Time until a response's next update (default: 7; a unit such as 12h works too).")
  private Duration lifetime = Duration.ZERO;

  @Option(
      names = {"-o", "--output"},
      paramLabel = "DIR",
      required = true,
      description = "The directory of the responses. Earlier ones are replaced.")
  private Path directory = Path.of("");

  @Override
  public Integer call() throws IOException, InterruptedException {
    if (all != (files.isEmpty() && serials.isEmpty())) {
      throw new CommandFailure(ExitCode.LOCAL, "give either certificates or --all");
    }
    if (Files.exists(directory) && !Files.isDirectory(directory)) {
      throw new CommandFailure(ExitCode.LOCAL, directory + " is a file: name a directory");
    }
    try (CertificateAuthority ca = options.open()) {
      Map<BigInteger, X509Certificate> due = new LinkedHashMap<>();
      certificates(ca).forEach(certificate -> due.put(certificate.getSerialNumber(), certificate));
      requireNoneForgotten(ca, due.keySet());
      Optional<Path> pending = Optional.of(directory.resolve(options.key() + PendingFile.SUFFIX));
      List<Map<String, Object>> written = new ArrayList<>();
      CaResult<List<OcspResponse>> result;
      do {
        List<X509Certificate> batch =
            due.values().stream().limit(CertificateAuthority.MAX_OCSP_RESPONSES).toList();
        CaOperation<List<OcspResponse>> operation = ca.ocsp(batch, lifetime);
        Files.createDirectories(directory);
        batch.forEach(certificate -> target(certificate.getSerialNumber()));
        result = signing.run(operation, pending, responses -> write(responses, written));
        result.value().orElse(List.of()).forEach(response -> due.remove(response.serial()));
      } while (result.value().isPresent() && !due.isEmpty());
      Console.say("responses written: " + written.size());
      return CaSigning.report(
          result, directory.toString(), options.json(), last -> Map.of("responses", written));
    }
  }

  private List<X509Certificate> certificates(CertificateAuthority ca)
      throws IOException, InterruptedException {
    if (all) {
      return ca.ocspDue(this::present, lifetime.dividedBy(2));
    }
    List<X509Certificate> certificates = new ArrayList<>(CertificateFiles.subjects(files));
    for (String serial : serials) {
      certificates.add(CertificateFiles.stored(ca, serial));
    }
    return certificates;
  }

  /** A database that lacks one revocation may lack others, so nothing is signed. */
  private void requireNoneForgotten(CertificateAuthority ca, Set<BigInteger> due)
      throws InterruptedException {
    List<BigInteger> revoked =
        due.stream()
            .filter(
                serial ->
                    present(serial)
                        .filter(response -> OcspStatus.isRevokedForGood(response.toByteArray()))
                        .isPresent())
            .toList();
    Optional<RevocationList> crl = revoked.isEmpty() ? Optional.empty() : ca.newestCrl();
    for (BigInteger serial : revoked) {
      if (crl.flatMap(list -> list.find(serial)).isEmpty()) {
        throw new CommandFailure(
            ExitCode.INTEGRITY,
            "%s says that the certificate is revoked, and the ring's newest CRL does not, as after a restore: run 'countersign ca crl --recover --key %s -o PUBLISHED_CRL', or revoke serial %s again"
                .formatted(file(serial), options.key(), serial.toString(16)));
      }
    }
  }

  private Optional<Octets> present(BigInteger serial) {
    if (!Files.isRegularFile(file(serial))) {
      return Optional.empty();
    }
    try (InputStream in = Files.newInputStream(file(serial))) {
      return Optional.of(Octets.of(in.readNBytes(MAX_RESPONSE_BYTES)));
    } catch (IOException unreadable) {
      return Optional.empty();
    }
  }

  private void write(List<OcspResponse> responses, List<Map<String, Object>> written)
      throws InterruptedException {
    for (OcspResponse response : responses) {
      target(response.serial()).write(response.encoded());
      written.add(
          Map.of(
              "serial",
              response.serial().toString(16),
              "status",
              response.revoked() ? "revoked" : "good"));
    }
  }

  private OutputFile target(BigInteger serial) {
    return OutputFile.of(
        OutputFile.derived(file(serial).toString()), OutputFile.Existing.REPLACE, files);
  }

  private Path file(BigInteger serial) {
    return directory.resolve(serial.toString(16) + ".der");
  }
}
