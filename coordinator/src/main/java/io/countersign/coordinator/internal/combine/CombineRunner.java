package io.countersign.coordinator.internal.combine;

import io.countersign.coordinator.internal.event.ResolvedRequest;
import io.countersign.protocol.engine.Engines;
import io.countersign.protocol.evidence.internal.key.Contributions;
import io.countersign.protocol.evidence.internal.key.KeyType;
import io.countersign.protocol.thresholdrsa.Blame;
import io.countersign.protocol.thresholdrsa.CheckFailed;
import io.countersign.protocol.thresholdrsa.CombineResult;
import io.countersign.protocol.thresholdrsa.Combiner;
import io.countersign.protocol.thresholdrsa.Culprit;
import io.countersign.protocol.thresholdrsa.FrostCombiner;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.PartialSignature;
import io.countersign.protocol.thresholdrsa.PublicRecord;
import io.countersign.protocol.thresholdrsa.SessionHeader;
import io.countersign.protocol.thresholdrsa.Signature;
import io.countersign.protocol.thresholdrsa.SliceEntries;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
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
      if (job instanceof CombineJob.CombineSlice j) {
        return combine(j);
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

  private static CombineOutcome combine(CombineJob.CombineSlice job) {
    ResolvedRequest resolved = job.resolved();
    List<Optional<Octets>> documents =
        resolved.slice().orElseThrow().documents(resolved.content().orElseThrow());
    List<Signature> signatures = new ArrayList<>();
    for (int entry = 0; entry < documents.size(); entry++) {
      CombineResult result = combine(job, entry, documents.get(entry));
      if (!(result instanceof CombineResult.Combined(Signature signature))) {
        return result instanceof CombineResult.NeedsProofs
            ? new CombineOutcome.NeedsProofs(entry)
            : outcome(result);
      }
      signatures.add(signature);
    }
    return new CombineOutcome.Combined(signatures);
  }

  private static CombineResult combine(
      CombineJob.CombineSlice job, int entry, Optional<Octets> document) {
    PublicRecord record = job.resolved().record();
    Map<Integer, Octets> values = new TreeMap<>();
    job.values().forEach((device, all) -> values.put(device, all.get(entry)));
    if (KeyType.of(record.family()).needsNonces()) {
      return SliceEntries.combine(
          record, Contributions.ofEntry(job.commitments(), entry), values, document.orElseThrow());
    }
    SessionHeader header = job.resolved().header(job.attempt(), job.header(), entry);
    List<PartialSignature> partials = new ArrayList<>();
    values.forEach((device, y) -> partials.add(PartialSignature.decode(record, device, y)));
    return combiner(job.resolved(), job.offsets()).combine(header, record.encode(header), partials);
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
      return new CombineOutcome.Combined(List.of(combined.signature()));
    }
    if (result instanceof CombineResult.BadPartials bad) {
      return new CombineOutcome.Blamed(bad.culprits(), List.of());
    }
    if (result instanceof CombineResult.NeedsProofs) {
      return new CombineOutcome.NeedsProofs(0);
    }
    throw new IllegalStateException("no handler for " + result.getClass());
  }
}
