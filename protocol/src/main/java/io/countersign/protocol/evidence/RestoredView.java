package io.countersign.protocol.evidence;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.countersign.protocol.evidence.internal.form.MayLack;
import io.countersign.protocol.evidence.internal.form.ReadsUpTo;
import io.countersign.protocol.thresholdrsa.Octets;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The parts of a {@link RingView} that a state file stores. The view builds its indexes from them.
 */
record RestoredView(
    Head head,
    Configuration content,
    List<Octets> hashes,
    Map<String, Ring.KeySet> keys,
    List<Ring.KeySet> replaced,
    RingPast past,
    Continuity continuity) {
  static final int VERSION = 1;

  /**
   * @param settled see {@link RingView#settled}
   * @param setApart see {@link RingPast}, also for {@code offsetsFrom}
   * @param hashes the hashes of all records, concatenated for storage
   */
  @ReadsUpTo(RestoredView.VERSION)
  @MayLack("offsetsFrom")
  record Head(
      String type,
      int v,
      int formatVersion,
      long settled,
      PendingChanges pending,
      List<String> setApart,
      Octets hashes,
      @JsonInclude(JsonInclude.Include.NON_EMPTY) @Nullable Map<String, Integer> offsetsFrom) {}
}
