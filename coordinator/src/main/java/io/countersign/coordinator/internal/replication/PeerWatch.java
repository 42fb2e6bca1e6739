package io.countersign.coordinator.internal.replication;

import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.internal.text.Causes;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Polls each other coordinator for its {@link MemberStatus}, and keeps the latest answers.
 * Thread-safe.
 */
final class PeerWatch {
  private static final Duration INTERVAL = Duration.ofSeconds(1);

  /** The interval while no coordinator serves, when a second's delay at each step would add up. */
  private static final Duration EAGER_INTERVAL = Duration.ofMillis(250);

  private static final Duration CALL_TIMEOUT = Duration.ofSeconds(3);

  /** The age after which an answer no longer counts as the peer's current status. */
  private static final Duration MAX_AGE = Duration.ofSeconds(5);

  private final PeerLink link;
  private final Executor threads;
  private final BiConsumer<String, MemberStatus> listener;
  private final Map<String, Peer> peers = new ConcurrentHashMap<>();

  /**
   * A peer's latest status.
   *
   * @param highestCommitted the highest committed index that it has reported under its present id
   */
  private record Answer(MemberStatus status, long highestCommitted, MonotonicTime received) {}

  private static final class Peer {
    volatile @Nullable Answer answer;
    volatile @Nullable MonotonicTime lastCallEnded;
    volatile boolean calling;
    volatile String failure = "";
  }

  /**
   * Creates the watch.
   *
   * @param listener receives each answer, on a thread that serves only that peer and may block
   */
  PeerWatch(PeerLink link, Executor threads, BiConsumer<String, MemberStatus> listener) {
    this.link = link;
    this.threads = threads;
    this.listener = listener;
  }

  /** Starts the calls that are due. One thread calls this again and again. */
  void poll(List<String> others, MemberStatus own) {
    peers.keySet().retainAll(others);
    boolean served =
        own.duty() == MemberStatus.Duty.SERVING
            || fresh().values().stream()
                .anyMatch(status -> status.duty() == MemberStatus.Duty.SERVING);
    for (String name : others) {
      Peer peer = peers.computeIfAbsent(name, unknown -> new Peer());
      MonotonicTime ended = peer.lastCallEnded;
      Duration interval = served || !peer.failure.isEmpty() ? INTERVAL : EAGER_INTERVAL;
      if (!peer.calling && (ended == null || ended.isOlderThan(interval))) {
        peer.calling = true;
        threads.execute(() -> ask(name, peer, own));
      }
    }
  }

  /** Exchanges statuses with one peer, and stores its answer or the failure. Blocks. */
  private void ask(String name, Peer peer, MemberStatus own) {
    try {
      MemberStatus status =
          MemberStatus.read(name, link.call(name, PeerCall.STATUS, Json.write(own), CALL_TIMEOUT));
      Answer before = peer.answer;
      long highestCommitted =
          before != null && before.status().id().equals(status.id())
              ? Math.max(before.highestCommitted(), status.committed())
              : status.committed();
      peer.answer = new Answer(status, highestCommitted, MonotonicTime.now());
      peer.failure = "";
      listener.accept(name, status);
    } catch (IOException e) {
      peer.failure = Causes.of(e);
    } finally {
      peer.lastCallEnded = MonotonicTime.now();
      peer.calling = false;
    }
  }

  /** Returns true once each peer has answered or failed to. */
  boolean hasAskedAll() {
    return peers.values().stream().allMatch(peer -> peer.lastCallEnded != null);
  }

  /** Returns the status of each peer that answers, by name. */
  Map<String, MemberStatus> fresh() {
    Map<String, MemberStatus> statuses = new TreeMap<>();
    peers.forEach((name, peer) -> {
      Answer answer = peer.answer;
      if (answer != null && peer.failure.isEmpty() && !answer.received().isOlderThan(MAX_AGE)) {
        statuses.put(name, answer.status());
      }
    });
    return statuses;
  }

  /** Returns why the last call to a peer failed, or an empty string. */
  String failure(String name) {
    Peer peer = peers.get(name);
    return peer == null ? "" : peer.failure;
  }

  /**
   * Returns the highest committed index that each peer has reported, by member id. A member that
   * later has less on its disk was rolled back.
   */
  Map<String, Long> heard() {
    return answers()
        .filter(answer -> !answer.status().id().isEmpty())
        .collect(Collectors.toMap(answer -> answer.status().id(), Answer::highestCommitted));
  }

  /**
   * Returns how far a time is ahead of the median of all coordinators' clocks. A peer that has
   * fallen silent still counts, so that it can decide between the two that remain.
   */
  Duration clockAhead(Instant now) {
    List<Duration> offsets =
        Stream.concat(
                Stream.of(Duration.ZERO),
                answers()
                    .map(answer ->
                        Duration.between(Instant.ofEpochMilli(answer.status().clock()), now)
                            .minus(answer.received().age())))
            .sorted()
            .toList();
    Duration lower = offsets.get((offsets.size() - 1) / 2);
    Duration upper = offsets.get(offsets.size() / 2);
    return lower.abs().compareTo(upper.abs()) < 0 ? lower : upper;
  }

  private Stream<Answer> answers() {
    return peers.values().stream().flatMap(peer -> Stream.ofNullable(peer.answer));
  }
}
