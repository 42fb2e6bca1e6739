package io.countersign.service.internal.storage;

import io.countersign.protocol.thresholdrsa.Octets;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.concurrent.ConcurrentSkipListMap;

/** Rows in memory, which a test may change at will and give to several servers. */
public class MemoryStorage implements Storage {
  public final NavigableMap<String, Row> rows = new ConcurrentSkipListMap<>();

  @Override
  public Optional<Row> get(String name) {
    return Optional.ofNullable(rows.get(name));
  }

  @Override
  public List<Row> list(String prefix) {
    return rows.values().stream().filter(row -> row.name().startsWith(prefix)).toList();
  }

  @Override
  public synchronized boolean put(String name, long expected, byte[] value) {
    Row before = rows.get(name);
    if ((before == null ? 0 : before.version()) != expected) {
      return false;
    }
    rows.put(name, new Row(name, expected + 1, Octets.of(value)));
    return true;
  }

  @Override
  public synchronized boolean delete(String name, long expected) {
    Row before = rows.get(name);
    return before != null && before.version() == expected && rows.remove(name, before);
  }

  @Override
  public boolean shared() {
    return true;
  }

  @Override
  public void close() {}
}
