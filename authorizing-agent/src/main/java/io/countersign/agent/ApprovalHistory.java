package io.countersign.agent;

import io.countersign.protocol.evidence.Approval;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.evidence.Jws;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.SignedApproval;
import io.countersign.protocol.log.LatestRecords;
import io.countersign.protocol.log.LogMemory;
import io.countersign.protocol.log.LogRecord;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.wire.HeadWitness;
import io.countersign.protocol.wire.NodeNotices;
import java.time.Clock;
import java.time.Instant;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * The unexpired approvals in a node's audit log, replayed so that a repeated request gets the same
 * bytes after a restart (I6). Pass it to {@code NodeLog.open}, then to {@link AgentNode} and {@code
 * NodeLog.remember}.
 *
 * <p>Holds the newest {@link AgentLimits#keptPerAgent()} approvals of each agent. Thread-safe.
 */
public final class ApprovalHistory implements Consumer<LogRecord>, LogMemory {
  private final int most;
  private final Clock clock;
  private final Map<String, Map<Octets, LoggedApproval>> agents = new HashMap<>();
  private final LatestRecords notices = new LatestRecords(NodeNotices::topic);
  private HeadWitness heads = HeadWitness.NONE;

  /** An approval and its log entry. They share their strings, so holding both costs little. */
  private record LoggedApproval(CachedApproval approval, LogRecord record) {}

  /** Creates an empty history that judges expiry by the given clock. */
  public ApprovalHistory(AgentLimits limits, Clock clock) {
    this.most = limits.keptPerAgent();
    this.clock = clock;
  }

  /**
   * Replays one log entry.
   *
   * @throws IllegalArgumentException if an approval's entry lacks a field
   */
  @Override
  public synchronized void accept(LogRecord entry) {
    ApprovalEntry.read(entry).ifPresent(approval -> keep(approval, entry));
    heads = heads.replayed(entry);
    notices.accept(entry);
  }

  @Override
  public synchronized Optional<Stream<LogRecord>> records(Instant now) {
    Stream<LogRecord> approvals =
        agents.values().stream()
            .flatMap(cached -> cached.values().stream())
            .filter(known -> known.approval().expires() >= now.getEpochSecond())
            .map(LoggedApproval::record);
    return Optional.of(Stream.concat(notices.stream(), approvals).toList().stream());
  }

  /** Returns the peers' log heads that this node has logged. */
  synchronized HeadWitness heads() {
    return heads;
  }

  /**
   * Adds an approval. Expired ones are evicted only when space runs out: the clock may be ahead.
   */
  private void keep(ApprovalEntry entry, LogRecord record) {
    Map<Octets, LoggedApproval> cached =
        agents.computeIfAbsent(entry.agent(), name -> new LinkedHashMap<>());
    cached.put(entry.request(), new LoggedApproval(entry.cached(), record));
    if (cached.size() > most) {
      cached.values().removeIf(this::isExpired);
    }
    if (cached.size() > most) {
      var oldest = cached.keySet().iterator();
      oldest.next();
      oldest.remove();
    }
  }

  private boolean isExpired(LoggedApproval known) {
    return known.approval().expires() < clock.instant().getEpochSecond();
  }

  /**
   * Returns an agent's initial state, without approvals that have expired or that name a card or
   * device other than the agent's current ones.
   */
  synchronized AgentMemory memoryOf(Ring ring, Ring.Agent agent) {
    Map<Octets, CachedApproval> good = new LinkedHashMap<>();
    agents
        .getOrDefault(agent.name(), Map.of())
        .forEach(
            (request, known) -> {
              if (!isExpired(known) && matches(ring, agent, known.approval())) {
                good.put(request, known.approval());
              }
            });
    return AgentMemory.of(good);
  }

  private static boolean matches(Ring ring, Ring.Agent agent, CachedApproval cached) {
    Jws jws = Jws.parse(cached.approval(), Approval.TYPE, SignedApproval.MAX_CHARS);
    Approval approval = Json.read("approval", jws.payload().toByteArray(), Approval.class);
    return jws.keyId().equals(agent.serial())
        && approval.device().equals(agent.device())
        && ring.party(agent.device())
            .filter(device -> device.serial().equals(approval.deviceSerial()))
            .isPresent();
  }
}
