package io.countersign.coordinator.internal.custody;

import io.countersign.assessment.internal.facts.BoundDevices;
import io.countersign.coordinator.CustodyView;
import io.countersign.protocol.evidence.KeyEpochs;
import io.countersign.protocol.evidence.internal.custody.AutomaticDrafts;
import io.countersign.protocol.evidence.internal.custody.ReshareOrder;
import io.countersign.protocol.reshare.internal.ReshareMessage;
import io.countersign.protocol.reshare.internal.RunHeader;
import io.countersign.protocol.thresholdrsa.CheckFailed;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Leads one order through its runs.
 *
 * <pre>
 *   from          when                                        to
 *   waiting       t sources and q targets are up              Invitation, under a higher epoch number
 *   Invitation    t can deal, and all targets have joined;    Distribution
 *                 after a while, q of them
 *   Invitation    a device has used that number               waiting
 *   Distribution  all have acknowledged; after a while, q     acknowledged
 *   Distribution  a culprit, a lost source, too few targets   waiting, with a growing pause
 *   any           the key's metadata or approvers changed     waiting
 * </pre>
 */
final class OrderProgress {
  /** The check with which a device refuses an epoch number that it has used. */
  static final String EPOCH_USED = "reshare:epoch";

  /** The most numbers skipped on one device's word, so that none can use them all up at once. */
  private static final int LARGEST_SKIP = 256;

  /** Runs that are repeated without a pause. */
  private static final int PROMPT_RETRIES = 2;

  /** Times that a run gives way to a device's claim although it could do without that device. */
  private static final int CONCESSIONS = 3;

  private final Participants devices;
  private int version;
  private int epoch;
  private int runs;
  private int failures;
  private int concessions;
  private Instant notBefore = Instant.MIN;
  private String lastFailure = "";
  private @Nullable Invitation invitation;
  private @Nullable Distribution distribution;
  private AutomaticDrafts.@Nullable Commit result;

  OrderProgress(ReshareOrder order) {
    this.devices = new Participants(order);
    this.epoch = KeyEpochs.epoch(order.key());
  }

  ReshareOrder order() {
    return devices.order();
  }

  /** Takes the same order under the current record. */
  void update(Turn turn, ReshareOrder latest) {
    boolean changed =
        !latest.key().recordId().equals(order().key().recordId())
            || !latest.target().equals(order().target())
            || version != turn.ring().formatVersion();
    version = turn.ring().formatVersion();
    devices.update(latest);
    if (changed && !isWaiting()) {
      fail(turn, "a record changed the key");
    }
  }

  void on(Turn turn, String device, ReshareMessage message) {
    if (message.epoch() != epoch) {
      return;
    }
    if (invitation != null && devices.all(turn).contains(device)) {
      invitation.on(turn, device, message);
    } else if (distribution != null) {
      distribution.on(turn, device, message);
    }
  }

  void on(Turn turn, CustodyInput.Checked checked) {
    if (distribution != null && distribution.id().equals(checked.run())) {
      distribution.on(turn, checked.finding());
    }
  }

  /** Applies the transitions that are due. */
  void settle(Turn turn, boolean mayStart) {
    if (invitation != null) {
      settle(turn, invitation);
    }
    if (distribution != null) {
      settle(turn, distribution);
    }
    if (isWaiting() && mayStart && !turn.now().isBefore(notBefore) && hasDevices(turn, true)) {
      version = turn.ring().formatVersion();
      epoch++;
      runs++;
      devices.log(turn, "reshare-started", epoch, Map.of("cause", OrderViews.cause(order())));
      invitation = new Invitation(devices, epoch, turn.now());
      settle(turn, invitation);
    }
  }

  private void settle(Turn turn, Invitation inviting) {
    if (inviting.highest() > 0 && (concessions < CONCESSIONS || inviting.isBlocked(turn))) {
      concessions++;
      fail(turn, "an earlier run was interrupted, as by a restart, so the resharing starts again");
      epoch = Math.min(inviting.highest(), epoch + LARGEST_SKIP);
      return;
    }
    Optional<RunHeader> header = inviting.settle(turn);
    if (header.isPresent()) {
      invitation = null;
      try {
        distribution = new Distribution(turn, devices, header.get());
      } catch (CheckFailed e) {
        fail(turn, e.check() + ": " + e.detail());
      }
    }
  }

  private void settle(Turn turn, Distribution distributing) {
    Optional<AutomaticDrafts.Commit> commit = distributing.settle(turn);
    if (commit.isPresent()) {
      distribution = null;
      result = commit.get();
      String keyId = commit.get().shared().keyId().toString();
      devices.log(
          turn,
          "reshare-acknowledged",
          epoch,
          Map.of("keyId", keyId, "devices", distributing.acknowledged()));
    }
    distributing.failure().ifPresent(reason -> fail(turn, reason));
  }

  /** Ends the run, and drops its acknowledgements. */
  void fail(Turn turn, String reason) {
    devices.log(turn, "reshare-failed", epoch, Map.of("reason", reason));
    invitation = null;
    distribution = null;
    result = null;
    lastFailure = reason;
    failures++;
    notBefore = failures > PROMPT_RETRIES ? turn.pauseAfter(failures - PROMPT_RETRIES) : turn.now();
  }

  /**
   * @param current true to count only devices that have the current record
   */
  private boolean hasDevices(Turn turn, boolean current) {
    List<String> there =
        devices.all(turn).stream().filter(current ? turn::isCurrent : turn::isUp).toList();
    return devices.sources(turn).stream().filter(there::contains).count() >= devices.sourcesNeeded()
        && devices.suffice(turn, devices.targets().stream().filter(there::contains).toList());
  }

  private boolean isWaiting() {
    return invitation == null && distribution == null && result == null;
  }

  /** Returns true if a run is under way that needs nobody's help. */
  boolean isAdvancing(Turn turn) {
    return distribution != null || (invitation != null && invitation.isAdvancing(turn));
  }

  /** Returns the sharing and acknowledgements, once there are enough. */
  Optional<AutomaticDrafts.Commit> result() {
    return Optional.ofNullable(result)
        .map(done -> new AutomaticDrafts.Commit(order(), done.shared(), done.acknowledgements()));
  }

  /**
   * @param hold the reason why the order may neither start nor be committed now
   */
  CustodyView.Order view(Turn turn, Optional<OrderViews.Stage> hold) {
    List<String> acknowledged =
        result != null
            ? result.acknowledgements().keySet().stream().sorted().toList()
            : distribution != null ? distribution.acknowledged() : List.of();
    return OrderViews.of(devices, stage(turn, hold), runs, acknowledged, lastFailure);
  }

  private OrderViews.Stage stage(Turn turn, Optional<OrderViews.Stage> hold) {
    if (hold.isPresent() && !BoundDevices.in(hold.get().waits()).isEmpty()) {
      return hold.get();
    }
    if (invitation != null) {
      return new OrderViews.Stage(
          CustodyView.PREPARING, invitation.waits(turn), invitation.isBlocked(turn), "");
    }
    if (distribution != null) {
      String phase = distribution.isDealt() ? CustodyView.DELIVERING : CustodyView.DEALING;
      return new OrderViews.Stage(phase, distribution.waits(), false, "");
    }
    if (result != null || hold.isPresent()) {
      return hold.orElse(new OrderViews.Stage(CustodyView.COMMITTING, List.of(), false, ""));
    }
    int sources = devices.sources(turn).size();
    String note =
        sources < devices.sourcesNeeded()
            ? "only %d devices may deal and %d must: repair and restart a culprit, or restore a device"
                .formatted(sources, devices.sourcesNeeded())
            : "";
    return new OrderViews.Stage(
        CustodyView.WAITING,
        devices.all(turn).stream().flatMap(device -> turn.absence(device).stream()).toList(),
        !hasDevices(turn, false),
        note);
  }
}
