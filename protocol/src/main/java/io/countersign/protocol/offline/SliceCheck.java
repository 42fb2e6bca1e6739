package io.countersign.protocol.offline;

import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.evidence.internal.form.Memo;
import io.countersign.protocol.evidence.internal.request.Slice;
import io.countersign.protocol.thresholdrsa.HeaderHash;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.Signature;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Verifies what the evidence of all entries of a slice has in common: the devices' votes and
 * receipts. It also keeps the approvers that the first entry's check found. The latest results are
 * cached, so a release costs these checks once for each slice.
 */
final class SliceCheck {
  private static final Memo<Shared, SliceCheck> CHECKED = new Memo<>(16, SliceCheck::new);

  private final AttemptCheck attempt;
  private final List<Integer> slots;
  private final List<Octets> stated;
  private @Nullable Map<String, List<EvidenceReport.Approver>> approvers;

  /**
   * The inputs of the check. The file has no records, list or slot. A ring can grow in place, hence
   * its sequence. Hashing the id alone is enough, and fast.
   */
  private record Shared(
      Ring ring, long sequence, Ring.KeySet key, SignedRequest order, EvidenceFile file) {
    @Override
    public int hashCode() {
      return order.id().hashCode();
    }
  }

  private SliceCheck(Shared shared) {
    slots = Slice.slots(shared.order().request());
    attempt =
        new AttemptCheck(
            shared.ring(), shared.key(), shared.order(), shared.file(), OptionalInt.empty());
    attempt.requireVotes(HeaderHash.LENGTH);
    stated = attempt.receipts(slots.size());
  }

  /** Checks the attempt of an order that fits its batch. */
  static SliceCheck of(Ring ring, Ring.KeySet key, SignedRequest order, EvidenceFile file) {
    var bare =
        new EvidenceFile(
            file.type(),
            EvidenceFile.VERSION,
            List.of(),
            file.use().orElseThrow().parent(),
            file.attempt(),
            file.mode(),
            file.row(),
            file.signers(),
            file.log());
    return CHECKED.of(new Shared(ring, ring.sequence(), key, order, bare));
  }

  AttemptCheck attempt() {
    return attempt;
  }

  /** Returns the approvers who count for all entries, which the first caller finds. */
  synchronized Map<String, List<EvidenceReport.Approver>> approvers(
      Supplier<Map<String, List<EvidenceReport.Approver>>> check) {
    if (approvers == null) {
      approvers = check.get();
    }
    return approvers;
  }

  /** Verifies that a signature is the one that the devices made for the entry in a slot. */
  Signature signature(int slot, SigningRequest entry, Subject document, Octets signature) {
    return attempt.entrySignature(
        entry, () -> stated.get(slots.indexOf(slot)), document, signature);
  }
}
