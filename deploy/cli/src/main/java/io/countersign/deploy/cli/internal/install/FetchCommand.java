package io.countersign.deploy.cli.internal.install;

import io.countersign.admin.internal.install.Unpacker;
import io.countersign.client.internal.link.JoseSuite;
import io.countersign.client.internal.link.PartialBundle;
import io.countersign.client.internal.link.Terminal;
import io.countersign.deploy.cli.CommandFailure;
import io.countersign.deploy.cli.ExitCode;
import io.countersign.deploy.cli.internal.options.RingOptions;
import io.countersign.deploy.cli.internal.terminal.Console;
import io.countersign.deploy.cli.internal.terminal.Stages;
import io.countersign.deploy.config.internal.TextFile;
import io.countersign.deploy.web.internal.PemIdentity;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.internal.licence.Bundle;
import io.countersign.protocol.internal.licence.Licence;
import io.countersign.protocol.internal.licence.Trust;
import io.countersign.protocol.internal.link.LinkException;
import io.countersign.protocol.internal.link.Suite;
import java.io.IOException;
import java.io.OutputStream;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.time.Clock;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code countersign fetch}: a terminal's end of the link. */
@Command(
    name = "fetch",
    description = {
      "Fetch a licensed release from a crypto service.",
      "Gets the package's key and licence, downloads the package, and checks licence, latest"
          + " statement and hash. Then it writes a bundle, or installs. Run it again to resume.",
      "Example: countersign fetch pump --from https://updates.example:8443 --trust trust.jwks"
          + " --key terminal.key --cert terminal.pem --into /opt/pump",
      "Exit codes: 0 done; 1 local error; 2 service or mirror failed; 3 refused or expired;"
          + " 6 changed, replayed or not from a trusted key."
    },
    mixinStandardHelpOptions = true)
public final class FetchCommand implements Callable<Integer> {
  @Parameters(paramLabel = "PRODUCT", description = "The product's name.")
  private String product = "";

  @Option(names = "--from", paramLabel = "URL", description = "The service's address.")
  private @Nullable URI from;

  @Option(
      names = "--delivery",
      paramLabel = "FILE",
      description = "A file from 'countersign service deliver', instead of asking the service.")
  private @Nullable Path delivery;

  @Option(
      names = "--mirror",
      paramLabel = "URL",
      description = "The directory with the encrypted package (default: the service's own).")
  private @Nullable URI mirror;

  @Option(
      names = "--trust",
      paramLabel = "FILE",
      required = true,
      description = "The issuers' keys and the service's link keys.")
  private Path trust = Path.of("");

  @Option(names = "--key", paramLabel = "FILE", description = "The terminal's key in PEM.")
  private @Nullable Path key;

  @Option(
      names = "--cert",
      paramLabel = "FILE",
      description = "The terminal's certificate in PEM, then those of its issuers.")
  private @Nullable Path certificate;

  @Option(
      names = "--suite",
      paramLabel = "SUITE",
      description =
          "The exchange: jose (default), message-recovery, needham-schroeder-lowe, x509-two-way,"
              + " authenticated-dh, broadcast, broadcast-dh, anonymous-rsa or anonymous-dh.")
  private String suite = JoseSuite.ID;

  @Option(
      names = "--ticket",
      description = "Rely on the service's ticket instead of the issuer's signatures.")
  private boolean ticket;

  @Option(names = "--into", paramLabel = "DIR", description = "Install there, as 'install' does.")
  private @Nullable Path into;

  @Option(
      names = {"-o", "--output"},
      paramLabel = "FILE",
      description = "The new bundle to write (default: PRODUCT-VERSION.bundle).")
  private @Nullable Path output;

  @Option(
      names = "--format",
      paramLabel = "text|json",
      description = "Format of the result on standard output (default: text).")
  private RingOptions.Format format = RingOptions.Format.text;

  @Option(names = "--non-interactive", description = "Has no effect: this command never asks.")
  @SuppressWarnings("UnusedVariable") // Scripts pass it to every command.
  private boolean nonInteractive;

  @Mixin private Stages.Options progress = new Stages.Options();

  /**
   * @param latest true if a latest statement was checked
   * @param changed false if that version was installed already
   */
  private record Fetched(
      String product,
      String version,
      String sha256,
      String path,
      boolean latest,
      boolean changed) {}

  @Override
  public Integer call() throws IOException {
    require(
        from != null || (delivery != null && mirror != null),
        "give --from, or --delivery and --mirror");
    require(
        delivery == null || (!ticket && suite.equals(JoseSuite.ID)),
        "--delivery takes neither --suite nor --ticket");
    require(into == null || output == null, "give only one of --into and --output");
    require((key == null) == (certificate == null), "give --key and --cert together");
    if (into != null
        && Files.exists(into.resolve("current"))
        && Suite.byId(suite).filter(Suite::anonymous).isPresent()) {
      throw new CommandFailure(
          ExitCode.REFUSED,
          "an anonymous suite never updates an installation: give --key, --cert and another suite");
    }
    Fetched fetched =
        withGrant(
            (grant, stages) -> into == null ? write(grant, stages) : install(grant, into, stages));
    if (format == RingOptions.Format.json) {
      Console.json(fetched);
    } else {
      Console.print(
          "%s is %s %s %s"
              .formatted(
                  fetched.path(),
                  fetched.changed() ? "now" : "already",
                  product,
                  fetched.version()));
    }
    return ExitCode.DONE.code();
  }

  /** Fetches and checks a package with the default suite, which authenticates both sides. */
  public static void fetchPackage(
      URI from, String product, Path trust, Path key, Path certificate, Path file)
      throws IOException {
    FetchCommand fetch = new FetchCommand();
    fetch.from = from;
    fetch.product = product;
    fetch.trust = trust;
    fetch.key = key;
    fetch.certificate = certificate;
    Path part = file.resolveSibling(file.getFileName() + ".part");
    fetch.withGrant(
        (grant, stages) -> {
          fetch.download(grant, part, stages);
          try (Bundle bundle = Bundle.open(part);
              OutputStream out = Files.newOutputStream(file)) {
            bundle.copyPackage(grant.licence(), out);
          }
          Files.delete(part);
          return fetch.fetched(grant, file, true);
        });
  }

  private interface Use {
    Fetched of(Terminal.Grant grant, Stages stages) throws IOException;
  }

  private Fetched withGrant(Use use) throws IOException {
    try (Stages stages = progress.open()) {
      Fetched fetched = use.of(grant(), stages);
      stages.finish();
      return fetched;
    } catch (LinkException e) {
      boolean refused = e.check().matches("link:(recipient|expired|certificate|ticket|time)");
      throw new CommandFailure(
          refused ? ExitCode.REFUSED : ExitCode.INTEGRITY, String.valueOf(e.getMessage()));
    } catch (EvidenceException e) {
      throw InstallCommand.failure(e, trust.toString());
    }
  }

  private Terminal.Grant grant() throws IOException {
    Terminal.Identity identity = null;
    if (key != null && certificate != null) {
      KeyStore.PrivateKeyEntry own = PemIdentity.read(certificate, key);
      identity =
          new Terminal.Identity(
              own.getPrivateKey(), List.of((X509Certificate[]) own.getCertificateChain()));
    }
    Terminal terminal = new Terminal(Trust.read(trust), identity, Clock.systemUTC());
    return delivery == null
        ? terminal.ask(Objects.requireNonNull(from), product, suite, ticket)
        : terminal.open(TextFile.line(delivery, Terminal.MAX_MESSAGE), product);
  }

  private Fetched write(Terminal.Grant grant, Stages stages) throws IOException {
    Path file =
        output == null ? Path.of(product + "-" + grant.licence().version() + ".bundle") : output;
    require(!Files.exists(file), file + " exists already: remove it, or name another with -o");
    Path part = file.resolveSibling(file.getFileName() + ".part");
    download(grant, part, stages);
    Files.move(part, file);
    return fetched(grant, file, true);
  }

  private Fetched install(Terminal.Grant grant, Path folder, Stages stages) throws IOException {
    Licence licence = grant.licence();
    try (VersionedDirectory directory =
        VersionedDirectory.open(
            folder, () -> Console.say("waiting for another installation into " + folder))) {
      Path part = folder.resolve("fetch.part");
      Installation.Result result =
          Installation.install(
              directory,
              out -> {
                var version =
                    new VersionedDirectory.Version(licence.version().text(), licence.sha256());
                if (Files.exists(directory.path(version))) {
                  return;
                }
                download(grant, part, stages);
                stages.begin("installing");
                try (Bundle bundle = Bundle.open(part)) {
                  bundle.copyPackage(licence, out);
                }
              },
              licence,
              grant.latest().orElse(null),
              Unpacker.Limits.forPackage(licence.size()));
      Files.deleteIfExists(part);
      return fetched(grant, folder.resolve("current"), result.changed());
    }
  }

  private void download(Terminal.Grant grant, Path part, Stages stages) throws IOException {
    URI source =
        mirror == null
            ? URI.create(String.valueOf(from).replaceFirst("/*$", Terminal.MIRROR))
            : mirror;
    PartialBundle.complete(part, grant, source, new Progress(grant.licence(), stages));
  }

  private Fetched fetched(Terminal.Grant grant, Path path, boolean changed) {
    Licence licence = grant.licence();
    return new Fetched(
        product,
        licence.version().text(),
        licence.sha256(),
        path.toString(),
        grant.latest().isPresent(),
        changed);
  }

  private static void require(boolean holds, String message) {
    if (!holds) {
      throw new CommandFailure(ExitCode.LOCAL, message);
    }
  }

  /** Reports the start of a download, and each further percent. */
  private static final class Progress implements LongConsumer {
    private final Licence licence;
    private final Stages stages;
    private long shown = -1;

    Progress(Licence licence, Stages stages) {
      this.licence = licence;
      this.stages = stages;
    }

    @Override
    public void accept(long done) {
      long percent = done * 100 / licence.size();
      if (shown < 0) {
        stages.begin(
            "fetching %s %s, %d bytes%s"
                .formatted(
                    licence.product(),
                    licence.version(),
                    licence.size(),
                    done == 0 ? "" : ", resuming at " + done));
      } else if (percent > shown) {
        stages.detail("%d%%, %d MiB".formatted(percent, done >> 20));
      }
      shown = percent;
    }
  }
}
