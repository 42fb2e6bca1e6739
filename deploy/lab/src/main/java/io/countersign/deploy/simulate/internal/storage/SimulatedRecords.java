package io.countersign.deploy.simulate.internal.storage;

import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.wire.RecordTaker;
import java.io.IOException;
import java.util.Optional;

/** Stores the configuration records after record 0 on a node's simulated disk. */
public record SimulatedRecords(SimulatedDisk.Mount disk) implements RecordTaker.Keeper {
  @Override
  public void keep(Ring.Next next) throws IOException {
    disk.reach(SimulatedDisk.Step.BEFORE_RECORD, next.text());
    disk.require(true);
    disk.records().put(next.sequence(), next.text());
    disk.reach(SimulatedDisk.Step.AFTER_RECORD, next.text());
  }

  @Override
  public Optional<String> text(long sequence) {
    return Optional.ofNullable(disk.records().get(sequence));
  }
}
