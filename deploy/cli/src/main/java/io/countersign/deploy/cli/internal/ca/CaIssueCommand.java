package io.countersign.deploy.cli.internal.ca;

import io.countersign.admin.internal.file.OutputFile;
import io.countersign.admin.internal.file.SignatureOutput;
import io.countersign.admin.internal.session.SigningSession;
import io.countersign.admin.internal.signing.ca.SshIssuance;
import io.countersign.client.ca.CaResult;
import io.countersign.client.ca.CertificateAuthority;
import io.countersign.client.ca.CertificateOptions;
import io.countersign.client.ca.CertificateProfile;
import io.countersign.client.ca.CertificateRequest;
import io.countersign.client.ca.internal.Searches;
import io.countersign.client.internal.Reply;
import io.countersign.client.internal.ssh.SshFiles;
import io.countersign.deploy.cli.CommandFailure;
import io.countersign.deploy.cli.ExitCode;
import io.countersign.deploy.cli.internal.options.DurationConverter;
import io.countersign.deploy.cli.internal.session.Outcomes;
import io.countersign.deploy.cli.internal.sign.OidcOptions;
import io.countersign.deploy.cli.internal.terminal.Console;
import io.countersign.protocol.thresholdrsa.Octets;
import java.io.IOException;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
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
          + " decides the rest. With --ssh and --connection, a CI job asks under its own token.",
      "Example: countersign ca issue www.csr --key ca --profile server -o www.pem"
    },
    mixinStandardHelpOptions = true)
final class CaIssueCommand implements Callable<Integer> {
  @Mixin private CaOptions options = new CaOptions();

  @Mixin private CaSigning signing = new CaSigning();

  @Mixin private OidcOptions oidc = new OidcOptions();

  @Parameters(
      arity = "0..1",
      paramLabel = "FILE",
      description = "A PKCS#10 request, in PEM or DER. With --ssh, a public key.")
  private @Nullable Path file;

  @Option(
      names = "--for-key",
      paramLabel = "NAME",
      description = "Certify this key of the ring instead of a request. Needs --subject.")
  private String forKey = "";

  @Option(
      names = "--profile",
      paramLabel = "PROFILE",
      description =
          "One of server, client, server-client, code-signing, timestamping and intermediate, or a"
              + "  name in --profile-file. With --ssh: user (the default) or host.")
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
      description =
          "Use this subject instead of the request's. With --ssh, the key ID that servers log.")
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
              + " intermediate, 365 for the others, or until the CA's own certificate ends). With --ssh: 1 for a user, 90 for a host.")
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
      names = "--permit-ip",
      paramLabel = "RANGE",
      description =
          "With --permit-dns: limit its IP addresses to this range, such as 10.0.0.0/8, or to none. May be repeated.")
  private List<String> ranges = new ArrayList<>();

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

  @Option(
      names = "--ssh",
      description = "Issue an OpenSSH certificate. The key needs the purpose ssh.")
  private boolean ssh;

  @Option(
      names = "--principal",
      paramLabel = "NAME",
      split = ",",
      description = "With --ssh: the users or hosts that it is valid for.")
  private List<String> principals = new ArrayList<>();

  @Option(
      names = "--option",
      paramLabel = "OPTION",
      description =
          "With --ssh: an option as for ssh-keygen -O, such as clear, no-pty, force-command=COMMAND or extension:NAME=VALUE. May be repeated.")
  private List<String> sshOptions = new ArrayList<>();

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
    if (ssh) {
      return issueSsh();
    }
    if (oidc.isGiven()) {
      throw new CommandFailure(
          ExitCode.LOCAL,
          "a CI job can ask only for OpenSSH certificates: --connection needs --ssh");
    }
    if (profileName.isEmpty() || !principals.isEmpty() || !sshOptions.isEmpty()) {
      throw new CommandFailure(
          ExitCode.LOCAL, "give either --profile, such as server, or --ssh with --principal");
    }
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
            Stream.concat(domains.stream(), ranges.stream().map("IP:"::concat)).toList(),
            crlUrls,
            ocspUrls,
            issuerUrls);
    try (CertificateAuthority ca = options.open(signing.patience())) {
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
      if (withChain) {
        result
            .value()
            .ifPresent(chain -> Searches.of(ca).chainWarnings(chain).forEach(Console::say));
      }
      return CaSigning.report(
          result, output, options.json(), chain -> CertificateText.fields(chain.get(0)));
    }
  }

  private int issueSsh() throws IOException, InterruptedException {
    boolean forX509 =
        withChain
            || profileFile != null
            || pathLength != null
            || !forKey.isEmpty()
            || !Stream.of(names, domains, ranges, crlUrls, ocspUrls, issuerUrls)
                .allMatch(List::isEmpty);
    if (file == null
        || principals.isEmpty()
        || forX509
        || !List.of("", "user", "host").contains(profileName)) {
      throw new CommandFailure(
          ExitCode.LOCAL,
          "--ssh needs a .pub file and --principal. Besides, it takes only --profile user or host, --subject, --days and --option");
    }
    boolean host = profileName.equals("host");
    Octets key = SshFiles.read(file);
    List<Path> inputs = Stream.concat(Stream.of(file), oidc.inputs()).toList();
    OutputFile target = CaSigning.unused(options.output(output, force, inputs));
    Map<String, Object> details = new LinkedHashMap<>();
    try (SigningSession session = signing.session(options, oidc)) {
      SshIssuance job =
          new SshIssuance(
              session.access().key(options.key()),
              key,
              host,
              subject,
              principals,
              Objects.requireNonNullElse(lifetime, Duration.ofDays(host ? 90 : 1)),
              sshOptions,
              target,
              session.listener(),
              issued -> {
                Console.say(CertificateText.sentence(issued));
                details.putAll(CertificateText.fields(issued));
              });
      Reply reply = signing.run(session, job);
      return Outcomes.report(
          reply, "output", new SignatureOutput(target, Optional.empty()), details, options.json());
    }
  }
}
