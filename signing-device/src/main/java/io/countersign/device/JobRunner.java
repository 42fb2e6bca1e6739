package io.countersign.device;

import akka.actor.typed.DispatcherSelector;
import akka.actor.typed.javadsl.ActorContext;
import io.countersign.device.CoreMessage.Happened;
import io.countersign.device.CoreMessage.Prepared;
import io.countersign.device.internal.core.Effect;
import io.countersign.device.internal.core.Input;
import io.countersign.device.internal.core.Job;
import io.countersign.protocol.wire.Refusal;
import io.countersign.protocol.wire.Refusal.Code;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * Runs the core's jobs through {@link ShareSigner} on the compute dispatcher, and sends the results
 * to the device actor. While idle it precomputes the parts of proofs that do not depend on the
 * message. Confined to the device actor, except for the submitted tasks.
 */
final class JobRunner {
  private static final DispatcherSelector SLICES =
      DispatcherSelector.fromConfig("countersign.device.slice-dispatcher");

  private final ActorContext<CoreMessage> context;
  private final DeviceSetup setup;
  private final ShareSigner work;
  private final Executor compute;

  /** Number of jobs in progress. */
  private int computing;

  private boolean preparing;

  /**
   * True if it has worked ahead since the last job or tick. Doing so again would discard that work.
   */
  private boolean workedAhead;

  /** True if nothing is left to precompute until a proof has been used. */
  private boolean prepared;

  /**
   * @param compute the executor for exponentiations
   */
  JobRunner(
      ActorContext<CoreMessage> context,
      DeviceSetup setup,
      ShareLocks locks,
      NonceBook nonces,
      Executor compute) {
    this.context = context;
    this.setup = setup;
    this.work =
        new ShareSigner(
            setup.name(),
            setup.vault(),
            setup.identity(),
            setup.random(),
            setup.gate(),
            Optional.of(locks),
            nonces);
    this.compute = compute;
  }

  /** Starts a job. Its result arrives as {@link Input.Computed}. */
  void start(Job job) {
    computing++;
    prepared &= job.id().kind() == Job.Kind.PARTIAL;
    // A slice of an RSA key takes half a second, which a single request must not wait for.
    Executor thread =
        job instanceof Job.SlicePartials
            ? context.getSystem().dispatchers().lookup(SLICES)
            : compute;
    context.pipeToSelf(
        CompletableFuture.supplyAsync(() -> work.run(job), thread),
        (outcome, failure) ->
            new Happened(
                new Input.Computed(
                    job.id(), outcome(job, outcome, failure), setup.clock().instant())));
  }

  /**
   * Precomputes for a proof check while the votes and earlier hops are on their way. Skipped under
   * load.
   */
  void workAhead(Effect.ExpectProof expected) {
    if (computing == 0 && setup.limits().preparesProofs() && !workedAhead) {
      workedAhead = true;
      compute.execute(() -> work.expect(expected.header()));
    }
  }

  private Job.Outcome outcome(Job job, Job.@Nullable Outcome outcome, @Nullable Throwable failure) {
    if (outcome != null) {
      return outcome;
    }
    context
        .getSystem()
        .log()
        .error("request {}: {} was not computed", job.id().request(), job.id().kind(), failure);
    return new Job.Failed(
        Refusal.of(
            Code.NOT_READY,
            "compute",
            setup.name() + " failed to compute; its operator should check its error log"),
        0);
  }

  /** Notes that a job's result has been handled. */
  void ended() {
    computing--;
    workedAhead = false;
    prepareWhileIdle();
  }

  /** Resumes precomputation on a timer tick. */
  void tick() {
    workedAhead = false;
    prepared = false; // A new share may have been loaded.
    prepareWhileIdle();
  }

  /** Precomputes one proof, but only while no job runs. */
  private void prepareWhileIdle() {
    if (computing == 0 && !preparing && !prepared && setup.limits().preparesProofs()) {
      preparing = true;
      context.pipeToSelf(
          CompletableFuture.supplyAsync(work::prepare, compute),
          (more, failure) -> new Prepared(failure == null && more));
    }
  }

  /** Handles the end of a precomputation, and starts the next if there is one. */
  void prepared(Prepared made) {
    preparing = false;
    prepared = !made.more();
    prepareWhileIdle();
  }
}
