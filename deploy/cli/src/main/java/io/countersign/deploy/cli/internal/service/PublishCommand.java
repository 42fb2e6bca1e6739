package io.countersign.deploy.cli.internal.service;

import io.countersign.admin.internal.policy.Names;
import io.countersign.client.internal.StagedFile;
import io.countersign.client.internal.link.Delivery;
import io.countersign.client.internal.link.Pieces;
import io.countersign.deploy.cli.CommandFailure;
import io.countersign.deploy.cli.ExitCode;
import io.countersign.deploy.cli.internal.terminal.Console;
import io.countersign.protocol.internal.licence.Bundle;
import io.countersign.protocol.internal.licence.Licence;
import io.countersign.protocol.internal.licence.Licences;
import io.countersign.protocol.internal.licence.Statement;
import io.countersign.service.internal.admin.ReleaseActs;
import io.countersign.service.internal.link.Catalogue;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code countersign service publish}: offers a release to terminals. */
@Command(
    name = "publish",
    description = {
      "Offer a licensed release to terminals.",
      "The service checks the licence and keeps the package's key. The package is encrypted on this"
          + " machine, once, into a directory that any web server can serve.",
      "Example: countersign service publish pump.tar.gz.bundle --latest pump.latest --mirror www"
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

  private record Published(String product, String version, String file, boolean latest) {}

  @Override
  ExitCode run(AdminClient service) throws IOException, InterruptedException {
    String latest = latestFile == null ? "" : Licences.read(latestFile);
    if (bundleFile == null) {
      if (latest.isEmpty()) {
        throw Names.mistake("name a BUNDLE, a statement with --latest, or both");
      }
      Statement statement = Statement.unverified(latest);
      return publish(service, new ReleaseActs.Release(statement.product(), "", latest), "");
    }
    Path folder = mirror == null ? ownMirror(service) : mirror;
    try (Bundle bundle = Bundle.open(bundleFile)) {
      if (!(Statement.unverified(bundle.licence()) instanceof Licence licence)) {
        throw Names.mistake(bundleFile + " holds no licence: make it with 'countersign release'");
      }
      var release = new ReleaseActs.Release(licence.product(), bundle.licence(), latest);
      Catalogue.Encrypted form = service.post("prepare", release, Catalogue.Encrypted.class);
      if (!Delivery.FILE.matcher(form.file()).matches()) {
        throw new CommandFailure(ExitCode.REMOTE, "the service names no valid file: update it");
      }
      Path file = Files.createDirectories(folder).resolve(form.file());
      Console.say("encrypting %d bytes".formatted(licence.size()));
      // The same package always gives the same file. Any other must not appear under this key.
      try (StagedFile staged = StagedFile.beside(file)) {
        Pieces pieces = new Pieces(Base64.getUrlDecoder().decode(form.key()));
        try (OutputStream out = pieces.encrypting(Files.newOutputStream(staged.path()))) {
          bundle.copyPackage(licence, out);
        }
        staged.replace();
      }
      return publish(service, release, file.toString());
    }
  }

  private static Path ownMirror(AdminClient service) {
    return service
        .folder()
        .orElseThrow(
            () ->
                Names.mistake("the service is not on this machine: name a directory with --mirror"))
        .resolve("mirror");
  }

  private ExitCode publish(AdminClient service, ReleaseActs.Release release, String file)
      throws InterruptedException {
    service.post("publish", release, Map.class);
    Statement what = Statement.unverified(file.isEmpty() ? release.latest() : release.licence());
    String version = what.version().text();
    return print(
        new Published(what.product(), version, file, !release.latest().isEmpty()),
        List.of(
            file.isEmpty()
                ? "published that %s %s is the latest".formatted(what.product(), version)
                : "published %s %s; mirrors need %s".formatted(what.product(), version, file)));
  }
}
