package io.countersign.deploy.cli.internal.licensing;

import io.countersign.admin.internal.file.DocumentSource;
import io.countersign.admin.internal.file.OutputFile;
import io.countersign.admin.internal.licences.Licensing;
import io.countersign.admin.internal.session.Session;
import io.countersign.deploy.cli.internal.admin.ExpiryNotice;
import io.countersign.deploy.cli.internal.file.CommandInputs;
import io.countersign.deploy.cli.internal.options.DefaultOutput;
import io.countersign.deploy.cli.internal.options.RequestOptions;
import io.countersign.deploy.cli.internal.options.RingOptions;
import io.countersign.deploy.cli.internal.options.Writes;
import io.countersign.deploy.cli.internal.terminal.Console;
import io.countersign.protocol.internal.licence.Bundle;
import io.countersign.protocol.internal.licence.Latest;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ParentCommand;

/** {@code countersign release latest}: has the ring state that a release is the newest. */
@Writes(DefaultOutput.LATEST)
@Command(
    name = "latest",
    description = {
      "State that a release is the newest of its product.",
      "A terminal that demands this statement refuses older bundles, and notices a mirror that"
          + " withholds updates. Run the command again before the statement expires.",
      "Example: countersign release latest meter.tar.gz.bundle --until 7d",
      Statements.EXITS
    },
    mixinStandardHelpOptions = true)
final class LatestCommand implements Callable<Integer> {
  @ParentCommand private LicenseCommand parent = new LicenseCommand();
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
    Instant end = Statements.end(until);
    Path path = DocumentSource.filePath(file);
    try (Bundle bundle = Bundle.open(path);
        Session session = Session.current(options.existing(), Console::say, request.patience())) {
      ExpiryNotice.print(session, options.existing());
      Licensing licensing = new Licensing(session, key.keys().one(session), until);
      Latest latest = licensing.draftLatest(bundle, end);
      OutputFile target =
          OutputFile.of(
                  output.isEmpty() ? OutputFile.derived(latest.product() + ".latest") : output,
                  OutputFile.Existing.forced(force),
                  CommandInputs.of(options, path))
              .apartFromJson(options.json());
      return Statements.report(
          licensing.latest(latest, target), session, request, target, "statement", options.json());
    }
  }
}
