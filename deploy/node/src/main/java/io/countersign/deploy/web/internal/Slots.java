package io.countersign.deploy.web.internal;

import java.net.InetAddress;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/** A limited resource, of which one address may take only a part. Thread-safe. */
final class Slots {
  private final int total;
  private final int perAddress;
  private final List<InetAddress> taken = new ArrayList<>();

  Slots(int total, int perAddress) {
    this.total = total;
    this.perAddress = perAddress;
  }

  synchronized boolean take(InetAddress caller) {
    if (taken.size() >= total || Collections.frequency(taken, caller) >= perAddress) {
      return false;
    }
    taken.add(caller);
    return true;
  }

  synchronized void release(InetAddress caller) {
    taken.remove(caller);
  }
}
