package io.countersign.coordinator;

import io.countersign.coordinator.internal.custody.CustodyEffect;
import io.countersign.coordinator.internal.delegation.DelegationStore;
import io.countersign.coordinator.internal.entity.RequestNotice;
import io.countersign.coordinator.internal.node.AuditWriter;
import io.countersign.coordinator.internal.node.ConfigDistributor;
import io.countersign.coordinator.internal.node.CustodyActor;
import io.countersign.coordinator.internal.node.HealthMonitor;
import io.countersign.coordinator.internal.node.SecureChannel;
import io.countersign.coordinator.internal.node.VetoForwarder;
import io.countersign.coordinator.internal.token.TokenStore;
import io.countersign.protocol.internal.node.Handlers;
import org.junit.jupiter.api.Test;

/** Tests that the guardian and its children have a handler for every message. */
class GuardianHandlersIT {
  @Test
  void theGuardianHandlesEveryMessageButThoseOfTheHaltedState() {
    Handlers.in(Coordinator.class, "createReceive", "queries")
        .assertCover(Coordinator.Message.class, InternalMessage.Retry.class);
  }

  @Test
  void theHaltedStateHandlesEveryMessageButTheQueriesThatItInherits() {
    Handlers.in(HaltedCoordinator.class, "createReceive")
        .assertCover(
            Coordinator.Message.class,
            CoordinatorCommand.FromNetwork.class,
            CoordinatorCommand.GetFormatVersions.class,
            CoordinatorCommand.GetBuilds.class,
            CoordinatorCommand.GetTally.class,
            CoordinatorCommand.GetLocks.class,
            CoordinatorCommand.GetDelegations.class,
            CoordinatorCommand.Rehearse.class,
            CoordinatorCommand.RehearseCard.class,
            CoordinatorCommand.ListAll.class,
            CoordinatorCommand.CountChanges.class,
            CoordinatorCommand.GetActivity.class,
            CoordinatorCommand.ListRequests.class,
            CoordinatorCommand.ListForAgent.class);
  }

  @Test
  void theGuardianHandlesEveryNotice() {
    Handlers.in(Coordinator.class, "onChannelNotice").assertCover(SecureChannel.Notice.class);
    Handlers.in(Coordinator.class, "onRequestNotice").assertCover(RequestNotice.class);
    Handlers.in(Coordinator.class, "onCustodyNotice").assertCover(CustodyActor.Notice.class);
    Handlers.in(Coordinator.class, "onDistributorNotice")
        .assertCover(ConfigDistributor.Notice.class);
  }

  @Test
  void everyChildHandlesEveryMessage() {
    Handlers.in(SecureChannel.class, "createReceive").assertCover(SecureChannel.Message.class);
    Handlers.in(HealthMonitor.class, "createReceive").assertCover(HealthMonitor.Message.class);
    Handlers.in(AuditWriter.class, "createReceive").assertCover(AuditWriter.Message.class);
    Handlers.in(ConfigDistributor.class, "createReceive")
        .assertCover(ConfigDistributor.Message.class);
    Handlers.in(VetoForwarder.class, "createReceive").assertCover(VetoForwarder.Message.class);
    Handlers.in(CustodyActor.class, "createReceive").assertCover(CustodyActor.Message.class);
    Handlers.in(CustodyActor.class, "carryOut").assertCover(CustodyEffect.class);
    Handlers.in(TokenStore.class, "commandHandler").assertCover(TokenStore.Message.class);
    Handlers.in(DelegationStore.class, "commandHandler").assertCover(DelegationStore.Message.class);
  }
}
