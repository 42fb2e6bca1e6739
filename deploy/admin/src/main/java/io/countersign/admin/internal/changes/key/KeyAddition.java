package io.countersign.admin.internal.changes.key;

import io.countersign.admin.internal.changes.ChangeResult;
import io.countersign.admin.internal.changes.ImportedCertificates;
import io.countersign.admin.internal.changes.KeyDealing;
import io.countersign.admin.internal.changes.RingUpdater;
import io.countersign.admin.internal.session.Session;
import io.countersign.assessment.internal.facts.DefaultLock;
import io.countersign.client.internal.Deadline;
import io.countersign.coordinator.StatusView;
import io.countersign.deploy.client.ApiClient;
import io.countersign.deploy.client.ApiException;
import io.countersign.protocol.ceremony.Outcome;
import io.countersign.protocol.evidence.Custody;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingChange;
import io.countersign.protocol.evidence.internal.key.KeyType;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** The addition of keys to a running ring. */
public record KeyAddition(KeyChoices choices) {
  private static final Duration OPENING = Duration.ofSeconds(10);
  private static final Duration POLL = Duration.ofMillis(200);

  /**
   * Deals the keys, unless an earlier call did, and has a record list them.
   *
   * @param dealt receives the transcript once the devices have their shares
   */
  public ChangeResult add(KeyDealing dealing, RingUpdater updater, Consumer<Path> dealt)
      throws IOException, InterruptedException {
    Ring ring = updater.ring();
    Optional<List<String>> added = dealing.added();
    if (added.isPresent()) {
      List<KeyOutline> keys = added.get().stream().map(key -> KeyOutline.of(ring, key)).toList();
      return dealing.endWith(
          apply(updater, RingChange::of, choices.ofAdded(ring, keys), List.of()));
    }
    if (!dealing.isRepeated()) {
      // Missing and unfit choices are refused before any share is dealt.
      var _ = choices.ofNew(ring, KeyOutline.of(ring, dealing.plan()));
    }
    return dealing.endWith(add(dealing.deal(dealt), updater));
  }

  /** Has a record list the keys of a finished ceremony. */
  public ChangeResult add(Outcome made, RingUpdater updater)
      throws IOException, InterruptedException {
    for (Outcome.FurtherKey key : made.further()) {
      KeyDealing.requireVersion(
          KeyType.of(key.record()), key.record().purposes(), key.record().imported(), updater);
    }
    Session session = updater.session();
    Ring ring = session.ring();
    List<KeyOutline> keys = made.further().stream().map(key -> KeyOutline.of(ring, key)).toList();
    if (KeyDealing.isAdded(made, ring)) {
      return apply(updater, RingChange::of, choices.ofAdded(ring, keys), List.of());
    }
    List<KeyChoices.Settings> settings = choices.ofNew(ring, keys);
    return apply(
        updater,
        present -> change(made, session),
        settings,
        settings.stream()
            .filter(one -> one.locks() || one.key().takesDefaults())
            .map(one -> one.key().losses(one.locks()))
            .toList());
  }

  /**
   * Adds dealt keys to a larger change. Approvers' cards lock one of them, if that is safe by
   * default; the others sign unattended.
   *
   * @return the losses that end the locked key, to show before the change is confirmed
   */
  public static List<String> addLocking(
      RingChange change, Outcome made, String attended, Session session) {
    List<String> added = KeyDealing.addTo(change, made, session);
    Optional<KeyOutline> locked =
        made.further().stream()
            .map(key -> KeyOutline.of(session.ring(), key))
            .filter(key -> key.name().equals(attended) && added.contains(attended))
            .filter(key -> DefaultLock.allows(key.devices()))
            .findFirst();
    locked.ifPresent(
        key -> change.custody(custody -> custody.withUnlock(attended, Custody.Storage.REQUEST)));
    return locked.map(key -> key.losses(/* locked= */ true)).stream().toList();
  }

  private static ChangeResult apply(
      RingUpdater updater,
      RingUpdater.Change change,
      List<KeyChoices.Settings> settings,
      List<String> warnings)
      throws IOException, InterruptedException {
    List<String> keys = settings.stream().map(one -> one.key().name()).toList();
    ChangeResult result =
        updater.apply(
            ring -> with(change.of(ring), settings),
            warnings,
            "added keys: " + String.join(", ", keys));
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

  private static RingChange change(Outcome made, Session session) {
    RingChange change = RingChange.of(session.ring());
    for (String key : KeyDealing.addTo(change, made, session)) {
      LaptopKeyDefaults.applyTo(change, session.ring(), key);
    }
    return change;
  }

  private static RingChange with(RingChange change, List<KeyChoices.Settings> settings) {
    for (KeyChoices.Settings one : settings) {
      one.unlock()
          .ifPresent(mode -> change.custody(custody -> custody.withUnlock(one.key().name(), mode)));
      if (!one.limits().isEmpty()) {
        change.policy(policy -> policy.with(one.limits()));
      }
    }
    return change;
  }
}
