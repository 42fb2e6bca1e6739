package io.countersign.coordinator.internal.custody;

import io.countersign.coordinator.CustodyView;
import io.countersign.protocol.reshare.internal.ReshareMessage;
import io.countersign.protocol.reshare.internal.ReshareMessage.Source;
import io.countersign.protocol.reshare.internal.Run;
import io.countersign.protocol.reshare.internal.RunHeader;
import io.countersign.protocol.reshare.internal.SignedKey;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.wire.Refusal;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The first half of a run: it learns which sources can deal, and collects the targets' encryption
 * keys. It has no deadline, so waiting for a locked share or a missing device uses up no runs.
 */
final class Invitation {
  /** Time for which a run waits for a target that it can do without. */
  static final Duration TIMEOUT = Duration.ofSeconds(5);

  /** The same for a target that is new to the key, whose process may not be running yet. */
  static final Duration TIMEOUT_WITH_NEWCOMER = Duration.ofMinutes(2);

  private static final String UNVOUCHED =
      "it did not sign with its continuity keys of other keys, as the genuine device does: check its host and its build";

  private final Participants devices;
  private final int epoch;
  private final Instant since;
  private final Questions questions = new Questions(Questions.WORK);
  private final Map<String, Source> shares = new HashMap<>();
  private final Map<String, SignedKey> keys = new HashMap<>();
  private final Map<String, String> refusals = new HashMap<>();
  private Octets record = Octets.EMPTY;
  private int highest;

  Invitation(Participants devices, int epoch, Instant since) {
    this.devices = devices;
    this.epoch = epoch;
    this.since = since;
  }

  /** Returns the highest epoch number that a device says it has used, or 0. */
  int highest() {
    return highest;
  }

  void on(Turn turn, String device, ReshareMessage message) {
    if (message instanceof ReshareMessage.Joined joined) {
      refusals.remove(device);
      shares.put(device, joined.source());
      joined.keys().stream()
          .limit(1)
          .filter(key -> key.device().equals(device))
          .filter(key -> key.isValid(turn.ring(), devices.order(), epoch))
          .forEach(key -> keys.put(device, key));
      if (devices.targets().contains(device) && !keys.containsKey(device)) {
        refusals.put(device, "it sent no valid encryption key");
      } else if (dropIfUnvouched(turn, device)) {
        refusals.put(device, UNVOUCHED);
      }
    } else if (message instanceof ReshareMessage.Declined declined
        && declined.refusal().code() != Refusal.Code.BUSY) {
      shares.remove(device);
      keys.remove(device);
      refusals.put(device, declined.refusal().detail());
      if (declined.refusal().check().equals(OrderProgress.EPOCH_USED)) {
        highest = Math.max(highest, Math.max(epoch, declined.highest()));
      }
    }
  }

  private boolean dropIfUnvouched(Turn turn, String device) {
    SignedKey key = keys.get(device);
    return key != null
        && !key.isVouchedFor(turn.ring(), devices.order(), epoch)
        && keys.remove(device, key);
  }

  /** Invites those who are missing, and returns the header once the run can go on. */
  Optional<RunHeader> settle(Turn turn) {
    if (!record.equals(turn.ring().hash())) {
      // The commit of another key replaces the continuity keys that vouch.
      record = turn.ring().hash();
      devices.targets().forEach(device -> dropIfUnvouched(turn, device));
    }
    List<String> sources = readySources(turn);
    List<String> targets = readyTargets(turn);
    boolean dealable = sources.size() >= devices.sourcesNeeded();
    if (dealable && devices.suffice(turn, targets) && !awaitsOthers(turn, targets)) {
      return Optional.of(
          Run.header(
              devices.order(),
              epoch,
              sources.subList(0, devices.sourcesNeeded()),
              devices.chosen(turn, targets).stream().map(keys::get).toList()));
    }
    for (String device : missing(turn)) {
      if (turn.isCurrent(device)) {
        questions.ask(
            turn, device, "", () -> new ReshareMessage.Invite(devices.order().id(), epoch));
      }
    }
    return Optional.empty();
  }

  private boolean awaitsOthers(Turn turn, List<String> ready) {
    return devices.targets().stream()
        .filter(device -> !ready.contains(device))
        .map(d -> devices.order().key().indexOf(d).isPresent() ? TIMEOUT : TIMEOUT_WITH_NEWCOMER)
        .anyMatch(timeout -> !turn.hasPassed(timeout, since));
  }

  private List<String> readySources(Turn turn) {
    return devices.sources(turn).stream()
        .filter(device -> shares.get(device) == Source.READY && turn.isUp(device))
        .toList();
  }

  private List<String> readyTargets(Turn turn) {
    return devices.targets().stream().filter(d -> keys.containsKey(d) && turn.isUp(d)).toList();
  }

  /** Returns the targets without a key and, while too few can deal, the other sources. */
  private List<String> missing(Turn turn) {
    List<String> missing = new ArrayList<>(devices.targets());
    missing.removeAll(readyTargets(turn));
    List<String> ready = readySources(turn);
    if (ready.size() < devices.sourcesNeeded()) {
      devices.sources(turn).stream()
          .filter(device -> !ready.contains(device) && !missing.contains(device))
          .forEach(missing::add);
    }
    return missing;
  }

  /** Returns true if it is worth holding back other keys' commits for this run. */
  boolean isAdvancing(Turn turn) {
    return !turn.hasPassed(TIMEOUT.multipliedBy(2), since) && !isBlocked(turn);
  }

  /** Returns true if the run could not go on even if every silent device answered. */
  boolean isBlocked(Turn turn) {
    List<String> out =
        waits(turn).stream()
            .filter(wait -> !OrderViews.isPassing(wait))
            .map(CustodyView.Wait::device)
            .toList();
    List<String> targets =
        devices.targets().stream()
            .filter(device -> !out.contains(device) || readyTargets(turn).contains(device))
            .toList();
    long sources =
        devices.sources(turn).stream()
            .filter(device -> !out.contains(device) || readySources(turn).contains(device))
            .count();
    return sources < devices.sourcesNeeded() || !devices.suffice(turn, targets);
  }

  List<CustodyView.Wait> waits(Turn turn) {
    return missing(turn).stream()
        .map(d -> turn.absence(d).orElseGet(() -> whyNot(turn, d)))
        .toList();
  }

  private CustodyView.Wait whyNot(Turn turn, String device) {
    String refusal = refusals.get(device);
    if (refusal != null) {
      return new CustodyView.Wait(device, "refused", refusal);
    }
    return switch (shares.getOrDefault(device, Source.READY)) {
      case READY -> OrderViews.working(device);
      case LOCKED -> turn.locked(device, devices.order().name());
      case NONE -> new CustodyView.Wait(device, "no-share", "see 'countersign status'");
    };
  }
}
