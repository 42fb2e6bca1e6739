package io.countersign.deploy.cli.internal.ca;

import io.countersign.acme.internal.setup.AcmeSetup;
import io.countersign.acme.internal.setup.CaCertificates;
import io.countersign.acme.internal.setup.ServerHost;
import io.countersign.admin.internal.changes.RingUpdater;
import io.countersign.admin.internal.file.OutputFile;
import io.countersign.deploy.cli.internal.change.ChangeOptions;
import io.countersign.deploy.cli.internal.change.ChangeTerms;
import io.countersign.deploy.cli.internal.member.JoinOptions;
import io.countersign.deploy.cli.internal.options.DefaultOutput;
import io.countersign.deploy.cli.internal.options.ListenOption;
import io.countersign.deploy.cli.internal.options.RingOptions;
import io.countersign.deploy.cli.internal.options.Writes;
import io.countersign.deploy.local.RingFolder;
import io.countersign.protocol.evidence.internal.key.KeyType;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code countersign ca acme init}: gives a ring a root CA and an issuing key for ACME. */
@Writes({DefaultOutput.WELCOME, DefaultOutput.ROOT_CERTIFICATE})
@Command(
    name = "init",
    description = {
      "Give a ring of sites a root CA and an ACME key.",
      "One ceremony makes the keys root and acme. People then approve one record, with the limits, the validators and the servers, and one request for both CA certificates. An existing key root is used."
          + " Repeat the command to resume, or to add a later site's validator. See docs/sign/acme.md.",
      "Example: countersign ca acme init *.validator *-server.join --domain example.org --host acme.example.org",
      ChangeOptions.EXITS
    },
    mixinStandardHelpOptions = true)
final class AcmeInitCommand implements Callable<Integer> {
  @Mixin private RingOptions options = new RingOptions();
  @Mixin private ChangeTerms terms = new ChangeTerms();
  @Mixin private JoinOptions join = new JoinOptions();

  @Parameters(
      arity = "1..*",
      paramLabel = "FILE",
      description = "The files of 'ca acme validator' and 'ca acme servers'.")
  private List<String> files = new ArrayList<>();

  @Option(
      names = "--domain",
      split = ",",
      paramLabel = "DOMAIN",
      description = "Certify this domain and the names below it. May be repeated.")
  private List<String> domains = new ArrayList<>();

  @Option(
      names = "--host",
      paramLabel = "NAME",
      description = "The DNS name of the servers' host, within a --domain.")
  private Optional<String> host = Optional.empty();

  @Option(
      names = "--name",
      paramLabel = "TEXT",
      description = "Name the CAs 'TEXT Root' and 'TEXT Servers' (default: the ring's name).")
  private Optional<String> name = Optional.empty();

  @Option(
      names = "--type",
      paramLabel = "rsa|ed25519",
      description = "The keys' type (default: rsa, which browsers need).")
  private String type = "rsa";

  @Mixin private ListenOption listen = new ListenOption();

  @Option(
      names = "--root-output",
      paramLabel = "FILE",
      description = "Where to write the root's certificate (default: root.pem).")
  private String root = "root.pem";

  @Override
  public Integer call() throws IOException, InterruptedException {
    RingFolder folder = options.existing();
    OutputFile output =
        OutputFile.of(root, OutputFile.Existing.KEEP, files.stream().map(Path::of).toList())
            .apartFromJson(options.json());
    AcmeSetup setup =
        new AcmeSetup(
            files,
            domains,
            host.map(ServerHost::new),
            KeyType.parse(type),
            listen.address(),
            new CaCertificates(name.orElse(options.ring()), output));
    try (RingUpdater updater =
        RingUpdater.open(
            folder, terms.settings(), terms.confirmation().advisory(options.isNonInteractive()))) {
      return options.report(
          setup.apply(updater, options.home(), join.words(options), join.output(options)));
    }
  }
}
