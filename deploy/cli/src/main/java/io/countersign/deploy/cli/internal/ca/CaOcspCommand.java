package io.countersign.deploy.cli.internal.ca;

import io.countersign.admin.internal.signing.ca.CertificateFiles;
import io.countersign.admin.internal.signing.ca.OcspFolder;
import io.countersign.client.ca.CertificateAuthority;
import io.countersign.deploy.cli.CommandFailure;
import io.countersign.deploy.cli.ExitCode;
import io.countersign.deploy.cli.internal.options.DefaultOutput;
import io.countersign.deploy.cli.internal.options.DurationConverter;
import io.countersign.deploy.cli.internal.options.Writes;
import io.countersign.deploy.cli.internal.terminal.Console;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code countersign ca ocsp}. */
@Writes(DefaultOutput.OCSP_RESPONSE)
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
    files = OcspFolder.inputsAmong(files, directory);
    try (CertificateAuthority ca = options.open(signing.patience())) {
      if (all) {
        options.warnIfIncomplete(ca);
      }
      OcspFolder folder = new OcspFolder(ca, options.key(), directory, files);
      OcspFolder.Result result =
          folder.renew(all ? folder.due(lifetime) : certificates(ca), lifetime, signing::run);
      List<Map<String, String>> written =
          result.written().stream()
              .map(one ->
                  Map.of(
                      "serial",
                      one.serial().toString(16),
                      "status",
                      one.revoked() ? "revoked" : "good"))
              .toList();
      Console.say("responses written: " + written.size());
      return CaSigning.report(
          result.last(),
          directory.toString(),
          options.json(),
          last -> Map.of("responses", written));
    }
  }

  private List<X509Certificate> certificates(CertificateAuthority ca)
      throws IOException, InterruptedException {
    List<X509Certificate> certificates = new ArrayList<>(CertificateFiles.subjects(files));
    for (String serial : serials) {
      certificates.add(CertificateFiles.stored(ca, serial, Console::say));
    }
    return certificates;
  }
}
