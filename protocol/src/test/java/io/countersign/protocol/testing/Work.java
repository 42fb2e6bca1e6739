package io.countersign.protocol.testing;

import com.sun.management.ThreadMXBean;
import java.lang.management.ManagementFactory;

/** Counts work as allocated bytes, which other load on the machine does not change. */
public final class Work {
  private Work() {}

  /** Returns the bytes that a task allocates once its classes are loaded. */
  public static long of(Runnable task) {
    ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    task.run();
    long before = threads.getCurrentThreadAllocatedBytes();
    task.run();
    return threads.getCurrentThreadAllocatedBytes() - before;
  }
}
