package io.countersign.deploy.cli.internal.service;

import io.countersign.admin.internal.service.OperatorClient;
import io.countersign.admin.internal.service.Publisher;
import io.countersign.deploy.cli.ExitCode;
import io.countersign.deploy.cli.internal.options.DefaultOutput;
import io.countersign.deploy.cli.internal.options.Writes;
import io.countersign.deploy.cli.internal.terminal.Console;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code countersign release publish}: offers a release to terminals. */
@Writes(DefaultOutput.DELIVERY)
@Command(
    name = "publish",
    description = {
      "Offer a licensed release to terminals.",
      "The service checks the licence and keeps the package's key. The package is encrypted on this"
          + " machine, once, into a directory that any web server can serve.",
      "Example: countersign release publish pump.tar.gz.bundle --latest pump.latest --mirror www"
    })
final class PublishCommand extends AdminCommand {
  @Parameters(
      paramLabel = "BUNDLE",
      arity = "0..1",
      description = "The file from 'countersign release'. Leave it out to renew only --latest.")
  private @Nullable Path bundleFile;

  @Option(
      names = "--latest",
      paramLabel = "FILE",
      description = "The statement from 'countersign release latest'.")
  private @Nullable Path latestFile;

  @Option(
      names = "--mirror",
      paramLabel = "DIR",
      description =
          "The directory for the encrypted package (default: the one that the service serves, if"
              + " it is on this machine).")
  private @Nullable Path mirror;

  @Override
  ExitCode run(OperatorClient service) throws IOException, InterruptedException {
    Publisher.Published what =
        Publisher.publish(service, bundleFile, latestFile, mirror, Console::say);
    String version = what.version();
    String file = what.file();
    return print(
        what,
        List.of(
            file.isEmpty()
                ? "published that %s %s is the latest".formatted(what.product(), version)
                : "published %s %s; mirrors need %s".formatted(what.product(), version, file)));
  }
}
