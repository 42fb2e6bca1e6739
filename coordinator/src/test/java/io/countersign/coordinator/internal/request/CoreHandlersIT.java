package io.countersign.coordinator.internal.request;

import io.countersign.coordinator.internal.combine.CombineJob;
import io.countersign.coordinator.internal.combine.CombineOutcome;
import io.countersign.coordinator.internal.combine.CombineRunner;
import io.countersign.coordinator.internal.event.AuditEntries;
import io.countersign.coordinator.internal.event.RequestEvent;
import io.countersign.coordinator.internal.event.RequestState;
import io.countersign.coordinator.internal.status.Counters;
import io.countersign.protocol.internal.node.Handlers;
import io.countersign.protocol.thresholdrsa.CombineResult;
import org.junit.jupiter.api.Test;

/** Tests that a request's state machine has a handler for every input, event and job. */
class CoreHandlersIT {
  @Test
  void everyInputIsHandled() {
    Handlers.in(RequestCore.class, "step", "take").assertCover(RequestInput.class);
    Handlers.in(DeviceReplyHandler.class, "onComputed").assertCover(CombineOutcome.class);
  }

  @Test
  void everyEventIsAppliedLoggedAndCounted() {
    Handlers.in(RequestState.class, "after").assertCover(RequestEvent.class);
    Handlers.in(AuditEntries.class, "of", "add").assertCover(RequestEvent.class);
    Handlers.in(Counters.class, "stored").assertCover(RequestEvent.class);
  }

  @Test
  void everyJobIsRun() {
    Handlers.in(CombineRunner.class, "run", "blamed").assertCover(CombineJob.class);
    Handlers.in(CombineRunner.class, "outcome").assertCover(CombineResult.class);
  }
}
