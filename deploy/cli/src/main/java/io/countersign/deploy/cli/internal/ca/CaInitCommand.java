package io.countersign.deploy.cli.internal.ca;

import io.countersign.admin.internal.file.OutputFile;
import io.countersign.client.ca.CaResult;
import io.countersign.client.ca.CertificateAuthority;
import io.countersign.client.ca.internal.SubjectText;
import io.countersign.deploy.cli.CommandFailure;
import io.countersign.deploy.cli.ExitCode;
import io.countersign.deploy.cli.internal.options.DurationConverter;
import io.countersign.deploy.cli.internal.terminal.Console;
import io.countersign.protocol.internal.x509.ChainCertificates;
import java.io.IOException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.List;
import java.util.OptionalInt;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code countersign ca init}. */
@Command(
    name = "init",
    description = {
      "Make a key a root CA, with a self-signed certificate.",
      "Example: countersign ca init --key ca --subject 'CN=Example Root,O=Example' -o root.pem"
    },
    mixinStandardHelpOptions = true)
final class CaInitCommand implements Callable<Integer> {
  @Mixin private CaOptions options = new CaOptions();

  @Mixin private CaSigning signing = new CaSigning();

  @Option(
      names = "--subject",
      paramLabel = "DN",
      description = "The CA's name, such as 'CN=Example Root,O=Example,C=DE'.")
  private String subject = "";

  @Option(
      names = "--renew",
      description =
          "Give a root, or a subordinate of another key of this ring, a new certificate with the same name and key.")
  private boolean renew;

  @Option(
      names = "--days",
      paramLabel = "DAYS",
      defaultValue = "3650",
      converter = DurationConverter.Days.class,
      description = "Lifetime (default: 3650).")
  private Duration lifetime = Duration.ZERO;

  @Option(
      names = "--path-length",
      paramLabel = "N",
      description =
          "How many levels of CAs may follow (default: any number; unchanged with --renew).")
  private @Nullable Integer pathLength;

  @Option(
      names = {"-o", "--output"},
      paramLabel = "FILE",
      required = true,
      description = "Where to write the certificate, as PEM.")
  private String output = "";

  @Option(names = "--force", description = "Replace an existing file that has different content.")
  private boolean force;

  @Override
  public Integer call() throws IOException, InterruptedException {
    if (renew != subject.isEmpty()) {
      throw new CommandFailure(
          ExitCode.LOCAL, "give either --subject for a new root, or --renew to keep its name");
    }
    OutputFile target = CaSigning.unused(options.output(output, force, List.of()));
    SubjectText.parse(subject).remark().ifPresent(Console::say);
    OptionalInt length = pathLength == null ? OptionalInt.empty() : OptionalInt.of(pathLength);
    try (CertificateAuthority ca = options.open(signing.patience())) {
      CaResult<X509Certificate> result =
          signing.run(
              renew ? ca.renew(lifetime, length) : ca.init(subject, lifetime, length),
              target,
              root -> CertificateText.pem(List.of(root)));
      result.value().map(CertificateText::sentence).ifPresent(Console::say);
      if (result.value().filter(one -> ChainCertificates.isIssuedBy(one, one)).isPresent()) {
        options.rootKeyAdvice().ifPresent(Console::say);
      }
      return CaSigning.report(result, output, options.json(), CertificateText::fields);
    }
  }
}
