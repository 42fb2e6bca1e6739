package io.countersign.admin.internal.changes.key;

import io.countersign.admin.internal.changes.ChangeResult;
import io.countersign.admin.internal.changes.ImportedCertificates;
import io.countersign.admin.internal.changes.KeyDealing;
import io.countersign.admin.internal.changes.RingUpdater;
import io.countersign.admin.internal.changes.policy.LimitChange;
import io.countersign.admin.internal.session.Session;
import io.countersign.client.internal.Deadline;
import io.countersign.coordinator.StatusView;
import io.countersign.deploy.client.ApiClient;
import io.countersign.deploy.client.ApiException;
import io.countersign.protocol.ceremony.Outcome;
import io.countersign.protocol.evidence.KeyRecord;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingChange;
import io.countersign.protocol.evidence.internal.key.KeyType;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * The addition of keys to a running ring.
 *
 * @param unlock how devices open the new shares; empty for the default
 * @param limits the limits that each key has from its first record on
 */
public record KeyAddition(Optional<String> unlock, LimitChange limits) {
  private static final Duration OPENING = Duration.ofSeconds(10);
  private static final Duration POLL = Duration.ofMillis(200);

  /** Adds keys without limits. */
  public KeyAddition(Optional<String> unlock) {
    this(unlock, new LimitChange(List.of(), List.of(), Map.of(), List.of()));
  }

  /**
   * Deals the keys, unless an earlier call did, and has a record list them.
   *
   * @param dealt receives the transcript once the devices have their shares
   */
  public ChangeResult add(KeyDealing dealing, RingUpdater updater, Consumer<Path> dealt)
      throws IOException, InterruptedException {
    Optional<List<String>> added = dealing.added();
    return dealing.endWith(
        added.isPresent()
            ? apply(
                updater,
                ring ->
                    limited(
                        RingChange.of(ring),
                        ring,
                        added.get().stream()
                            .map(name -> ring.key(name).orElseThrow().record())
                            .toList()),
                added.get())
            : add(dealing.deal(dealt), updater));
  }

  /** Has a record list the keys of a finished ceremony. */
  public ChangeResult add(Outcome made, RingUpdater updater)
      throws IOException, InterruptedException {
    for (Outcome.FurtherKey key : made.further()) {
      KeyDealing.requireVersion(
          KeyType.of(key.record()), key.record().purposes(), key.record().imported(), updater);
    }
    Session session = updater.session();
    return apply(
        updater,
        ring -> change(made, session),
        made.further().stream().map(key -> key.record().name()).toList());
  }

  private static ChangeResult apply(
      RingUpdater updater, RingUpdater.Change change, List<String> keys)
      throws IOException, InterruptedException {
    ChangeResult result = updater.apply(change, "added keys: " + String.join(", ", keys));
    if (result.isDone()) {
      awaitShares(updater, keys);
      ImportedCertificates.send(updater.session(), keys, updater::progress);
    }
    return result;
  }

  /**
   * A device opens its new shares after it has applied the record. Until it reports them, a request
   * for the key would find it down. The keys are added either way, so nothing fails here.
   */
  public static void awaitShares(RingUpdater updater, List<String> keys)
      throws InterruptedException {
    Deadline deadline = Deadline.after(OPENING);
    try {
      ApiClient api = updater.session().newConnection();
      while (api.status().devices().stream().anyMatch(one -> isOpening(one, updater.ring(), keys))
          && !deadline.hasPassed()) {
        deadline.pause(POLL);
      }
    } catch (ApiException e) {
      updater.progress("the devices' new shares could not be checked: " + e.getMessage());
    }
  }

  /** Returns true if a device is up, and does not yet report its share of one of the keys. */
  static boolean isOpening(StatusView.DeviceView device, Ring ring, List<String> keys) {
    return device.state().equals("up")
        && ring.keysOf(device.name()).stream()
            .map(Ring.KeySet::name)
            .filter(keys::contains)
            .anyMatch(key -> device.keys().stream().noneMatch(one -> one.startsWith(key + "/")));
  }

  private RingChange change(Outcome made, Session session) {
    RingChange change = RingChange.of(session.ring());
    for (String key : KeyDealing.addTo(change, made, session)) {
      LaptopKeyDefaults.applyTo(change, session.ring(), key);
      unlock.ifPresent(mode -> change.custody(custody -> custody.withUnlock(key, mode)));
    }
    return limited(
        change, session.ring(), made.further().stream().map(Outcome.FurtherKey::record).toList());
  }

  private RingChange limited(RingChange change, Ring ring, List<KeyRecord> keys) {
    if (!limits.isEmpty()) {
      for (KeyRecord key : keys) {
        change.policy(policy -> policy.with(limits.changed(ring, key.name(), key.purposes())));
      }
    }
    return change;
  }
}
