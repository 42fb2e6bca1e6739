package io.countersign.deploy.cli.internal.serve;

import io.countersign.admin.internal.acme.AcmeServer;
import io.countersign.admin.internal.acme.Bindings;
import io.countersign.admin.internal.acme.TrialCa;
import io.countersign.admin.internal.ring.NodeHost;
import io.countersign.deploy.cli.CommandFailure;
import io.countersign.deploy.cli.ExitCode;
import io.countersign.deploy.cli.internal.options.RingOptions;
import io.countersign.deploy.cli.internal.terminal.Console;
import io.countersign.deploy.config.NodeConfig;
import io.countersign.deploy.local.RingFolder;
import io.countersign.deploy.web.internal.WebCertificate;
import io.countersign.protocol.engine.FastPrimitives;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code countersign serve acme}: issues certificates to ACME clients until it is stopped. */
@Command(
    name = "acme",
    description = {
      "Issue certificates to ACME clients until stopped.",
      "The server has no authority: the approvers at each device's site validate every name themselves. See docs/sign/acme.md.",
      "Example: countersign up --acme && countersign serve acme",
      "Exit codes: 0 a binding was printed; 1 the key, the storage or the address cannot be used; 2 coordinator unreachable; 130 or 143 stopped."
    },
    mixinStandardHelpOptions = true)
final class AcmeCommand implements Callable<Integer> {
  @Mixin private RingOptions options = new RingOptions();

  @Option(names = "--key", paramLabel = "KEY", description = "The issuing key (default: acme).")
  private String key = TrialCa.KEY;

  @Option(
      names = "--new-binding",
      description =
          "Only print an external account binding, which lets one client register within 30 days.")
  private boolean newBinding;

  @Option(
      names = "--open",
      description = "Let anybody who can connect register, without a binding.")
  private boolean open;

  @Option(
      names = "--listen",
      paramLabel = "HOST:PORT",
      description = "Where to listen (default: 127.0.0.1:8555).")
  private String listen = "8555";

  @Option(
      names = "--url",
      paramLabel = "URL",
      description = "The address that clients use (default: https://localhost:PORT).")
  private Optional<String> url = Optional.empty();

  @ArgGroup(exclusive = false)
  private @Nullable Tls tls;

  @ArgGroup(exclusive = false)
  private @Nullable Database database;

  static final class Tls {
    @Option(
        names = "--tls-certificate",
        required = true,
        paramLabel = "FILE",
        description = "The server's own chain in PEM (default: a self-signed one).")
    private Path certificate = Path.of("");

    @Option(
        names = "--tls-key",
        required = true,
        paramLabel = "FILE",
        description = "Its private key in PEM.")
    private Path key = Path.of("");
  }

  static final class Database {
    @Option(
        names = "--database",
        required = true,
        paramLabel = "URL",
        description =
            "A jdbc:postgresql: URL for accounts and orders (default: that of a coordinator on this machine, or else files).")
    private String url = "";

    @Option(
        names = "--database-user",
        required = true,
        paramLabel = "NAME",
        description = "Its user.")
    private String user = "";

    @Option(
        names = "--database-password-file",
        required = true,
        paramLabel = "FILE",
        description = "The file with that user's password.")
    private Path password = Path.of("");
  }

  @Override
  public Integer call() throws IOException, InterruptedException {
    RingFolder ring = NodeHost.requireRequester(options.existing());
    if (newBinding) {
      Bindings.Binding binding = AcmeServer.newBinding(ring, key);
      print(binding, "--eab-kid " + binding.kid() + " --eab-hmac-key " + binding.hmacKey());
      return ExitCode.DONE.code();
    }
    InetSocketAddress address = Serving.address(listen);
    if (address.getPort() == 0) {
      throw new CommandFailure(
          ExitCode.LOCAL, "--listen needs a fixed port, because clients store the URL");
    }
    FastPrimitives.install();
    AcmeServer server =
        new AcmeServer(
            ring,
            new AcmeServer.Settings(
                key,
                address,
                url.orElse("https://localhost:" + address.getPort()),
                Optional.ofNullable(tls)
                    .map(given -> new NodeConfig.PemFiles(given.certificate, given.key)),
                Optional.ofNullable(database)
                    .map(
                        given ->
                            new NodeConfig.DatabasePart(given.url, given.user, given.password)),
                open),
            Console::say);
    if (tls == null) {
      Console.say(
          "clients must trust " + AcmeServer.folder(ring, key).resolve(WebCertificate.GENERATED));
    }
    return Serving.untilStopped(
        server::close,
        () ->
            print(
                Map.of("key", key, "directory", server.directory()),
                "certificates of key " + key + " at " + server.directory()));
  }

  private void print(Object json, String text) {
    if (options.json()) {
      Console.json(json);
    } else {
      Console.print(text);
    }
  }
}
