package io.countersign.deploy.cli.internal.backup;

import io.countersign.admin.internal.backup.BackupTrust;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Option;

/** The options that say which ring to trust, and bring its later records. */
final class TrustOptions {
  @Option(
      names = "--fingerprint",
      paramLabel = "HEX",
      description =
          "A file's fingerprint as 'backup' printed it, once for each file; or the ring's. A machine that does not know the ring needs either.")
  private List<String> fingerprints = new ArrayList<>();

  @Option(
      names = "--welcome",
      paramLabel = "FILE",
      description =
          "A file of 'node welcome' with the ring's latest records, for a machine without a requester.")
  private Optional<Path> welcome = Optional.empty();

  @Option(
      names = "--partial",
      description = "Accept a device's backup that is stale for some of its keys.")
  private boolean partial;

  BackupTrust value() {
    return new BackupTrust(fingerprints, welcome, partial);
  }
}
