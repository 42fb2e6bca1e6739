package io.countersign.device.internal.reshare;

import io.countersign.protocol.evidence.KeyEpochs;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.internal.ReshareOrder;
import io.countersign.protocol.reshare.internal.ReshareMessage.Acknowledged;
import io.countersign.protocol.thresholdrsa.KeyId;
import io.countersign.protocol.thresholdrsa.PublicRecord;
import java.io.IOException;
import java.time.Instant;
import java.util.List;

/**
 * Destroys the shares that no record can make valid again: those of ended epochs, and the
 * candidates of ended orders. It depends only on the current record, so it also finishes what a
 * crash interrupted, and serves a device that was away for several epochs.
 */
record Cleanup(ReshareStorage storage, Ring ring, Instant now) {
  void run() throws IOException {
    for (Ring.KeySet former : KeyEpochs.former(ring)) {
      for (PublicRecord sharing : former.families().values()) {
        destroy(former.name(), sharing.epoch(), sharing.keyId(), "replaced");
      }
    }
    for (OrderJournal journal : storage.journals()) {
      clean(journal);
    }
  }

  private void clean(OrderJournal journal) throws IOException {
    boolean open = isOpen(journal);
    List<Acknowledged> kept =
        journal.candidates().stream().filter(one -> open && OrderJournal.isComplete(one)).toList();
    for (Acknowledged candidate : journal.candidates()) {
      KeyId id = new KeyId(candidate.keyId());
      if (!kept.contains(candidate) && !isCurrent(journal.key(), id)) {
        destroy(journal.key(), candidate.epoch(), id, "abandoned");
      }
    }
    if (!open) {
      storage.delete(journal.order());
    } else if (!kept.equals(journal.candidates())) {
      storage.write(journal.keeping(kept));
    }
  }

  /** An implied refresh may lapse and return with the same id, so only a new epoch ends it. */
  private boolean isOpen(OrderJournal journal) {
    return isCurrent(journal.key(), new KeyId(journal.base()))
        && (!journal.explicit()
            || ReshareOrder.pending(ring, journal.key(), now)
                .filter(order -> order.id().equals(journal.order()))
                .isPresent());
  }

  private boolean isCurrent(String name, KeyId id) {
    return ring.key(name)
        .filter(key -> !key.deleted() && key.record().families().containsValue(id.toString()))
        .isPresent();
  }

  private void destroy(String key, int epoch, KeyId id, String reason) throws IOException {
    if (storage.isStored(key, id)) {
      storage.log(ReshareEntries.destroyed(key, epoch, id, reason));
      storage.destroy(key, id);
    }
  }
}
