package io.countersign.coordinator.internal.entity;

import akka.actor.typed.ActorRef;
import io.countersign.coordinator.internal.custody.CustodyInput;
import io.countersign.coordinator.internal.health.HealthBoard;
import io.countersign.coordinator.internal.node.AuditWriter;
import io.countersign.coordinator.internal.node.ConfigDistributor;
import io.countersign.coordinator.internal.node.CustodyActor;
import io.countersign.coordinator.internal.node.HealthMonitor;
import io.countersign.coordinator.internal.node.VetoForwarder;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.Role;
import io.countersign.protocol.wire.AgentProtocol;
import io.countersign.protocol.wire.DeviceProtocol;
import io.countersign.protocol.wire.HeadStatement;
import io.countersign.protocol.wire.Refusal;
import io.countersign.protocol.wire.ServerProtocol;
import io.countersign.protocol.wire.WireMessage;
import java.util.Optional;
import org.slf4j.Logger;

/**
 * Routes messages from other nodes to the request that they concern, the health monitor, the audit
 * writer, the configuration distributor or the resharing actor. Runs on the guardian's thread.
 */
public record InboundRouter(
    Ring ring,
    RequestIndex index,
    HealthBoard board,
    ActorRef<HealthMonitor.Message> monitor,
    ActorRef<AuditWriter.Message> auditWriter,
    ActorRef<ConfigDistributor.Message> distributor,
    ActorRef<VetoForwarder.Message> vetoes,
    ActorRef<CustodyActor.Message> custody,
    Logger log) {

  /** Routes one decrypted, authenticated message. */
  public void pass(String from, WireMessage message) {
    switch (message) {
      case DeviceProtocol.DeviceState state -> {
        monitor.tell(new HealthMonitor.Answered(from, state));
        catchUpIfBehind(from, Role.DEVICE, state.ring());
        // A standby gets its records from the shared database.
        if (state.ring() > ring.sequence() && board.isServing()) {
          distributor.tell(new ConfigDistributor.Ahead(from, state.ring()));
        }
      }
      case DeviceProtocol.NextRecord next ->
          distributor.tell(new ConfigDistributor.Fetched(from, next.record()));
      case DeviceProtocol.NextRecords range ->
          distributor.tell(new ConfigDistributor.FetchedRange(from, range));
      case AgentProtocol.AgentState state -> {
        monitor.tell(new HealthMonitor.Answered(from, state));
        catchUpIfBehind(from, Role.AGENTS, state.ring());
      }
      case DeviceProtocol.Halted _, AgentProtocol.AgentHalted _ ->
          monitor.tell(new HealthMonitor.Answered(from, message));
      case DeviceProtocol.Locks locks -> monitor.tell(new HealthMonitor.LocksReported(from, locks));
      case DeviceProtocol.Sources sources ->
          monitor.tell(new HealthMonitor.SourcesReported(from, sources));
      case DeviceProtocol.HeadTold told -> onHead(from, told.head());
      case AgentProtocol.AgentHeadTold told -> onHead(from, told.head());
      case DeviceProtocol.Vetoed vetoed ->
          vetoes.tell(new VetoForwarder.Answered(vetoed.request(), from));
      case DeviceProtocol.Revoked revoked ->
          vetoes.tell(new VetoForwarder.Answered(revoked.certificate(), from));
      case DeviceProtocol.Reshare reply -> {
        monitor.tell(new HealthMonitor.Heard(from));
        custody.tell(new CustodyActor.Take(new CustodyInput.FromDevice(from, reply)));
      }
      case DeviceProtocol.Refused refused when refused.attempt() == 0 ->
          onVetoRefused(from, refused);
      case ServerProtocol server -> onServer(from, server);
      default -> {
        monitor.tell(new HealthMonitor.Heard(from));
        Routing.requestOf(message)
            .flatMap(index::running)
            .ifPresent(child -> child.tell(new RequestCommand.Arrived(from, message)));
      }
    }
  }

  /** Has the next configuration records sent to a node that reports an older one. */
  private void catchUpIfBehind(String party, Role role, long sequence) {
    if (sequence < ring.sequence()) {
      distributor.tell(new ConfigDistributor.Behind(party, role, sequence));
    }
  }

  /**
   * Handles a message server's own messages. A busy server does not imply that its device is at
   * fault.
   */
  private void onServer(String from, ServerProtocol message) {
    Optional<Ring.Party> server =
        ring.party(from).filter(party -> party.role() == Role.MESSAGE_SERVER);
    if (server.isEmpty()) {
      log.warn("ignoring a message server's message from {}, which is not a message server", from);
      return;
    }
    String device = ring.servedBy(server.get()).name();
    if (message instanceof ServerProtocol.ServerState state) {
      onHead(from, state.head());
      catchUpIfBehind(from, Role.MESSAGE_SERVER, state.ring());
      monitor.tell(new HealthMonitor.ServerReported(device, state));
    } else if (message instanceof ServerProtocol.ServerHalted halted) {
      monitor.tell(new HealthMonitor.ServerHalted(device, halted.reason() + ", that of " + from));
    } else if (message instanceof ServerProtocol.TurnedAway turned
        && turned.refusal().code() == Refusal.Code.BUSY) {
      DeviceProtocol.Refused refused =
          new DeviceProtocol.Refused(turned.request(), turned.attempt(), device, turned.refusal());
      Routing.requestOf(refused)
          .flatMap(index::running)
          .ifPresent(child -> child.tell(new RequestCommand.Arrived(device, refused)));
    }
  }

  private void onHead(String from, HeadStatement head) {
    monitor.tell(new HealthMonitor.HeadReported(from, head));
    auditWriter.tell(new AuditWriter.HeadReported(from, head));
  }

  /** Ends the resending of a veto or revocation, unless the device may accept it later. */
  private void onVetoRefused(String device, DeviceProtocol.Refused refused) {
    Refusal.Code code = refused.refusal().code();
    boolean isVeto = refused.request().length() > 0; // Resharing messages name no request.
    if (isVeto && code != Refusal.Code.BUSY && code != Refusal.Code.NOT_READY) {
      log.warn(
          "{} rejects the veto or revocation of {}: {}",
          device,
          refused.request(),
          refused.refusal().check());
      vetoes.tell(new VetoForwarder.Answered(refused.request(), device));
    }
  }
}
