package io.countersign.deploy.cli.internal.ca;

import io.countersign.admin.internal.file.OutputFile;
import io.countersign.client.ca.CaResult;
import io.countersign.client.ca.CertificateAuthority;
import io.countersign.client.ca.internal.PkiFile;
import io.countersign.client.ca.internal.SubjectText;
import io.countersign.deploy.cli.internal.terminal.Console;
import io.countersign.protocol.thresholdrsa.Octets;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code countersign ca csr}. */
@Command(
    name = "csr",
    description = {
      "Make a certificate request for a key, for another CA to certify.",
      "Example: countersign ca csr --key sub --subject 'CN=Example Issuing CA' -o sub.csr"
    },
    mixinStandardHelpOptions = true)
final class CaCsrCommand implements Callable<Integer> {
  @Mixin private CaOptions options = new CaOptions();

  @Mixin private CaSigning signing = new CaSigning();

  @Option(
      names = "--subject",
      paramLabel = "DN",
      required = true,
      description = "The name to ask for, such as 'CN=Example Issuing CA,O=Example'.")
  private String subject = "";

  @Option(
      names = {"-o", "--output"},
      paramLabel = "FILE",
      required = true,
      description = "Where to write the request, as PEM.")
  private String output = "";

  @Option(names = "--force", description = "Replace an existing file that has different content.")
  private boolean force;

  @Override
  public Integer call() throws IOException, InterruptedException {
    OutputFile target = CaSigning.unused(options.output(output, force, List.of()));
    SubjectText.parse(subject).remark().ifPresent(Console::say);
    try (CertificateAuthority ca = options.open(signing.patience())) {
      CaResult<Octets> result =
          signing.run(
              ca.certificateRequest(subject),
              target,
              der -> PkiFile.REQUEST.pem(der.toByteArray()));
      return CaSigning.report(result, output, options.json(), der -> Map.of());
    }
  }
}
