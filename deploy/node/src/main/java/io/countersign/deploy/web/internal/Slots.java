package io.countersign.deploy.web.internal;

import io.countersign.web.internal.Origin;
import java.net.InetAddress;
import java.util.HashMap;
import java.util.Map;

/** A limited resource, of which one address may take only a part. Thread-safe. */
public final class Slots {
  private final int perAddress;
  private final Map<String, Integer> taken = new HashMap<>();
  private int free;

  public Slots(int total, int perAddress) {
    this.free = total;
    this.perAddress = perAddress;
  }

  public synchronized boolean take(InetAddress caller) {
    if (isFull() || heldBy(caller) >= perAddress) {
      return false;
    }
    taken.merge(Origin.of(caller, false).network(), 1, Integer::sum);
    free--;
    return true;
  }

  /** Gives back a slot that the caller has taken. */
  public synchronized void release(InetAddress caller) {
    String network = Origin.of(caller, false).network();
    taken.merge(network, -1, Integer::sum);
    taken.remove(network, 0);
    free++;
  }

  synchronized boolean isFull() {
    return free == 0;
  }

  synchronized int heldBy(InetAddress caller) {
    return taken.getOrDefault(Origin.of(caller, false).network(), 0);
  }
}
