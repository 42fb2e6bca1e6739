package io.countersign.deploy.guards;

import io.countersign.protocol.testing.TestRing;
import java.util.Random;

/**
 * Tests replay, reflection, reordering, retargeting and other keyless tampering with envelopes.
 * Half of the tries target an opener with simulated time and restarts, half a running device
 * through the wire format. Honest messages in between must still be accepted. Arguments: the number
 * of tries and the seed.
 */
public final class Replay {
  private Replay() {}

  public static void main(String[] args) throws Exception {
    int tries = Integer.parseInt(args[0]);
    long seed = Long.parseLong(args[1]);
    TestRing ring = TestRing.of(2, 3, 2, 2);
    Tally tally = new Tally();
    new OpenerAttack(ring, new Random(seed), tally).run(tries - tries / 2);
    try (DeviceAttack device = new DeviceAttack(ring, new Random(seed + 1), tally)) {
      device.run(tries / 2);
    }
    tally.print();
    System.exit(tally.passed(tries) ? 0 : 1);
  }
}
