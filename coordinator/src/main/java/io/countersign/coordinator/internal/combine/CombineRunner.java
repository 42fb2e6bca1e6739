package io.countersign.coordinator.internal.combine;

import io.countersign.coordinator.internal.event.ResolvedRequest;
import io.countersign.protocol.engine.Engines;
import io.countersign.protocol.thresholdrsa.Blame;
import io.countersign.protocol.thresholdrsa.CheckFailed;
import io.countersign.protocol.thresholdrsa.CombineResult;
import io.countersign.protocol.thresholdrsa.Combiner;
import io.countersign.protocol.thresholdrsa.Culprit;
import io.countersign.protocol.thresholdrsa.FrostCombiner;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;

/**
 * Runs {@link CombineJob}s on a bounded pool of their own, because modular exponentiations are
 * slow.
 */
public final class CombineRunner {
  private final Executor executor;

  public CombineRunner(Executor executor) {
    this.executor = executor;
  }

  public CompletionStage<CombineOutcome> start(CombineJob job) {
    return CompletableFuture.supplyAsync(() -> run(job), executor);
  }

  /** Runs a job on the caller's thread. */
  public static CombineOutcome run(CombineJob job) {
    try {
      if (job instanceof CombineJob.Combine j) {
        return outcome(
            combiner(j.resolved(), j.offsets())
                .combine(j.header(), j.resolved().encoded(j.header()), j.partials()));
      }
      if (job instanceof CombineJob.Aggregate j) {
        return outcome(
            FrostCombiner.combine(
                j.resolved().record(),
                j.commitments(),
                j.partials(),
                Optional.of(j.resolved().content().orElseThrow())));
      }
      if (job instanceof CombineJob.Finish j) {
        return outcome(
            combiner(j.resolved(), /* offsets= */ false)
                .finish(j.header(), j.resolved().encoded(j.header()), j.hops()));
      }
      return blamed(job);
    } catch (CheckFailed e) {
      return e.culprit().isPresent()
          ? new CombineOutcome.Blamed(
              List.of(new Culprit(e.culprit().getAsInt(), e.check())), List.of())
          : new CombineOutcome.Broken(e.check() + ": " + e.detail());
    }
  }

  private static Combiner combiner(ResolvedRequest resolved, boolean offsets) {
    return new Combiner(resolved.record(), Engines.best().publicPower(), offsets);
  }

  private static CombineOutcome blamed(CombineJob job) {
    Blame blame;
    if (job instanceof CombineJob.Blame j) {
      blame =
          combiner(j.resolved(), j.offsets())
              .blame(j.header(), j.resolved().encoded(j.header()), j.partials(), j.proofs());
    } else if (job instanceof CombineJob.BlameHops j) {
      blame =
          combiner(j.resolved(), /* offsets= */ false)
              .blameHops(j.header(), j.resolved().encoded(j.header()), j.hops());
    } else {
      throw new IllegalStateException("no handler for " + job.getClass());
    }
    return new CombineOutcome.Blamed(blame.culprits(), blame.unproven());
  }

  private static CombineOutcome outcome(CombineResult result) {
    if (result instanceof CombineResult.Combined combined) {
      return new CombineOutcome.Combined(combined.signature());
    }
    if (result instanceof CombineResult.BadPartials bad) {
      return new CombineOutcome.Blamed(bad.culprits(), List.of());
    }
    if (result instanceof CombineResult.NeedsProofs) {
      return new CombineOutcome.NeedsProofs();
    }
    throw new IllegalStateException("no handler for " + result.getClass());
  }
}
