package io.countersign.device;

import akka.actor.typed.javadsl.ActorContext;
import io.countersign.device.CoreMessage.Happened;
import io.countersign.device.CoreMessage.Prepared;
import io.countersign.protocol.wire.Refusal;
import io.countersign.protocol.wire.Refusal.Code;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * Has the core's jobs done by {@link ShareWork}, apart from the device actor, which is told what
 * came of each. While there is none it has proofs prepared: what they need can be computed before
 * their statement is known. Thread: the device actor's, but for what the executor runs.
 */
final class JobRunner {
  private final ActorContext<CoreMessage> context;
  private final DeviceSetup setup;
  private final ShareWork work;
  private final Executor compute;

  /** Computations under way. */
  private int computing;

  private boolean preparing;

  /** Whether it worked ahead since the last job or tick: the next would throw that away. */
  private boolean workedAhead;

  /** Whether no proof can be prepared, until one was made. */
  private boolean prepared;

  /**
   * @param compute runs what takes long
   */
  JobRunner(ActorContext<CoreMessage> context, DeviceSetup setup, Executor compute) {
    this.context = context;
    this.setup = setup;
    this.work =
        new ShareWork(setup.name(), setup.vault(), setup.identity(), setup.random(), setup.gate());
    this.compute = compute;
  }

  /** Begins a job; {@link Input.Computed} tells its end. */
  void start(Job job) {
    computing++;
    prepared &= job instanceof Job.Partial;
    context.pipeToSelf(
        CompletableFuture.supplyAsync(() -> work.run(job), compute),
        (outcome, failure) ->
            new Happened(
                new Input.Computed(
                    job.id(), outcome(job, outcome, failure), setup.clock().instant())));
  }

  /** Beside the votes and the hops before; not under load, where it would only add to the work. */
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
    return new Job.NotMade(
        Refusal.of(
            Code.NOT_READY,
            "compute",
            setup.name() + " failed to compute; its operator finds why in its log of errors"),
        0);
  }

  /** A job is over, and what came of it was dealt with. */
  void ended() {
    computing--;
    workedAhead = false;
    prepareWhileIdle();
  }

  /** Time went on. */
  void tick() {
    workedAhead = false;
    prepared = false; // There may be another share.
    prepareWhileIdle();
  }

  /** A job comes first. */
  private void prepareWhileIdle() {
    if (computing == 0 && !preparing && !prepared && setup.limits().preparesProofs()) {
      preparing = true;
      context.pipeToSelf(
          CompletableFuture.supplyAsync(work::prepare, compute),
          (more, failure) -> new Prepared(failure == null && more));
    }
  }

  /** A proof was prepared, or none could be. */
  void prepared(Prepared made) {
    preparing = false;
    prepared = !made.more();
    prepareWhileIdle();
  }
}
