package io.countersign.coordinator.internal.replication;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Says which of a coordinator's files the {@link Scrubber} checks, and when, and what follows from
 * damage to the journal's file.
 *
 * @param stopNode makes the node restart, with a cause
 */
record StorageChecks(
    CoordinatorGroup.Setup setup,
    MemberLifecycle lifecycle,
    JournalRepairer repairer,
    CheckedValues values,
    PeerFiles peers,
    DiskHealth disk,
    Consumer<IOException> stopNode) {

  /** Returns a scrubber that runs all checks. The caller starts it. */
  Scrubber scrubber(Duration interval) {
    return new Scrubber(
        interval,
        setup.replica().journal()::length,
        List.of(
            whileReplicated(_ -> repairer.checkLength(this::onJournalDamage)),
            _ -> lifecycle.repairFiles()),
        List.of(
            whileReplicated(repairer::checkFrames),
            lifecycle::checkLog,
            pace -> setup.spareRecords().check(pace, disk),
            whileReplicated(values::checkAll),
            whileReplicated(new ArchiveCheck(peers, disk))));
  }

  /** Skips a check while the files are not yet the group's, or are about to be replaced. */
  private Scrubber.Check whileReplicated(Scrubber.Check check) {
    return pace -> {
      Optional<RaftMember> member = lifecycle.running().map(RunningMember::member);
      if (member.filter(it -> it.hasCheckpoint() && !it.isInstallingCopy()).isPresent()) {
        check.run(pace);
      }
    };
  }

  /**
   * Marks the journal as damaged, so that the member stops voting and copies another's. A ring's
   * only coordinator has no other journal, so it keeps this one and restarts.
   */
  void onJournalDamage(String damage) {
    if (peers.others().get().isEmpty()) {
      stopNode.accept(new IOException(damage));
      return;
    }
    try {
      setup.folder().markDamaged(damage);
    } catch (IOException e) {
      stopNode.accept(e);
    }
  }
}
