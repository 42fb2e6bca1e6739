package io.countersign.deploy.ceremony;

import io.countersign.deploy.config.Endpoint;
import io.countersign.device.ceremony.SeatWorker;
import io.countersign.protocol.ceremony.Board;
import io.countersign.protocol.ceremony.Fault;
import io.countersign.protocol.ceremony.Plan;
import io.countersign.protocol.ceremony.PlanKey;
import io.countersign.protocol.engine.Engines;
import io.countersign.protocol.engine.ScryptCost;
import io.countersign.protocol.evidence.Jws;
import io.countersign.protocol.thresholdrsa.InsecureTestPrimes;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.SafePrimes;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** A whole ceremony like {@link LocalCeremony}, without child processes. */
@SuppressWarnings("AddressSelection") // A literal address has no alternatives.
final class CeremonyInOneProcess {
  private static final Octets SOFTWARE = Octets.ofHex("07".repeat(32));
  private static final List<Supplier<SafePrimes>> PRIMES =
      List.of(InsecureTestPrimes::first, InsecureTestPrimes::second, InsecureTestPrimes::third);

  private CeremonyInOneProcess() {}

  /** Creates the ring of a plan with at most three 2048-bit keys, from well-known primes. */
  static Optional<Fault> make(Path home, Plan plan) throws IOException, InterruptedException {
    return make(home, plan, Optional.empty());
  }

  /** Like {@link #make(Path, Plan)}, with the card of the temporary administrator. */
  static Optional<Fault> make(Path home, Plan plan, Optional<Jws.Signer> card)
      throws IOException, InterruptedException {
    return make(home, plan, card, /* bringCards= */ true);
  }

  private static Optional<Fault> make(
      Path home, Plan plan, Optional<Jws.Signer> card, boolean bringCards)
      throws IOException, InterruptedException {
    InetSocketAddress any = new InetSocketAddress("127.0.0.1", 0);
    CeremonyFolder folder = CeremonyFolder.of(home, plan.ring());
    try (TableRun table =
        TableRun.begin(plan, card, folder, any, roster -> {}, line -> {}, Clock.systemUTC())) {
      if (bringCards) {
        BroughtCards.give(folder, plan);
      }
      return join(home, plan, table.port());
    }
  }

  /** Like {@link #make(Path, Plan)}, but the ceremony generates the agents' cards. */
  static Optional<Fault> makeWithNewCards(Path home, Plan plan)
      throws IOException, InterruptedException {
    return make(home, plan, Optional.empty(), /* bringCards= */ false);
  }

  /** Takes all seats at a table that has begun the ceremony in the same home directory. */
  static Optional<Fault> join(Path home, Plan plan, int port)
      throws IOException, InterruptedException {
    Clock clock = Clock.systemUTC();
    CeremonyFolder folder = CeremonyFolder.of(home, plan.ring());
    List<String> keys = plan.keys().stream().map(PlanKey::name).toList();
    Dealing here =
        (lead, task) ->
            new SeatWorker(
                    plan,
                    folder.places(plan, lead),
                    Engines.best(),
                    new SecureRandom(),
                    (key, bits, mixed) -> PRIMES.get(keys.indexOf(key)).get())
                .run(task);
    try (SeatProcess seats =
        new SeatProcess(
            Board.of(plan),
            folder,
            roster -> CompletableFuture.completedFuture(Optional.empty()),
            here,
            line -> {},
            clock,
            Duration.ofMinutes(1),
            SOFTWARE,
            new ScryptCost(14, 8, 1))) {
      return seats.run(plan.seats(), new Endpoint("127.0.0.1", port));
    }
  }
}
