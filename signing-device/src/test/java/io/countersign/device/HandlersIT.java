package io.countersign.device;

import io.countersign.device.ceremony.SeatCore;
import io.countersign.device.ceremony.SeatInput;
import io.countersign.device.ceremony.TableCore;
import io.countersign.device.ceremony.TableInput;
import io.countersign.device.internal.core.DeviceCore;
import io.countersign.device.internal.core.Effect;
import io.countersign.device.internal.core.Input;
import io.countersign.device.internal.core.Job;
import io.countersign.device.internal.core.OperatorMessages;
import io.countersign.device.internal.guard.GuardMessage;
import io.countersign.device.internal.ledger.Attempt;
import io.countersign.device.internal.ledger.DeviceEvent;
import io.countersign.device.internal.log.EventWriter;
import io.countersign.protocol.internal.node.Handlers;
import io.countersign.protocol.wire.DeviceProtocol;
import org.junit.jupiter.api.Test;

/** Tests that every case of each sealed message, input and effect type has a handler. */
class HandlersIT {
  @Test
  void theCoreHandlesEveryInputAndOutcome() {
    Handlers.in(DeviceCore.class, "step").assertCover(Input.class);
    Handlers.in(DeviceCore.class, "computed").assertCover(Job.Outcome.class);
  }

  @Test
  void theCoreHandlesEveryRequest() {
    // Replies are refused as message:type, and the actors handle records and resharing.
    Handlers.in(DeviceCore.class, "answer")
        .assertCover(
            DeviceProtocol.class,
            DeviceProtocol.Voted.class,
            DeviceProtocol.PartiallySigned.class,
            DeviceProtocol.HopSigned.class,
            DeviceProtocol.RouteHop.class, // The front keeps routes.
            DeviceProtocol.RoutedHop.class,
            DeviceProtocol.RoutedPartial.class,
            DeviceProtocol.RoutedRefusal.class,
            DeviceProtocol.Proved.class,
            DeviceProtocol.Vetoed.class,
            DeviceProtocol.Revoked.class,
            DeviceProtocol.CrlKnown.class,
            DeviceProtocol.enclose("").getClass(),
            DeviceProtocol.AskLocks.class, // The unlock desk answers these three.
            DeviceProtocol.Unlock.class,
            DeviceProtocol.Relock.class,
            DeviceProtocol.AskSources.class, // The actor answers it from the gate.
            DeviceProtocol.Sources.class,
            DeviceProtocol.Locks.class,
            DeviceProtocol.Unlocking.class,
            DeviceProtocol.Refused.class,
            DeviceProtocol.HeadTold.class,
            DeviceProtocol.Halted.class,
            DeviceProtocol.DeviceState.class,
            DeviceProtocol.Reshare.class,
            DeviceProtocol.Rehearse.class,
            DeviceProtocol.Rehearsed.class,
            DeviceProtocol.AskRecord.class,
            DeviceProtocol.NextRecords.class,
            DeviceProtocol.NextRecord.class);
  }

  @Test
  void everyEffectIsCarriedOut() {
    // The effect queue consumes appends itself.
    Handlers.in(SigningDevice.class, "carryOut").assertCover(Effect.class, Effect.Append.class);
  }

  @Test
  void everyJobIsComputed() {
    Handlers.in(ShareSigner.class, "computed").assertCover(Job.class);
  }

  @Test
  void everyActorHandlesAllItsMessages() {
    Handlers.in(SigningDevice.class, "begin").assertCover(CoreMessage.class);
    Handlers.in(DeviceFront.class, "open").assertCover(DeviceFront.Message.class);
    Handlers.in(DeviceGuard.class, "begin").assertCover(GuardMessage.class);
    // Only a halted server starts the retry timer.
    Handlers.in(MessageServer.class, "start")
        .assertCover(MessageServer.Message.class, MessageServer.Retry.class);
  }

  @Test
  void everyEventIsLoggedAndDescribed() {
    Handlers.in(EventWriter.class).assertCover(DeviceEvent.class);
    Handlers.in(OperatorMessages.class).assertCover(DeviceEvent.class);
  }

  @Test
  void everySigningActionUpdatesItsAttempt() {
    Handlers.in(Attempt.class, "with").assertCover(DeviceEvent.Act.class);
  }

  @Test
  void theCeremonyCoresHandleEveryInput() {
    Handlers.in(SeatCore.class, "step").assertCover(SeatInput.class);
    Handlers.in(TableCore.class, "step").assertCover(TableInput.class);
  }
}
