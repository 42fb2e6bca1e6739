package io.countersign.agent;

import io.countersign.protocol.evidence.Approval;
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
  private final Map<String, ExpiringMap<Octets, LoggedApproval>> agents = new HashMap<>();
  private final Map<String, ExpiringMap<Octets, CountedApproval>> counted = new HashMap<>();
  private final LatestRecords notices = new LatestRecords(NodeNotices::topic);
  private HeadWitness heads = HeadWitness.NONE;

  /** An approval and its log entry. They share their strings, so holding both costs little. */
  private record LoggedApproval(CachedApproval approval, LogRecord record) {}

  /** An approval that counts against an hourly limit, even after it has expired. */
  private record CountedApproval(HourlyCount.Use use, LogRecord record) {}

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
  public boolean holdsOnlyLogged() {
    return true;
  }

  @Override
  public synchronized Optional<Stream<LogRecord>> records(Instant now) {
    Stream<LogRecord> approvals =
        agents.values().stream()
            .flatMap(cached -> cached.asMap().values().stream())
            .filter(known -> known.approval().expires() >= now.getEpochSecond())
            .map(LoggedApproval::record);
    Stream<LogRecord> recent =
        counted.values().stream()
            .flatMap(uses -> uses.asMap().values().stream())
            .filter(known -> known.use().countsAt(now))
            .map(CountedApproval::record);
    Stream<LogRecord> all = Stream.concat(recent, approvals).distinct();
    return Optional.of(Stream.concat(notices.stream(), all).toList().stream());
  }

  /** Returns the peers' log heads that this node has logged. */
  synchronized HeadWitness heads() {
    return heads;
  }

  /**
   * Adds an approval. Expired ones are evicted only when space runs out: the clock may be ahead.
   */
  private void keep(ApprovalEntry entry, LogRecord record) {
    entry.use().ifPresent(use -> count(entry, new CountedApproval(use, record)));
    ExpiringMap<Octets, LoggedApproval> cached = approvalsOf(entry.agent());
    cached.put(entry.request(), new LoggedApproval(entry.cached(), record));
    cached.trim(most, clock.instant().getEpochSecond());
  }

  private void count(ApprovalEntry entry, CountedApproval latest) {
    ExpiringMap<Octets, CountedApproval> uses = usesOf(entry.agent());
    uses.removeExpired(latest.use().issued());
    uses.put(entry.request(), latest);
  }

  private ExpiringMap<Octets, LoggedApproval> approvalsOf(String agent) {
    return agents.computeIfAbsent(
        agent, name -> new ExpiringMap<>(known -> known.approval().expires()));
  }

  private ExpiringMap<Octets, CountedApproval> usesOf(String agent) {
    return counted.computeIfAbsent(
        agent, name -> new ExpiringMap<>(known -> known.use().lastSecond()));
  }

  /**
   * Returns an agent's initial state, without approvals that have expired or that name a card or
   * device other than the agent's current ones.
   */
  synchronized AgentMemory memoryOf(Ring ring, Ring.Agent agent) {
    Map<Octets, CachedApproval> good = new LinkedHashMap<>();
    long now = clock.instant().getEpochSecond();
    approvalsOf(agent.name())
        .asMap()
        .forEach((request, known) -> {
          if (known.approval().expires() >= now && matches(ring, agent, known.approval())) {
            good.put(request, known.approval());
          }
        });
    Map<Octets, HourlyCount.Use> uses = new HashMap<>();
    usesOf(agent.name()).asMap().forEach((id, known) -> uses.put(id, known.use()));
    return AgentMemory.of(good).withCounted(new HourlyCount(uses));
  }

  private static boolean matches(Ring ring, Ring.Agent agent, CachedApproval cached) {
    SignedApproval signed = SignedApproval.again(cached.approval());
    Approval approval = signed.approval();
    return signed.jws().keyId().equals(agent.serial())
        && approval.device().equals(agent.device())
        && ring.party(agent.device())
            .filter(device -> device.serial().equals(approval.deviceSerial()))
            .isPresent();
  }
}
