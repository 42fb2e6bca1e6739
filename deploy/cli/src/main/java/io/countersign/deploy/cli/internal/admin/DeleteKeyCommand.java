package io.countersign.deploy.cli.internal.admin;

import io.countersign.admin.internal.changes.key.KeyDeletion;
import io.countersign.deploy.cli.internal.change.ChangeOptions;
import io.countersign.deploy.cli.internal.options.RingOptions;
import java.io.IOException;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code countersign key delete}: deletes a key. */
@Command(
    name = "delete",
    description = {
      "Delete a key and destroy its shares.",
      "This cannot be undone. Existing signatures can still be verified. At a terminal,"
          + " the command asks for confirmation. If machines alone can approve the change, a script needs --yes.",
      ChangeOptions.EXITS
    },
    mixinStandardHelpOptions = true)
final class DeleteKeyCommand implements Callable<Integer> {
  @Mixin private RingOptions options = new RingOptions();
  @Mixin private ChangeOptions admin = new ChangeOptions();

  @Parameters(
      paramLabel = "KEY",
      description = "The key to delete. The admin key (swa) cannot be deleted.")
  private String name = "";

  @Override
  public Integer call() throws IOException, InterruptedException {
    return admin.run(
        options,
        updater -> {
          if (!KeyDeletion.needsPerson(updater.ring())) {
            admin.confirmation().insist();
          }
          return KeyDeletion.apply(updater, name);
        });
  }
}
