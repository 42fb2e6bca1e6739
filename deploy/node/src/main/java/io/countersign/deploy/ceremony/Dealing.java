package io.countersign.deploy.ceremony;

import io.countersign.device.ceremony.SeatInput;
import io.countersign.device.ceremony.SeatTask;
import java.io.IOException;

/**
 * The dealer of a lead device. It generates and splits the keys in memory that is discarded
 * afterwards, because it has held a whole key (I1).
 */
@FunctionalInterface
public interface Dealing {
  /**
   * Deals the keys, and returns once the dealer's memory is gone.
   *
   * @throws IOException if dealing failed; the participant stops, and resumes when restarted
   */
  SeatInput deal(String lead, SeatTask task) throws IOException, InterruptedException;
}
