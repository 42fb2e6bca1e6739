package io.countersign.coordinator.internal.replication;

import io.countersign.coordinator.internal.replication.MemberStatus.Stage;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.Role;
import java.io.IOException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/**
 * Answers status calls on behalf of a coordinator that is in no Raft group, because it writes to
 * PostgreSQL or to a journal of its own. Its status keeps the other coordinators from founding a
 * group, and theirs tells it when to stop serving. Otherwise two could serve at once. Thread-safe.
 */
public final class NonMemberService implements PeerService {
  private static final Duration REMEMBERED = Duration.ofMinutes(1);

  private final Stage stage;
  private final Ring ring;
  private final InstantSource clock;
  private final int apiPort;
  private final Map<String, Call> lastCalls = new ConcurrentHashMap<>();

  private record Call(Stage stage, MonotonicTime received) {}

  /**
   * Creates the service.
   *
   * @param stage {@link Stage#DATABASE} or {@link Stage#OWN_JOURNAL}
   */
  public NonMemberService(Stage stage, Ring ring, InstantSource clock, int apiPort) {
    this.stage = stage;
    this.ring = ring;
    this.clock = clock;
    this.apiPort = apiPort;
  }

  @Override
  public byte[] answer(String caller, PeerCall call, byte[] request) throws IOException {
    if (call != PeerCall.STATUS) {
      throw new IOException("it is not in the group");
    }
    lastCalls.put(
        caller, new Call(MemberStatus.read(caller, request).stage(), MonotonicTime.now()));
    return Json.write(
        new MemberStatus.Builder(stage, ring.sequence(), clock.millis(), apiPort).build());
  }

  /** Returns a coordinator that has reported in the last minute that it votes in a group. */
  public Optional<String> voter() {
    return recentCalls()
        .filter(call -> call.getValue().stage() == Stage.VOTER)
        .map(Map.Entry::getKey)
        .findAny();
  }

  /** Returns true if the ring has other coordinators, and all of them wait for a group. */
  public boolean isAwaitedByAll() {
    int others = ring.inForce(Role.COORDINATOR).size() - 1;
    return others > 0 && recentCalls().count() >= others;
  }

  private Stream<Map.Entry<String, Call>> recentCalls() {
    return lastCalls.entrySet().stream()
        .filter(call -> !call.getValue().received().isOlderThan(REMEMBERED));
  }
}
