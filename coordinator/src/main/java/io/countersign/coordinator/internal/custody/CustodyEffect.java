package io.countersign.coordinator.internal.custody;

import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.log.LogEntry;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.wire.WireMessage;
import java.util.function.Supplier;

/** An effect of the {@link CustodyDriver}. Effects are carried out in order. */
public sealed interface CustodyEffect {
  /** Writes an audit entry. Later effects wait until it is synced. */
  record Log(LogEntry entry) implements CustodyEffect {}

  /** Reports bad input, which is logged at a limited rate and changes nothing else (I8). */
  record Unreadable(String check, String detail) implements CustodyEffect {}

  /** Sends a message, which may be lost. */
  record Send(String device, WireMessage message) implements CustodyEffect {}

  /** Runs a slow, pure computation on any thread, and passes its result to the driver. */
  record Compute(Supplier<CustodyInput> job) implements CustodyEffect {}

  /** Submits a request. It is repeated until the driver gets a {@code RecordRequested} for it. */
  record Submit(SignedRequest request, Octets content) implements CustodyEffect {}

  /** Offers a signed configuration record. It is repeated until the ring has applied it. */
  record Apply(String record) implements CustodyEffect {}
}
