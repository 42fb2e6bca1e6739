package io.countersign.deploy.ceremony;

import io.countersign.deploy.local.LocalPlan;
import io.countersign.deploy.local.MakingFolder;
import io.countersign.deploy.local.PrivateFiles;
import io.countersign.deploy.local.RingFolder;
import io.countersign.deploy.local.RingPlan;
import io.countersign.protocol.ceremony.CeremonyException;
import io.countersign.protocol.ceremony.Fault;
import io.countersign.protocol.ceremony.Plan;
import io.countersign.protocol.evidence.AccessPolicy;
import java.io.IOException;
import java.nio.channels.ClosedByInterruptException;
import java.nio.channels.FileLockInterruptionException;
import java.nio.file.Path;
import java.time.Clock;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/**
 * Creates the ring for {@code up}, {@code demo} and {@code ring create}, by running a {@link
 * LocalCeremony} with a generated plan. The roster needs no confirmation, because all its keys are
 * generated here. An interrupted run leaves nothing, and the next one starts over.
 */
public final class RingMaking {
  private static final Person ONE_FOR_ALL =
      roster -> CompletableFuture.completedFuture(Optional.empty());

  private final Path home;
  private final Consumer<String> say;
  private final Clock clock;
  private final UnaryOperator<String> hosts;
  private final List<AccessPolicy.Person> people;
  private final boolean hasDealer;
  private final UnaryOperator<Plan> change;

  /** Runs one ceremony. */
  @FunctionalInterface
  interface Run {
    /** Returns the fault that stopped the ceremony, or empty if the ring was created. */
    Optional<Fault> of(LocalCeremony ceremony, Path home, Plan plan)
        throws IOException, InterruptedException;
  }

  /**
   * @param home the home directory in which the ring is created
   * @param say receives progress messages
   */
  public RingMaking(Path home, Consumer<String> say, Clock clock) {
    this(
        home,
        say,
        clock,
        LocalPlan.LOOPBACK,
        List.of(),
        /* hasDealer= */ true,
        UnaryOperator.identity());
  }

  private RingMaking(
      Path home,
      Consumer<String> say,
      Clock clock,
      UnaryOperator<String> hosts,
      List<AccessPolicy.Person> people,
      boolean hasDealer,
      UnaryOperator<Plan> change) {
    this.change = change;
    this.hasDealer = hasDealer;
    this.people = List.copyOf(people);
    this.home = home;
    this.say = say;
    this.clock = clock;
    this.hosts = hosts;
  }

  /** Returns a copy that takes each party's host from a function of its name. */
  public RingMaking at(UnaryOperator<String> addresses) {
    return new RingMaking(home, say, clock, addresses, people, hasDealer, change);
  }

  /** Returns a copy whose rings have these people at every device, in place of machines. */
  public RingMaking approvedBy(List<AccessPolicy.Person> approvers) {
    return new RingMaking(home, say, clock, hosts, approvers, hasDealer, change);
  }

  /** Returns a copy whose rings have an Ed25519 admin key. */
  public RingMaking withoutDealer() {
    return new RingMaking(home, say, clock, hosts, people, /* hasDealer= */ false, change);
  }

  /** Returns a copy that changes each plan. */
  public RingMaking changing(UnaryOperator<Plan> change) {
    return new RingMaking(home, say, clock, hosts, people, hasDealer, change);
  }

  /**
   * Creates a ring, first waiting for any other process that is creating it.
   *
   * @throws java.nio.file.FileAlreadyExistsException if a ring of that name exists
   * @throws CeremonyException naming the party, if one violated the protocol
   */
  public RingFolder make(RingPlan shape, LocalPlan.Main main)
      throws IOException, InterruptedException {
    return make(
        shape, Optional.of(main), (ceremony, inside, plan) -> ceremony.run(/* apart= */ false));
  }

  RingFolder make(RingPlan shape, Optional<LocalPlan.Main> main, Run run)
      throws IOException, InterruptedException {
    RingFolder target = RingFolder.of(home, shape.ring());
    try (MakingFolder making = MakingFolder.begin(target, say)) {
      Plan plan =
          change.apply(
              hasDealer
                  ? LocalPlan.fresh(shape, main, people, clock.instant(), hosts)
                  : LocalPlan.withoutDealer(shape, main, people, clock.instant(), hosts));
      Path inside = making.home();
      Optional<Fault> fault =
          run.of(new LocalCeremony(inside, plan, ONE_FOR_ALL, say, clock), inside, plan);
      if (fault.isPresent()) {
        throw new CeremonyException(fault.get(), List.of());
      }
      Path records = Records.folder(home, plan);
      PrivateFiles.folder(records.resolveSibling(""));
      PrivateFiles.move(Records.folder(inside, plan), records);
      making.become(target);
      return target;
    } catch (ClosedByInterruptException | FileLockInterruptionException e) {
      InterruptedException interrupted =
          new InterruptedException("interrupted while creating the ring");
      interrupted.initCause(e);
      throw interrupted;
    }
  }
}
