package io.countersign.admin.internal.incidents.pause;

import io.countersign.admin.Listener;
import io.countersign.admin.internal.incidents.devicelog.Trust;
import io.countersign.assessment.internal.PauseView;
import io.countersign.client.internal.Deadline;
import io.countersign.deploy.client.ApiException;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.KeyRecord;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingRecord;
import io.countersign.protocol.internal.pause.Pause;
import io.countersign.protocol.internal.pause.PauseReceipt;
import io.countersign.protocol.internal.pause.SignedPause;
import io.countersign.sheets.internal.SafeText;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Polls the coordinator for the signing devices' receipts of pauses, or of their end, and verifies
 * them. So {@code pause} and {@code resume} need not trust the coordinator's claim that signing has
 * stopped or resumed.
 */
final class Acknowledgements {
  /** The time for which the other devices are awaited once enough have answered. */
  private static final Duration GRACE = Duration.ofSeconds(3);

  private static final long FIRST_MILLIS = 50;

  /** The longest interval between polls. They slow down because the card signs each call. */
  private static final long LONGEST_MILLIS = 2000;

  private final CardHolder person;
  private final List<SignedPause> pauses;
  private final boolean ended;
  private final Set<String> distrusted;
  private final Set<PauseReceipt> receipts = new HashSet<>();

  /**
   * @param pauses at least one
   */
  Acknowledgements(CardHolder person, List<SignedPause> pauses, boolean ended) {
    this(person, pauses, ended, Set.of());
  }

  Acknowledgements(
      CardHolder person, List<SignedPause> pauses, boolean ended, Set<String> distrusted) {
    this.distrusted = distrusted;
    this.person = person;
    this.pauses = pauses;
    this.ended = ended;
  }

  /** Returns the keys that a pause can stop. */
  static Stream<Ring.KeySet> keys(Ring ring, Pause pause) {
    return ring.keys().stream()
        .filter(key -> !key.deleted() && !key.name().equals(RingRecord.SWA))
        .filter(key -> !pause.scope().equals(Pause.KEY) || key.name().equals(pause.name()));
  }

  /** Repeats a call, through outages, until enough devices have answered or the time is up. */
  void await(
      Deadline.Probe<List<PauseView>, RuntimeException> call, Duration wait, Listener listener)
      throws InterruptedException {
    Deadline deadline = person.ticker().after(wait);
    Set<String> reported = new HashSet<>();
    for (long millis = FIRST_MILLIS; ; millis = Math.min(millis * 3 / 2, LONGEST_MILLIS)) {
      List<String> problems = new ArrayList<>();
      try {
        call.read().forEach(view -> take(view, problems));
      } catch (ApiException e) {
        if (!e.transientFailure()) {
          throw e;
        }
        problems.add("trying again: " + e.getMessage());
      }
      if (millis == LONGEST_MILLIS && !missing().isEmpty()) {
        problems.add("waiting for " + String.join(", ", missing()));
      }
      problems.stream().map(SafeText::line).filter(reported::add).forEach(listener::progress);
      if (lacking().isEmpty() && deadline.remaining().compareTo(GRACE) > 0) {
        deadline = person.ticker().after(GRACE);
      }
      if (missing().isEmpty() || !deadline.pause(Duration.ofMillis(millis))) {
        listener.progress(
            "devices are counted as of record %d: if the ring has a later one, the coordinator withholds it"
                .formatted(person.ring().sequence()));
        return;
      }
    }
  }

  private void take(PauseView view, List<String> problems) {
    if (pauses.stream().noneMatch(one -> one.id().equals(view.id()))) {
      return;
    }
    for (String text : view.receipts()) {
      try {
        receipts.add(PauseReceipt.verified(text, person.ring()));
      } catch (EvidenceException e) {
        problems.add("an acknowledgement does not count: " + e.getMessage());
      }
    }
  }

  /** Returns the keys that can still sign or, for an end, cannot sign yet. */
  List<String> lacking() {
    Set<String> devices = Set.copyOf(acknowledged());
    if (!ended) {
      return allKeys().filter(key -> !trust(key).hasEnough()).map(Ring.KeySet::name).toList();
    }
    return allKeys()
        .filter(key ->
            key.record().devices().stream().filter(one -> devices.contains(one.name())).count()
                < key.record().threshold())
        .map(Ring.KeySet::name)
        .toList();
  }

  List<String> acknowledged() {
    return devices().filter(this::hasAnswered).toList();
  }

  List<String> missing() {
    return devices().filter(device -> !hasAnswered(device)).toList();
  }

  private boolean hasAnswered(String device) {
    return pauses.stream()
        .allMatch(one ->
            receipts.contains(
                new PauseReceipt(
                    PauseReceipt.VERSION, one.pause().ring(), device, one.id(), ended)));
  }

  private Stream<Ring.KeySet> allKeys() {
    Set<String> names = new HashSet<>();
    pauses.forEach(one -> keys(person.ring(), one.pause()).forEach(key -> names.add(key.name())));
    return person.ring().keys().stream().filter(key -> names.contains(key.name()));
  }

  private Stream<String> devices() {
    return allKeys()
        .flatMap(key -> key.record().devices().stream())
        .map(KeyRecord.Device::name)
        .filter(name -> !person.ring().revokes(name) && !distrusted.contains(name))
        .distinct()
        .sorted();
  }

  String count() {
    return "%d of %d devices acknowledged".formatted(acknowledged().size(), devices().count());
  }

  /** Returns the assumptions under which the keys have stopped, or refuse the ended requests. */
  List<Trust> trusts() {
    return allKeys().map(this::trust).filter(one -> one.needed() > 0).distinct().toList();
  }

  /** Counts a revoked holder until the key is reshared, since another may not have that record. */
  private Trust trust(Ring.KeySet key) {
    List<String> holders = key.record().devices().stream().map(KeyRecord.Device::name).toList();
    return new Trust(
        acknowledged().stream().filter(holders::contains).toList(),
        holders.size() - key.record().threshold() + 1);
  }
}
