package io.countersign.deploy.cli.internal.ca;

import io.countersign.admin.internal.file.OutputFile;
import io.countersign.client.ca.CertificateAuthority;
import io.countersign.client.ca.internal.Searches;
import io.countersign.deploy.cli.ExitCode;
import io.countersign.deploy.cli.internal.terminal.Console;
import io.countersign.protocol.thresholdrsa.Octets;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code countersign ca chain}. */
@Command(
    name = "chain",
    description = {
      "Print a CA's certificate, followed by those of its issuers.",
      "Example: countersign ca chain --key ca -o root.pem"
    },
    mixinStandardHelpOptions = true)
final class CaChainCommand implements Callable<Integer> {
  @Mixin private CaOptions options = new CaOptions();

  @Option(
      names = {"-o", "--output"},
      paramLabel = "FILE",
      defaultValue = OutputFile.STANDARD_OUTPUT,
      description = "Where to write the chain, as PEM (default: standard output).")
  private String output = "";

  @Option(names = "--force", description = "Replace an existing file that has different content.")
  private boolean force;

  @Option(
      names = "--former",
      paramLabel = "N",
      description = "Print a chain that an import replaced: 1 for the last, up to 64.")
  private Optional<Integer> former = Optional.empty();

  @Override
  public Integer call() throws IOException, InterruptedException {
    boolean toFile = !output.equals(OutputFile.STANDARD_OUTPUT);
    try (CertificateAuthority ca = options.open()) {
      List<X509Certificate> chain = former.isPresent() ? ca.formerChain(former.get()) : ca.chain();
      if (former.isPresent()) {
        Console.say("warning: only the coordinator vouches for a former chain: publish none of it");
      } else {
        Searches.of(ca).chainWarnings(chain).forEach(Console::say);
      }
      byte[] pem = CertificateText.pem(chain);
      if (toFile || !options.json()) {
        options.output(output, force, List.of()).write(Octets.of(pem));
      }
      if (options.json()) {
        Console.json(
            Map.of(
                "exit",
                0,
                "chain",
                chain.stream().map(CertificateText::fields).toList(),
                "pem",
                new String(pem, StandardCharsets.US_ASCII)));
      } else if (toFile) {
        Console.print(output);
      }
    }
    return ExitCode.DONE.code();
  }
}
