package io.countersign.deploy.cli.internal.backup;

import io.countersign.admin.internal.backup.Archive;
import io.countersign.admin.internal.backup.ShareCheck;
import io.countersign.deploy.cli.ExitCode;
import io.countersign.deploy.cli.internal.options.RingOptions;
import io.countersign.deploy.cli.internal.terminal.Console;
import io.countersign.protocol.evidence.Custody;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.internal.backup.CopyState;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code countersign backup verify}: proves backups without unpacking them. */
@Command(
    name = "verify",
    description = {
      "Prove backups without restoring them.",
      "Without cards, it checks that a file is intact, of this ring and not stale. With enough custodians' cards, it also decrypts it in memory and checks its shares against the record.",
      "Exit codes: 0 sound; 1 local error; 3 stale, foreign or too few cards; 6 damaged."
    },
    mixinStandardHelpOptions = true)
final class VerifyBackupCommand implements Callable<Integer> {
  @Mixin private RingOptions options = new RingOptions();
  @Mixin private KnownRing.Options trust = new KnownRing.Options();
  @Mixin private Custodians custodians = new Custodians();

  @Parameters(arity = "1..*", paramLabel = "FILE", description = "A backup.")
  private List<Path> paths = new ArrayList<>();

  /**
   * The result for one file.
   *
   * @param record the record by which it was judged
   * @param opened true if cards decrypted it
   */
  record Verified(
      String file,
      String fileFingerprint,
      String created,
      long record,
      CopyState copy,
      boolean opened,
      List<String> shares) {}

  @Override
  public Integer call() throws IOException, InterruptedException {
    List<BackupFile> files = BackupFile.read(paths);
    Ring ring = KnownRing.of(options, trust, files).ring();
    files.forEach(file -> Copies.requireRestorable(ring, file, trust.isPartial()));
    List<Verified> results = new ArrayList<>();
    for (Map.Entry<BackupFile, KeyPieces> one :
        custodians.pieces(files, options.isNonInteractive()).entrySet()) {
      BackupFile file = one.getKey();
      Custody.Copy copy = Copies.requireRestorable(ring, file, trust.isPartial());
      List<String> shares = List.of();
      if (custodians.isGiven()) {
        ShareCheck check = new ShareCheck();
        file.open(one.getValue().key(), content -> Archive.read(content, check));
        shares = check.require(copy.party(), CopyState.usableKeys(ring, copy));
      }
      results.add(
          new Verified(
              file.path().toString(),
              file.fingerprint(),
              file.header().time().toString(),
              ring.sequence(),
              CopyState.of(ring, copy),
              custodians.isGiven(),
              shares));
    }
    if (options.json()) {
      Console.json(results);
    } else {
      results.forEach(VerifyBackupCommand::print);
    }
    return ExitCode.DONE.code();
  }

  private static void print(Verified result) {
    Console.print(
        "%s: intact, signed by %s at %s, %s under record %d; %s"
            .formatted(
                result.file(),
                result.copy().party(),
                result.created(),
                result.copy().state(),
                result.record(),
                result.opened()
                    ? "it opens"
                    : "not opened, which takes %d of %s"
                        .formatted(
                            result.copy().need(), String.join(", ", result.copy().custodians()))));
    Console.print("  fingerprint " + result.fileFingerprint());
    result.shares().forEach(line -> Console.print("  " + line));
  }
}
