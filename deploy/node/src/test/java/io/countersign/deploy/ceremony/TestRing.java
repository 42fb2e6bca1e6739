package io.countersign.deploy.ceremony;

import io.countersign.deploy.local.LocalPlan;
import io.countersign.deploy.local.RingFolder;
import io.countersign.deploy.local.RingPlan;
import io.countersign.protocol.engine.ScryptCost;
import io.countersign.protocol.thresholdrsa.InsecureTestPrimes;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import java.util.Optional;

/** Test rings with well-known primes. Everything else is generated as usual. */
public final class TestRing {
  private static final ScryptCost CHEAP = new ScryptCost(14, 8, 1);

  private TestRing() {}

  public static RingFolder make(Path home, RingPlan shape)
      throws IOException, InterruptedException {
    return new ThrowAwayMaking(
            (key, bits, random) ->
                key.equals("swa") ? InsecureTestPrimes.first() : InsecureTestPrimes.second(),
            CHEAP,
            line -> {},
            Clock.systemUTC())
        .make(home, shape, Optional.of(LocalPlan.Main.fresh(shape)));
  }
}
