package io.countersign.device.internal.guard;

import java.io.Closeable;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.slf4j.Logger;

/** The listeners, timer and writer that are closed when a guard stops. Not thread-safe. */
public final class GuardResources implements Closeable {
  private final List<Closeable> all = new ArrayList<>();
  private final Logger log;

  public GuardResources(Logger log) {
    this.log = log;
  }

  public void add(Closeable one) {
    all.add(one);
  }

  /** Closes all resources, even if one fails. */
  @Override
  public void close() {
    for (Closeable one : all) {
      try {
        one.close();
      } catch (IOException e) {
        log.warn("a resource of the guard could not be closed", e);
      }
    }
  }
}
