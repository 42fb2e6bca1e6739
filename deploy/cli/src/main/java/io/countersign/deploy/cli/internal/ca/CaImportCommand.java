package io.countersign.deploy.cli.internal.ca;

import io.countersign.client.ca.CaResult;
import io.countersign.client.ca.CertificateAuthority;
import io.countersign.client.ca.internal.ChainRemarks;
import io.countersign.deploy.cli.ExitCode;
import io.countersign.deploy.cli.internal.terminal.Console;
import java.io.IOException;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code countersign ca import}. */
@Command(
    name = "import",
    description = {
      "Have a parent's certificate for a key approved, and store it.",
      "Example: countersign ca import sub.pem root.pem --key sub"
    },
    mixinStandardHelpOptions = true)
final class CaImportCommand implements Callable<Integer> {
  @Mixin private CaOptions options = new CaOptions();

  @Mixin private CaSigning signing = new CaSigning();

  @Parameters(
      arity = "1..*",
      paramLabel = "FILE",
      description =
          "The key's certificate and those of its issuers, in PEM, DER or PKCS#7 and any order.")
  private List<Path> files = new ArrayList<>();

  @Option(
      names = "--rename",
      description =
          "Accept a name other than the CA's present one. Its CRLs then no longer cover what it"
              + " issued before.")
  private boolean rename;

  @Override
  public Integer call() throws IOException, InterruptedException {
    List<X509Certificate> certificates = new ArrayList<>();
    for (Path file : files) {
      certificates.addAll(CertificateAuthority.readCertificates(file));
    }
    try (CertificateAuthority ca = options.open(signing.patience())) {
      CaResult<List<X509Certificate>> result = signing.run(ca.chainImport(certificates, rename));
      result.value().ifPresent(chain -> ChainRemarks.of(certificates, chain).forEach(Console::say));
      if (result.value().isEmpty() || options.json()) {
        return CaSigning.report(
            result,
            "",
            options.json(),
            chain -> Map.of("chain", chain.stream().map(CertificateText::fields).toList()));
      }
      Console.print(
          "key %s is a CA: %s"
              .formatted(options.key(), CertificateText.sentence(result.value().get().get(0))));
      return ExitCode.DONE.code();
    }
  }
}
