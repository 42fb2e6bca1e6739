package io.countersign.deploy.ceremony;

import io.countersign.device.ceremony.SeatInput;
import io.countersign.device.ceremony.SeatTask;
import java.io.IOException;

/** Deals the keys for the lead's seat, where memory that has seen a whole key is not kept (I1). */
@FunctionalInterface
public interface Dealing {
  /**
   * Has the keys dealt; returns once that memory is gone.
   *
   * @throws IOException if it failed: the seat stops, and goes on when it is started again
   * @throws InterruptedException if the caller was interrupted
   */
  SeatInput deal(String lead, SeatTask task) throws IOException, InterruptedException;
}
