package io.countersign.deploy.cli.internal.openpgp;

import io.countersign.client.internal.openpgp.Expiry;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code countersign key openpgp expire}: sets the expiry of an OpenPGP key or subkey. */
@Command(
    name = "expire",
    description = {
      "Set or extend the expiry of an OpenPGP key or subkey.",
      UpkeepOptions.WAITING,
      "Example: countersign key openpgp expire release.asc 2y -o new.asc"
    },
    mixinStandardHelpOptions = true)
final class ExpireCommand implements Callable<Integer> {
  @Mixin private UpkeepOptions options = new UpkeepOptions();

  @Parameters(
      index = "1",
      paramLabel = "EXPIRY",
      description = "A date such as 2035-01-31, a time from now such as 90d or 2y, or never.")
  private String expiry = "";

  @Option(
      names = "--subkey",
      paramLabel = "KEY",
      description =
          "A subkey in place of the primary key: its name in the ring, or its fingerprint.")
  private Optional<String> subkey = Optional.empty();

  @Override
  public Integer call() throws IOException, InterruptedException {
    return options.run(key -> key.expire(subkey, new Expiry(expiry)));
  }
}
