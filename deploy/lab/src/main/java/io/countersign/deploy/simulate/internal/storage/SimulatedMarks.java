package io.countersign.deploy.simulate.internal.storage;

import io.countersign.deploy.simulate.internal.runtime.TaskQueue;
import io.countersign.device.MarkStore;
import io.countersign.protocol.guard.Mark;
import java.io.IOException;
import java.util.concurrent.ExecutorService;

/** Stores a guard's mark (its persisted heartbeat state) on the simulated disk. */
public final class SimulatedMarks implements MarkStore {
  private final String device;
  private final SimulatedDisk.Mount disk;

  public SimulatedMarks(String device, SimulatedDisk.Mount disk) {
    this.device = device;
    this.disk = disk;
  }

  @Override
  public Mark read() throws IOException {
    return disk.mark().orElseThrow(() -> new IOException("the mark of " + device + " is lost"));
  }

  @Override
  public void save(Mark mark) throws IOException {
    disk.save(mark);
  }

  @Override
  public ExecutorService thread() {
    return new TaskQueue(disk.writer()::execute);
  }
}
