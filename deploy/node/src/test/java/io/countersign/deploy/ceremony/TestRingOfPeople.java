package io.countersign.deploy.ceremony;

import io.countersign.deploy.config.internal.EnrolmentFile;
import io.countersign.deploy.local.LocalPlan;
import io.countersign.deploy.local.RingFolder;
import io.countersign.deploy.local.RingPlan;
import io.countersign.device.ceremony.SeatWorker;
import io.countersign.protocol.ceremony.Board;
import io.countersign.protocol.ceremony.Plan;
import io.countersign.protocol.engine.Engines;
import io.countersign.protocol.engine.ScryptCost;
import io.countersign.protocol.evidence.AccessPolicy;
import io.countersign.protocol.thresholdrsa.InsecureTestPrimes;
import io.countersign.protocol.thresholdrsa.Octets;
import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** A test ring with well-known primes, whose approvers are people. Its admin key is locked. */
public final class TestRingOfPeople {
  private static final ScryptCost CHEAP = new ScryptCost(14, 8, 1);
  private static final SeatWorker.PrimeSource PRIMES =
      (key, bits, random) ->
          key.equals("swa") ? InsecureTestPrimes.first() : InsecureTestPrimes.second();

  private TestRingOfPeople() {}

  public static RingFolder make(Path home, RingPlan shape, List<EnrolmentFile> people)
      throws IOException, InterruptedException {
    return making(home, people)
        .make(
            shape,
            Optional.of(LocalPlan.Main.fresh(shape)),
            (ceremony, inside, plan) ->
                ceremony.run((empty, port) -> List.of(seats(inside, empty, port))));
  }

  private static RingMaking making(Path home, List<EnrolmentFile> people) {
    return new RingMaking(home, line -> {}, Clock.systemUTC())
        .approvedBy(
            people.stream()
                .map(one -> new AccessPolicy.Person(one.name(), "", "", one.jws()))
                .toList());
  }

  private static ParticipantGroup seats(Path home, Board empty, int port) {
    Plan plan = empty.plan();
    CeremonyFolder folder = CeremonyFolder.of(home, plan.ring());
    Dealing here =
        (lead, task) ->
            new SeatWorker(
                    plan, folder.places(plan, lead), Engines.best(), new SecureRandom(), PRIMES)
                .run(task);
    TypedAnswer told = TypedAnswer.elsewhere();
    SeatProcess process =
        new SeatProcess(
            empty,
            folder,
            told,
            here,
            line -> {},
            Clock.systemUTC(),
            Duration.ofMinutes(2),
            Octets.of(new byte[32]),
            CHEAP);
    return new InProcessGroup(process, told, plan.seats(), port);
  }
}
