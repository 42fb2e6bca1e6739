package io.countersign.deploy.cli.internal.openpgp;

import io.countersign.client.internal.openpgp.CertificateEdits;
import io.countersign.deploy.cli.CommandFailure;
import io.countersign.deploy.cli.ExitCode;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * {@code countersign key openpgp revoke}: revokes a subkey or user ID, or makes a revocation
 * certificate.
 */
@Command(
    name = "revoke",
    description = {
      "Revoke a subkey, a user ID or the whole key.",
      "Without --subkey or --user-id, the output is the revoked key. Keep it private until you need it: the ring has no copy.",
      UpkeepOptions.WAITING,
      "Example: countersign key openpgp revoke release.asc --subkey nightly --reason superseded -o new.asc"
    },
    mixinStandardHelpOptions = true)
final class RevokeKeyCommand implements Callable<Integer> {
  @Mixin private UpkeepOptions options = new UpkeepOptions();

  @Option(
      names = "--subkey",
      paramLabel = "KEY",
      description =
          "A subkey in place of the primary key: its name in the ring, or its fingerprint.")
  private Optional<String> subkey = Optional.empty();

  @Option(
      names = "--reason",
      paramLabel = "superseded|retired|compromised",
      description = "Why (default: compromised, which also voids earlier signatures).")
  private Optional<CertificateEdits.Cause> cause = Optional.empty();

  @Option(
      names = "--user-id",
      paramLabel = "TEXT",
      description = "A whole user ID in place of a key.")
  private Optional<String> userId = Optional.empty();

  @Override
  public Integer call() throws IOException, InterruptedException {
    if (userId.isEmpty()) {
      return options.run(
          key -> key.revoke(subkey, cause.orElse(CertificateEdits.Cause.COMPROMISED)));
    }
    if (subkey.isPresent() || cause.isPresent()) {
      throw new CommandFailure(
          ExitCode.LOCAL, "--subkey and --reason are for keys: leave them out with --user-id");
    }
    return options.run(key -> key.revokeUserId(userId.get()));
  }
}
