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
    if (message instanceof DeviceProtocol.DeviceState state) {
      monitor.tell(new HealthMonitor.Answered(from, state));
      catchUpIfBehind(from, Role.DEVICE, state.ring());
      // A standby gets its records from the shared database.
      if (state.ring() > ring.sequence() && board.isServing()) {
        distributor.tell(new ConfigDistributor.Ahead(from, state.ring()));
      }
    } else if (message instanceof DeviceProtocol.NextRecord next) {
      distributor.tell(new ConfigDistributor.Fetched(from, next.record()));
    } else if (message instanceof DeviceProtocol.NextRecords range) {
      distributor.tell(new ConfigDistributor.FetchedRange(from, range));
    } else if (message instanceof AgentProtocol.AgentState state) {
      monitor.tell(new HealthMonitor.Answered(from, state));
      catchUpIfBehind(from, Role.AGENTS, state.ring());
    } else if (message instanceof DeviceProtocol.Halted
        || message instanceof AgentProtocol.AgentHalted) {
      monitor.tell(new HealthMonitor.Answered(from, message));
    } else if (message instanceof DeviceProtocol.Locks locks) {
      monitor.tell(new HealthMonitor.LocksReported(from, locks));
    } else if (message instanceof DeviceProtocol.Sources sources) {
      monitor.tell(new HealthMonitor.SourcesReported(from, sources));
    } else if (message instanceof DeviceProtocol.HeadTold told) {
      onHead(from, told.head());
    } else if (message instanceof AgentProtocol.AgentHeadTold told) {
      onHead(from, told.head());
    } else if (message instanceof DeviceProtocol.Vetoed vetoed) {
      vetoes.tell(new VetoForwarder.Answered(vetoed.request(), from));
    } else if (message instanceof DeviceProtocol.Revoked revoked) {
      vetoes.tell(new VetoForwarder.Answered(revoked.certificate(), from));
    } else if (message instanceof DeviceProtocol.Reshare reply) {
      monitor.tell(new HealthMonitor.Heard(from));
      custody.tell(new CustodyActor.Take(new CustodyInput.FromDevice(from, reply)));
    } else if (message instanceof DeviceProtocol.Refused refused && refused.attempt() == 0) {
      onVetoRefused(from, refused);
    } else if (message instanceof ServerProtocol server) {
      onServer(from, server);
    } else {
      monitor.tell(new HealthMonitor.Heard(from));
      Routing.requestOf(message)
          .flatMap(index::running)
          .ifPresent(child -> child.tell(new RequestCommand.Arrived(from, message)));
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
