package io.countersign.deploy.cli.internal.openpgp;

import java.io.IOException;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code countersign key openpgp add-user-id}: adds a user ID to an OpenPGP key. */
@Command(
    name = "add-user-id",
    description = {
      "Add a user ID to an OpenPGP key.",
      UpkeepOptions.WAITING,
      "Example: countersign key openpgp add-user-id release.asc 'Example <release@example.org>' -o new.asc"
    },
    mixinStandardHelpOptions = true)
final class AddUserIdCommand implements Callable<Integer> {
  @Mixin private UpkeepOptions options = new UpkeepOptions();

  @Parameters(index = "1", paramLabel = "TEXT", description = "The name and mail address.")
  private String userId = "";

  @Override
  public Integer call() throws IOException, InterruptedException {
    return options.run(key -> key.addUserId(userId));
  }
}
