package io.countersign.deploy.cli.internal.release;

import io.countersign.admin.internal.file.DocumentSource;
import io.countersign.admin.internal.file.OutputFile;
import io.countersign.admin.internal.session.Session;
import io.countersign.deploy.cli.internal.admin.ExpiryNotice;
import io.countersign.deploy.cli.internal.file.CommandInputs;
import io.countersign.deploy.cli.internal.options.RequestOptions;
import io.countersign.deploy.cli.internal.options.RingOptions;
import io.countersign.deploy.cli.internal.terminal.Console;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.internal.licence.Bundle;
import io.countersign.protocol.internal.licence.Latest;
import io.countersign.protocol.internal.licence.Licence;
import io.countersign.protocol.internal.licence.Licences;
import io.countersign.protocol.internal.licence.Statement;
import io.countersign.protocol.internal.licence.Trust;
import io.countersign.protocol.thresholdrsa.Octets;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.function.Predicate;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ParentCommand;

/** {@code countersign release latest}: has the ring state that a release is the newest. */
@Command(
    name = "latest",
    description = {
      "State that a release is the newest of its product.",
      "A terminal that demands this statement refuses older bundles, and notices a mirror that"
          + " withholds updates. Run the command again before the statement expires.",
      "Example: countersign release latest meter.tar.gz.bundle --until 7d",
      StatementJob.EXITS
    },
    mixinStandardHelpOptions = true)
final class LatestCommand implements Callable<Integer> {
  @ParentCommand private ReleaseCommand parent = new ReleaseCommand();
  @Mixin private RingOptions options = new RingOptions();
  @Mixin private RequestOptions request = new RequestOptions();
  @Mixin private LicenceKeyOption key = new LicenceKeyOption();

  @Parameters(paramLabel = "BUNDLE", description = "A bundle that this ring has released.")
  private String file = "";

  @Option(
      names = "--until",
      paramLabel = "DATE",
      description =
          "Its last day, or a time, or a duration; at most 31 days from now (default: 7d).")
  private String until = "7d";

  @Option(
      names = {"-o", "--output"},
      paramLabel = "OUT",
      description = "Where to write it (default: PRODUCT.latest).")
  private String output = "";

  @Option(
      names = "--force",
      description = "Replace any file, not only a statement of this or an older version.")
  private boolean force;

  @Override
  public Integer call() throws IOException, InterruptedException {
    parent.requireNoArguments();
    Instant end = StatementJob.end(until);
    Path path = DocumentSource.filePath(file);
    try (Bundle bundle = Bundle.open(path);
        Session session = Session.current(options.existing(), Console::say)) {
      ExpiryNotice.print(session, options.existing());
      Ring.KeySet signer = key.one(session);
      Trust own = TrustCommand.trust(session, new LicenceKeyOption(), List.of());
      Licence licence = Licences.verifyForAnyRecipient(bundle.licence(), own, Instant.now());
      Latest latest = StatementJob.fromOptions(() -> Latest.of(licence, Instant.now(), end));
      OutputFile target =
          OutputFile.of(
                  output.isEmpty() ? OutputFile.derived(latest.product() + ".latest") : output,
                  OutputFile.Existing.forced(force),
                  CommandInputs.of(options, path))
              .apartFromJson(options.json());
      Predicate<Octets> replaced = content -> supersedes(latest, content);
      target.requireReplaceable(replaced);
      StatementJob.Delivery delivery =
          jws -> target.write(Octets.of(jws.getBytes(StandardCharsets.US_ASCII)), replaced);
      return new StatementJob(signer, latest, until, delivery)
          .report(session, request, target, "statement", options.json());
    }
  }

  static boolean supersedes(Latest latest, Octets content) {
    try {
      return Statement.unverified(Licences.text(content.toByteArray())) instanceof Latest former
          && former.product().equals(latest.product())
          && !latest.version().isOlderThan(former.version());
    } catch (EvidenceException other) {
      return false;
    }
  }
}
