package io.countersign.admin.internal.incidents.devicelog;

import io.countersign.protocol.internal.node.LogExcerpt;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Fetches the audit logs of all devices that held shares of a {@link Scope}'s keys, for one query
 * of {@link DeviceLogs}. It then judges whether enough logs were complete to show every signature.
 */
final class Reading {
  private final DeviceLogs from;
  private final Scope scope;
  private final List<Epoch> epochs;
  private final Map<String, RemoteLog> logs = new TreeMap<>();

  Reading(DeviceLogs from, Scope scope) throws IOException, InterruptedException {
    this.from = from;
    this.scope = scope;
    this.epochs = Epoch.of(from.ring(), from.records(), scope);
    Stream.concat(
            epochs.stream().map(Epoch::key),
            scope.keys().stream().flatMap(key -> from.ring().key(key).stream()))
        .flatMap(key -> key.record().devices().stream())
        .flatMap(holder -> from.ring().party(holder.name()).stream())
        .forEach(device -> logs.putIfAbsent(device.name(), new RemoteLog(device, from)));
  }

  void into(Merge merge) throws IOException, InterruptedException {
    try (Witnesses witnesses = new Witnesses()) {
      round(merge, witnesses, logs.keySet());
      // A log that was read later may have witnessed newer entries of one that was read earlier.
      round(merge, witnesses, Set.of());
      witnesses.judge(logs);
    }
  }

  void lacksVote(String device, long used) {
    Objects.requireNonNull(logs.get(device)).lacksVote(used);
  }

  /** Returns the reasons why a signature could be in none of the logs, once they are merged. */
  List<String> reasons() {
    return Stream.concat(
            epochs.stream().flatMap(epoch -> epoch.shortfall(logs).stream()),
            logs.values().stream()
                .filter(log -> log.record() > from.ring().sequence())
                .map(log ->
                    log.device.name()
                        + (from.isOffline()
                            ? " has a later record than this machine, so other devices may hold the key: run this at its site, with its node directory as the first --log"
                            : " has a later record than the coordinator showed, so other devices may hold the key: ask again")))
        .distinct()
        .toList();
  }

  private void round(Merge merge, Witnesses witnesses, Set<String> witnessed)
      throws IOException, InterruptedException {
    for (RemoteLog log : logs.values()) {
      Optional<LogExcerpt> next = log.next(scope);
      while (next.isPresent()) {
        LogExcerpt excerpt = next.get();
        merge.add(excerpt);
        witnesses.addSeals(excerpt);
        witnesses.addHeads(excerpt, witnessed);
        next = excerpt.last() ? Optional.empty() : log.next(scope);
      }
    }
  }

  boolean couldSign(String key, List<String> devices, long time) {
    return epochs.stream()
        .filter(one -> one.key().name().equals(key) && one.from() <= time && time <= one.to())
        .anyMatch(one -> one.couldSign(devices, logs));
  }

  List<String> lines() {
    return logs.values().stream().map(log -> log.text(scope)).toList();
  }

  Coverage coverage() {
    List<String> reasons = reasons();
    if (!reasons.isEmpty()) {
      return new Coverage(0, List.of(), reasons, lines());
    }
    long until =
        epochs.stream().mapToLong(one -> one.provenUntil(logs)).reduce(scope.until(), Math::min);
    return new Coverage(
        until,
        epochs.stream().map(one -> one.trustUntil(until, logs)).distinct().toList(),
        reasons,
        lines());
  }

  /** Returns the assumptions of a complete answer; none for an incomplete one. */
  List<Trust> trusts() {
    return reasons().isEmpty()
        ? epochs.stream().map(one -> one.trust(logs)).distinct().toList()
        : List.of();
  }
}
