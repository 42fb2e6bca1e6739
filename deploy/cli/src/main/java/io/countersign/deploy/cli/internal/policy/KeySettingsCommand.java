package io.countersign.deploy.cli.internal.policy;

import io.countersign.admin.internal.changes.RingUpdater;
import io.countersign.admin.internal.changes.policy.Names;
import io.countersign.admin.internal.changes.policy.Overview;
import io.countersign.admin.internal.changes.policy.PolicyChanges;
import io.countersign.admin.internal.hosts.survey.LateLocks;
import io.countersign.deploy.cli.ExitCode;
import io.countersign.deploy.cli.internal.change.ChangeOptions;
import io.countersign.deploy.cli.internal.options.RingOptions;
import io.countersign.deploy.cli.internal.options.UnlockOption;
import io.countersign.protocol.evidence.Ring;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code countersign key settings}: shows or sets how approvals for a key count. */
@Command(
    name = "settings",
    description = {
      "Show or set a key's approval and unlock settings.",
      "Settings that are not named stay as they are. Without options, they are shown.",
      "Example: countersign key settings release --veto --no-self-approval",
      ChangeOptions.EXITS
    },
    mixinStandardHelpOptions = true)
public final class KeySettingsCommand implements Callable<Integer> {
  @Mixin private RingOptions options = new RingOptions();
  @Mixin private ChangeOptions change = new ChangeOptions();

  @Parameters(index = "0", paramLabel = "KEY", description = "The key.")
  private String key = "";

  @Option(
      names = "--self-approval",
      negatable = true,
      description = "A person counts for their own requester's requests.")
  private Optional<Boolean> selfApproval = Optional.empty();

  @Option(names = "--veto", negatable = true, description = "One person's refusal ends a request.")
  private Optional<Boolean> veto = Optional.empty();

  @Option(
      names = "--chained",
      negatable = true,
      description = "Each approval at a device also signs the one before it.")
  private Optional<Boolean> chained = Optional.empty();

  @Option(
      names = "--owner-consent",
      negatable = true,
      description = "The key's own approvers must consent to changes that widen access to it.")
  private Optional<Boolean> ownerConsent = Optional.empty();

  @Mixin private UnlockOption unlock = new UnlockOption();

  @Override
  public Integer call() throws IOException, InterruptedException {
    PolicyChanges.Settings wanted =
        new PolicyChanges.Settings(selfApproval, veto, chained, ownerConsent);
    try (RingUpdater updater = change.open(options)) {
      if (wanted.isEmpty() && unlock.mode().isEmpty()) {
        MembersCommand.print(
            Overview.of(updater.ring()).onlyKey(Names.key(updater.ring(), key).name()), options);
        return ExitCode.DONE.code();
      }
      Ring.KeySet named = Names.key(updater.ring(), key);
      if (unlock.locks() && !updater.ring().policy().custody().isLocked(named.name())) {
        new LateLocks(updater.folder()).note(named);
        updater.progress(
            "Earlier backups and disk snapshots keep the shares unlocked. Afterwards run: countersign key refresh "
                + named.name());
      }
      return options.report(
          updater.apply(
              ring ->
                  unlock.addTo(
                      PolicyChanges.settings(ring, key, wanted), Names.key(ring, key).name()),
              "key " + key + " has these settings"));
    }
  }
}
