package io.countersign.coordinator.internal.combine;

import io.countersign.coordinator.internal.event.ResolvedRequest;
import io.countersign.protocol.thresholdrsa.Hop;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.PartialSignature;
import io.countersign.protocol.thresholdrsa.ProofOfCorrectness;
import io.countersign.protocol.thresholdrsa.SessionHeader;
import java.util.List;
import java.util.Map;

/** A computation over the values that the devices returned in one attempt. Needs no secret. */
public sealed interface CombineJob {
  /** Combines partial signatures. */
  record Combine(
      ResolvedRequest resolved,
      SessionHeader header,
      List<PartialSignature> partials,
      boolean offsets)
      implements CombineJob {}

  /** Finds the devices that gave a wrong partial signature. */
  record Blame(
      ResolvedRequest resolved,
      SessionHeader header,
      List<PartialSignature> partials,
      Map<Integer, ProofOfCorrectness> proofs,
      boolean offsets)
      implements CombineJob {}

  /** Combines the partial signatures of an Ed25519 key, or finds the wrong ones. */
  record Aggregate(
      ResolvedRequest resolved, Map<Integer, Octets> commitments, Map<Integer, Octets> partials)
      implements CombineJob {}

  /**
   * Combines the signature of each entry of a slice, up to the first with a wrong value.
   *
   * @param commitments by device; none for an RSA key
   * @param values by device, one for each entry
   */
  record CombineSlice(
      ResolvedRequest resolved,
      int attempt,
      SessionHeader header,
      Map<Integer, Octets> commitments,
      Map<Integer, List<Octets>> values,
      boolean offsets)
      implements CombineJob {}

  /** Finishes a serial chain. */
  record Finish(ResolvedRequest resolved, SessionHeader header, List<Hop> hops)
      implements CombineJob {}

  /** Finds the devices that gave a wrong hop. */
  record BlameHops(ResolvedRequest resolved, SessionHeader header, List<Hop> hops)
      implements CombineJob {}
}
