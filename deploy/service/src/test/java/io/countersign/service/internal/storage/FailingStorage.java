package io.countersign.service.internal.storage;

import java.util.List;
import java.util.Optional;

/** Rows in memory that can be away, and whose process can end before a write. */
public final class FailingStorage extends MemoryStorage {
  /** The end of the process. */
  public static final class Crash extends Error {
    private static final long serialVersionUID = 1;
  }

  private final boolean shared;
  public volatile boolean away;

  /** The writes that succeed before a crash. It never comes while this is negative. */
  public int writesLeft = -1;

  public FailingStorage(boolean shared) {
    this.shared = shared;
  }

  public FailingStorage copy(boolean asShared) {
    FailingStorage copy = new FailingStorage(asShared);
    copy.rows.putAll(rows);
    return copy;
  }

  private void requireThere() {
    if (away) {
      throw new StorageException("the database is away", null);
    }
  }

  @Override
  public Optional<Row> get(String name) {
    requireThere();
    return super.get(name);
  }

  @Override
  public List<Row> list(String prefix) {
    requireThere();
    return super.list(prefix);
  }

  @Override
  public synchronized boolean put(String name, long expected, byte[] value) {
    requireThere();
    if (writesLeft-- == 0) {
      throw new Crash();
    }
    return super.put(name, expected, value);
  }

  @Override
  public boolean shared() {
    return shared;
  }
}
