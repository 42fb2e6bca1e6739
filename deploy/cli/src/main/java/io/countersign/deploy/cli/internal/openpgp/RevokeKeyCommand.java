package io.countersign.deploy.cli.internal.openpgp;

import io.countersign.client.internal.openpgp.CertificateEdits;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code countersign key openpgp revoke}: revokes a subkey, or makes a revocation certificate. */
@Command(
    name = "revoke",
    description = {
      "Revoke a subkey, or make a revocation certificate.",
      "Without --subkey, the output is the revoked key. Keep it private until you need it.",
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
  private CertificateEdits.Cause cause = CertificateEdits.Cause.COMPROMISED;

  @Override
  public Integer call() throws IOException, InterruptedException {
    return options.run(key -> key.revoke(subkey, cause));
  }
}
