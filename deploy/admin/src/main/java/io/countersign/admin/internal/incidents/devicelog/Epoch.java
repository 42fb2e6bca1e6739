package io.countersign.admin.internal.incidents.devicelog;

import io.countersign.protocol.evidence.KeyEpochs;
import io.countersign.protocol.evidence.KeyRecord;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.SigningRequest;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * One generation of a key's shares, and the part of an audited period in which it could sign, in
 * Unix seconds. {@link Reading} uses it to judge whether enough logs were read: a signature takes t
 * of the n devices, so any n - t + 1 complete logs of honest devices show every signature.
 */
record Epoch(Ring.KeySet key, long from, long to) {
  /** A record takes effect after its date, so the sharing that it ends may still sign. */
  private static final long OVERLAP_SECONDS = 3600;

  /** Returns the sharings of a scope. The records are replayed only if one has ended. */
  static List<Epoch> of(Ring ring, DeviceLogs.Records records, Scope scope)
      throws IOException, InterruptedException {
    Map<String, Epoch> current = new TreeMap<>();
    List<Epoch> all = new ArrayList<>();
    if (Stream.concat(KeyEpochs.former(ring).stream(), ring.retiredKeys().stream())
        .anyMatch(key -> scope.keys().contains(key.name()))) {
      List<String> texts = records.all();
      Ring past = Ring.pinned(texts.get(0), ring.genesis());
      for (String text : texts.subList(1, (int) Math.min(texts.size(), ring.sequence() + 1))) {
        follow(past, current, all);
        past.take(past.next(text));
      }
    }
    follow(ring, current, all);
    all.addAll(current.values());
    return all.stream()
        .filter(one -> scope.keys().contains(one.key.name()))
        .map(one ->
            new Epoch(one.key, Math.max(one.from, scope.since()), Math.min(one.to, scope.until())))
        .filter(one -> one.from <= one.to)
        .toList();
  }

  private static void follow(Ring ring, Map<String, Epoch> current, List<Epoch> ended) {
    for (Ring.KeySet key : ring.keys()) {
      Epoch was = current.get(key.name());
      if (was == null || !was.key.record().families().equals(key.record().families())) {
        long start = KeyEpochs.since(ring, key).getEpochSecond();
        current.put(
            key.name(), new Epoch(key, start - OVERLAP_SECONDS, SigningRequest.LAST_SECOND));
        if (was != null) {
          ended.add(new Epoch(was.key, was.from, start + OVERLAP_SECONDS));
        }
      }
    }
  }

  /** Returns the holders whose logs may lack a use of their share, each with the reason. */
  Map<String, String> doubts(Map<String, RemoteLog> logs) {
    Map<String, String> doubts = new TreeMap<>();
    for (KeyRecord.Device holder : key.record().devices()) {
      RemoteLog log = logs.get(holder.name());
      if (log == null || !log.device.serial().equals(holder.serial())) {
        doubts.put(holder.name(), "the device has new keys, and with them a new log");
      } else {
        log.doubt(from, to).ifPresent(why -> doubts.put(holder.name(), why));
      }
    }
    return doubts;
  }

  /** Returns the reason why t holders could have signed unseen, if they could. */
  Optional<String> shortfall(Map<String, RemoteLog> logs) {
    Map<String, String> doubts = doubts(logs);
    int threshold = key.record().threshold();
    return doubts.size() < threshold
        ? Optional.empty()
        : Optional.of(
            "key %s needs %s whole logs of %s, and has %s. %s"
                .formatted(
                    key.name(),
                    key.n() - threshold + 1,
                    key.n(),
                    key.n() - doubts.size(),
                    doubts.entrySet().stream()
                        .map(one -> one.getKey() + ": " + one.getValue())
                        .collect(Collectors.joining(". "))));
  }

  /** Returns true if these devices, with those whose logs are in doubt, are enough to sign. */
  boolean couldSign(Collection<String> devices, Map<String, RemoteLog> logs) {
    Set<String> doubted = doubts(logs).keySet();
    return key.record().devices().stream()
            .filter(one -> devices.contains(one.name()) || doubted.contains(one.name()))
            .count()
        >= key.record().threshold();
  }

  /**
   * Returns the time up to which enough whole logs reach, or the last second of all if they outlast
   * this sharing. There must be no {@link #shortfall}.
   */
  long provenUntil(Map<String, RemoteLog> logs) {
    Trust trust = trust(logs);
    long end =
        trust.devices().stream()
            .map(name -> Objects.requireNonNull(logs.get(name)).end())
            .sorted(Comparator.reverseOrder())
            .toList()
            .get(trust.needed() - 1);
    return end >= to ? SigningRequest.LAST_SECOND : end;
  }

  /** As {@link #trust}, with only the logs that reach a time or this sharing's end. */
  Trust trustUntil(long time, Map<String, RemoteLog> logs) {
    Trust trust = trust(logs);
    return new Trust(
        trust.devices().stream()
            .filter(name -> Objects.requireNonNull(logs.get(name)).end() >= Math.min(time, to))
            .toList(),
        trust.needed());
  }

  Trust trust(Map<String, RemoteLog> logs) {
    Set<String> doubted = doubts(logs).keySet();
    return new Trust(
        key.record().devices().stream()
            .map(KeyRecord.Device::name)
            .filter(name -> !doubted.contains(name))
            .toList(),
        key.n() - key.record().threshold() + 1);
  }
}
