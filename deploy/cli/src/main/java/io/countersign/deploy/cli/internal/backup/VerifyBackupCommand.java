package io.countersign.deploy.cli.internal.backup;

import io.countersign.admin.internal.backup.VerifiedBackup;
import io.countersign.deploy.cli.ExitCode;
import io.countersign.deploy.cli.internal.options.RingOptions;
import io.countersign.deploy.cli.internal.terminal.Console;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code countersign backup verify}: proves backups without unpacking them. */
@Command(
    name = "verify",
    description = {
      "Prove backups without restoring them.",
      "Without cards, it checks that a file is intact, of this ring and not stale. With enough custodians' cards, it also decrypts it in memory and checks its shares against the record. On the machine of its member or of a requester, it confirms the copy with a receipt.",
      "Exit codes: 0 sound; 1 local error; 3 stale, foreign or too few cards; 6 damaged."
    },
    mixinStandardHelpOptions = true)
final class VerifyBackupCommand implements Callable<Integer> {
  @Mixin private RingOptions options = new RingOptions();
  @Mixin private TrustOptions trust = new TrustOptions();
  @Mixin private Custodians custodians = new Custodians();

  @Parameters(arity = "1..*", paramLabel = "FILE", description = "A backup.")
  private List<Path> paths = new ArrayList<>();

  @Override
  public Integer call() throws IOException, InterruptedException {
    options.defaultToOnlyRing();
    List<VerifiedBackup> results =
        VerifiedBackup.of(
            options.home(),
            options.ring(),
            trust.value(),
            paths,
            custodians.cards(options.isNonInteractive()),
            Console::say);
    if (options.json()) {
      Console.json(results);
    } else {
      results.forEach(VerifyBackupCommand::print);
    }
    return ExitCode.DONE.code();
  }

  private static void print(VerifiedBackup result) {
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
