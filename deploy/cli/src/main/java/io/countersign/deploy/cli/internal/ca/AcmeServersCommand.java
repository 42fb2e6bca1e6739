package io.countersign.deploy.cli.internal.ca;

import io.countersign.acme.internal.setup.ServerHost;
import io.countersign.acme.internal.setup.ServerSetup;
import io.countersign.deploy.cli.ExitCode;
import io.countersign.deploy.cli.internal.options.RingOptions;
import io.countersign.deploy.cli.internal.terminal.Console;
import java.io.IOException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code countersign ca acme servers}: sets up the ACME and CRL servers on this host. */
@Command(
    name = "servers",
    description = {
      "Set up the ACME and CRL servers on this host.",
      "It needs sudo and the Debian package. Run it first by itself, which writes two join requests for 'ca acme init'. With that command's welcome file, it then writes the units' options and starts them at TCP 80, 443 and 5280.",
      "Example: sudo countersign ca acme servers",
      "Example: sudo countersign ca acme servers acme.welcome --host acme.example.org --fingerprint HEX"
    },
    mixinStandardHelpOptions = true)
final class AcmeServersCommand implements Callable<Integer> {
  @Parameters(arity = "0..1", paramLabel = "WELCOME", description = "The welcome file.")
  private Optional<Path> welcome = Optional.empty();

  @Option(
      names = "--host",
      paramLabel = "NAME",
      description = "With WELCOME: this host's DNS name, as 'ca acme init' got it.")
  private String host = "";

  @Option(
      names = "--fingerprint",
      paramLabel = "HEX",
      description = "With WELCOME: the ring's fingerprint, from the administrator.")
  private String fingerprint = "";

  @Option(
      names = "--bind",
      paramLabel = "NAME",
      description =
          "With WELCOME: also print a binding for a first client with this DNS name, as 'ca acme bind' does.")
  private Optional<String> client = Optional.empty();

  @Option(
      names = "--format",
      paramLabel = "text|json",
      description = "Format of the result on standard output (default: text).")
  private RingOptions.Format format = RingOptions.Format.text;

  @Override
  public Integer call() throws IOException, InterruptedException {
    ServerSetup setup = new ServerSetup(Console::say);
    Map<String, String> result = new LinkedHashMap<>();
    if (welcome.isPresent()) {
      ServerHost named = new ServerHost(host);
      setup.start(welcome.get(), fingerprint, named);
      result.put("directory", named.directory());
      if (client.isPresent()) {
        result.put("binding", setup.bind(client.get()));
      }
    } else {
      result.putAll(setup.request());
      Console.say("Send these public files to an administrator, and read their words to them.");
    }
    if (format == RingOptions.Format.json) {
      Console.json(result);
    } else {
      result.forEach((name, value) -> Console.print(name + "  " + value));
    }
    return ExitCode.DONE.code();
  }
}
