package io.countersign.deploy.cli.internal.backup;

import io.countersign.admin.Listener;
import io.countersign.admin.internal.backup.Ticket;
import io.countersign.admin.internal.backup.restoring.RestoreRecord;
import io.countersign.admin.internal.session.Proposer;
import io.countersign.deploy.cli.internal.change.ChangeTerms;
import io.countersign.deploy.cli.internal.options.RingOptions;
import io.countersign.deploy.cli.internal.terminal.Console;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The options of the record that lists restores. */
final class RestoreRecordOptions {
  @Mixin private ChangeTerms change = new ChangeTerms();

  @Option(
      names = "--no-refresh",
      description = "Keep the shares, and with them the other devices' backups.")
  private boolean noRefresh;

  private boolean unattended;

  /** Lets the restore and its record go ahead with nobody at the terminal. */
  void unattended() {
    unattended = true;
  }

  /** Acts as {@code --no-refresh} does. */
  void keepShares() {
    noRefresh = true;
  }

  /** Returns the step that finishes these restores elsewhere. */
  String next(List<Ticket> tickets) {
    return RestoreRecord.next(tickets, !noRefresh);
  }

  /** Returns the listener of the restore itself, which no approver decides. */
  Listener listener(RingOptions options) {
    return unattended ? Console::say : change.confirmation().listener(options.isNonInteractive());
  }

  /** Has the record signed, and returns the exit code. */
  int sign(RingOptions options, Optional<Proposer> proposer, List<Ticket> tickets)
      throws IOException, InterruptedException {
    return options.report(
        RestoreRecord.sign(
            proposer.map(Proposer::folder).orElseGet(options::existing),
            change.settings().by(proposer),
            unattended ? Console::say : change.confirmation().advisory(options.isNonInteractive()),
            tickets,
            !noRefresh));
  }
}
