package io.countersign.deploy.cli.internal.openpgp;

import io.countersign.client.internal.openpgp.Expiry;
import java.io.IOException;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code countersign key openpgp bind}: makes a ring key a signing subkey of another. */
@Command(
    name = "bind",
    description = {
      "Make a ring key a signing subkey of another.",
      "The subkey's approvers are asked first, and then those of the primary key.",
      UpkeepOptions.WAITING,
      "Example: countersign key openpgp bind release.asc nightly --expires 1y -o new.asc"
    },
    mixinStandardHelpOptions = true)
final class BindCommand implements Callable<Integer> {
  @Mixin private UpkeepOptions options = new UpkeepOptions();

  @Parameters(
      index = "1",
      paramLabel = "KEY",
      description = "Name of the ring key that becomes the subkey.")
  private String subkey = "";

  @Option(
      names = "--expires",
      paramLabel = "EXPIRY",
      description =
          "A date such as 2035-01-31, a time from now such as 90d or 2y, or never (default: never).")
  private String expiry = "never";

  @Override
  public Integer call() throws IOException, InterruptedException {
    return options.run(key -> key.bind(subkey, new Expiry(expiry)));
  }
}
