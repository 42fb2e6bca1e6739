package io.countersign.coordinator.internal.custody;

import io.countersign.coordinator.RequestView;
import io.countersign.coordinator.internal.event.RequestState;
import io.countersign.protocol.reshare.internal.ReshareMessage;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.PublicRecord;
import io.countersign.protocol.wire.DeviceProtocol;
import java.util.List;
import java.util.Optional;

/** An input of the {@link CustodyDriver}. */
public sealed interface CustodyInput {
  /** Time has passed, or the ring's record or health changed. */
  record Tick() implements CustodyInput {}

  /**
   * This coordinator serves, and has reported every request of the journal. The driver does nothing
   * before, because the journal may hold a record that devices are committed to.
   */
  record Recovered() implements CustodyInput {}

  /** An authenticated reply, not yet decoded. */
  record FromDevice(String device, DeviceProtocol.Reshare message) implements CustodyInput {}

  /** A request for a configuration record, by anyone, was accepted or recovered, or changed. */
  record RecordRequested(RequestState state, RequestView view) implements CustodyInput {}

  /** The result of a computation for one run. */
  record Checked(Octets run, Finding finding) implements CustodyInput {}

  /**
   * The result of drafting an automatic record.
   *
   * @param orders ids of the orders that it commits, or that cannot be committed
   * @param document empty if no valid record results
   * @param problem the reason in that case
   */
  record Drafted(long sequence, List<Octets> orders, Optional<Octets> document, String problem)
      implements CustodyInput {}

  /** The outcome in a {@link Checked}. */
  sealed interface Finding {}

  /** A source's dealing passed the public check. */
  record ValidDealing(ReshareMessage.Dealt dealt) implements Finding {}

  /** The dealings add up to this sharing. */
  record NewSharing(PublicRecord shared) implements Finding {}

  /** The trial signatures are correct. */
  record ValidTrials() implements Finding {}

  /** A source's dealing or sub-share is wrong. */
  record WrongSource(String device, String check) implements Finding {}

  /** A target complained of a correct sub-share, or its trial signature is wrong. */
  record WrongTarget(String device, String check) implements Finding {}

  /** A check failed that names no device. */
  record Inconsistent(String reason) implements Finding {}
}
