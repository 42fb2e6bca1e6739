package io.countersign.deploy.cli.internal.ca;

import io.countersign.admin.internal.file.OutputFile;
import io.countersign.client.ca.CaResult;
import io.countersign.client.ca.CertificateAuthority;
import io.countersign.client.ca.CertificateOptions;
import io.countersign.client.ca.CertificateProfile;
import io.countersign.client.ca.CertificateRequest;
import io.countersign.deploy.cli.CommandFailure;
import io.countersign.deploy.cli.ExitCode;
import io.countersign.deploy.cli.internal.options.DurationConverter;
import io.countersign.deploy.cli.internal.terminal.Console;
import java.io.IOException;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code countersign ca issue}. */
@Command(
    name = "issue",
    description = {
      "Issue a certificate.",
      "Of a request, only the key, the subject and the alternative names are used. The profile"
          + " decides the rest.",
      "Example: countersign ca issue www.csr --key ca --profile server -o www.pem"
    },
    mixinStandardHelpOptions = true)
final class CaIssueCommand implements Callable<Integer> {
  @Mixin private CaOptions options = new CaOptions();

  @Mixin private CaSigning signing = new CaSigning();

  @Parameters(
      arity = "0..1",
      paramLabel = "FILE",
      description = "A PKCS#10 request, in PEM or DER.")
  private @Nullable Path file;

  @Option(
      names = "--for-key",
      paramLabel = "NAME",
      description = "Certify this key of the ring instead of a request. Needs --subject.")
  private String forKey = "";

  @Option(
      names = "--profile",
      paramLabel = "PROFILE",
      required = true,
      description =
          "One of server, client, server-client, code-signing, timestamping and intermediate, or a"
              + " name in --profile-file.")
  private String profileName = "";

  @Option(
      names = "--profile-file",
      paramLabel = "FILE",
      description =
          "A file of your own profiles. An option such as --days or --crl-url replaces the"
              + " profile's value.")
  private @Nullable Path profileFile;

  @Option(
      names = "--subject",
      paramLabel = "DN",
      description = "Use this subject instead of the request's.")
  private String subject = "";

  @Option(
      names = "--san",
      paramLabel = "TYPE:VALUE",
      description =
          "Use this alternative name instead of the request's: DNS:, IP:, email:, URI: or UPN: and a"
              + " value. May be repeated.")
  private List<String> names = new ArrayList<>();

  @Option(
      names = "--days",
      paramLabel = "DAYS",
      converter = DurationConverter.Days.class,
      description =
          "Lifetime (default: the profile file's, or else 90 for a server, 1825 for timestamping and"
              + " intermediate, 365 for the others, or until the CA's own certificate ends).")
  private @Nullable Duration lifetime;

  @Option(
      names = "--path-length",
      paramLabel = "N",
      description = "For an intermediate: how many levels of CAs may follow it (default: 0).")
  private @Nullable Integer pathLength;

  @Option(
      names = "--permit-dns",
      paramLabel = "DOMAIN",
      description = "For an intermediate: limit its DNS names to this domain. May be repeated.")
  private List<String> domains = new ArrayList<>();

  @Option(
      names = "--crl-url",
      paramLabel = "URL",
      description = "Where this CA's CRL is published. May be repeated.")
  private List<String> crlUrls = new ArrayList<>();

  @Option(
      names = "--ocsp-url",
      paramLabel = "URL",
      description = "Where this CA's OCSP responses are served. May be repeated.")
  private List<String> ocspUrls = new ArrayList<>();

  @Option(
      names = "--issuer-url",
      paramLabel = "URL",
      description = "Where this CA's certificate is published. May be repeated.")
  private List<String> issuerUrls = new ArrayList<>();

  @Option(names = "--chain", description = "Write the CA's chain after the certificate.")
  private boolean withChain;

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
    Optional<Path> csr = Optional.ofNullable(file);
    if (csr.isPresent() != forKey.isEmpty()) {
      throw new CommandFailure(ExitCode.LOCAL, "give either a request file or --for-key NAME");
    }
    List<Path> inputs = Stream.concat(csr.stream(), Stream.ofNullable(profileFile)).toList();
    OutputFile target = CaSigning.unused(options.output(output, force, inputs));
    CertificateProfile profile =
        profileFile == null
            ? CertificateProfile.builtIn(profileName)
            : CertificateProfile.read(profileFile, profileName);
    CertificateOptions certificate =
        new CertificateOptions(
            profile.kind(),
            Optional.ofNullable(lifetime),
            pathLength == null ? OptionalInt.empty() : OptionalInt.of(pathLength),
            domains,
            crlUrls,
            ocspUrls,
            issuerUrls);
    try (CertificateAuthority ca = options.open()) {
      CertificateRequest request =
          csr.isPresent() ? CertificateRequest.read(csr.get()) : ca.requestFor(forKey);
      request = subject.isEmpty() ? request : request.withSubject(subject);
      request = names.isEmpty() ? request : request.withNames(names);
      CaResult<List<X509Certificate>> result =
          signing.run(
              ca.issue(request, profile.with(certificate)),
              target,
              chain -> CertificateText.pem(withChain ? chain : chain.subList(0, 1)));
      result.value().ifPresent(chain -> Console.say(CertificateText.sentence(chain.get(0))));
      return CaSigning.report(
          result, output, options.json(), chain -> CertificateText.fields(chain.get(0)));
    }
  }
}
