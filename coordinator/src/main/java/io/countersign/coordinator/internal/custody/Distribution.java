package io.countersign.coordinator.internal.custody;

import io.countersign.coordinator.CustodyView;
import io.countersign.coordinator.internal.custody.CustodyInput.Finding;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.internal.custody.AutomaticDrafts;
import io.countersign.protocol.evidence.internal.custody.ContinuityKeys;
import io.countersign.protocol.evidence.internal.custody.ReshareOrder;
import io.countersign.protocol.reshare.internal.ReshareMessage;
import io.countersign.protocol.reshare.internal.ReshareMessage.Dealt;
import io.countersign.protocol.reshare.internal.Run;
import io.countersign.protocol.reshare.internal.RunHeader;
import io.countersign.protocol.reshare.internal.SignedDealing;
import io.countersign.protocol.thresholdrsa.CheckFailed;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.PublicRecord;
import io.countersign.protocol.wire.Refusal;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The second half of a run: it collects and verifies the sources' dealings, delivers each one as
 * soon as it is verified, and collects the targets' acknowledgements. The loss of a source ends the
 * run. A lost target is left behind while enough others remain.
 */
final class Distribution {
  /** A run fails after this long without progress. */
  static final Duration DEADLINE = Duration.ofSeconds(60);

  /** Time without progress after which enough acknowledgements do for all. */
  static final Duration TIMEOUT = Duration.ofSeconds(10);

  private static final String COMPLAINT = "reshare:complaint";

  private final Participants devices;
  private final RunHeader header;
  private final Run run;
  private final Questions questions = new Questions(Questions.WORK);

  /** The targets that still take part. */
  private final List<String> targets;

  /** The sources that have sent a dealing, verified or not. */
  private final Set<String> answered = new HashSet<>();

  private final Map<String, Dealt> dealings = new HashMap<>();

  /** Confirmed deliveries, as target and source. */
  private final Set<List<String>> delivered = new HashSet<>();

  private final Set<String> complained = new HashSet<>();
  private final Map<String, ReshareMessage.Trial> trials = new HashMap<>();

  /** Acknowledgements that wait for the new sharing to be computed. */
  private final Map<String, Octets> unverified = new TreeMap<>();

  private final Map<String, Octets> acknowledgements = new TreeMap<>();
  private final Map<String, String> refusals = new HashMap<>();
  private final List<String> losses = new ArrayList<>();
  private @Nullable PublicRecord shared;
  private @Nullable String failure;
  private boolean checkingTrials;
  private boolean tried;
  private Instant progress;

  Distribution(Turn turn, Participants devices, RunHeader header) {
    this.devices = devices;
    this.header = header;
    this.run = Run.of(turn.ring(), devices.order(), header);
    this.targets = new ArrayList<>(header.targets());
    this.progress = turn.now();
    devices.log(
        turn,
        "reshare-planned",
        header.epoch(),
        Map.of("sources", header.sources(), "targets", header.targets(), "header", id().hex()));
  }

  /** Returns the hash of the header. */
  Octets id() {
    return run.hash();
  }

  void on(Turn turn, String device, ReshareMessage message) {
    boolean target = targets.contains(device);
    if (message instanceof Dealt m && m.run().equals(id())) {
      onDealt(turn, device, m);
    } else if (message instanceof ReshareMessage.Declined m) {
      onDeclined(device, m);
    } else if (message instanceof ReshareMessage.Received m && m.run().equals(id()) && target) {
      for (String source : header.sources()) {
        if (m.sources().contains(source) && delivered.add(List.of(device, source))) {
          progress = turn.now();
        }
      }
    } else if (message instanceof ReshareMessage.Complained m && m.run().equals(id()) && target) {
      onComplained(turn, device, m);
    } else if (message instanceof ReshareMessage.Tried m && m.run().equals(id()) && target) {
      if (m.trial().device().equals(device) && trials.putIfAbsent(device, m.trial()) == null) {
        progress = turn.now();
      }
    } else if (message instanceof ReshareMessage.Acknowledged m && m.run().equals(id()) && target) {
      if (!acknowledgements.containsKey(device)) {
        unverified.put(device, m.signature());
      }
    }
  }

  private void onDealt(Turn turn, String device, Dealt dealt) {
    if (header.sources().contains(device) && answered.add(device)) {
      compute(
          turn,
          () -> {
            run.verify(device, dealt);
            return new CustodyInput.ValidDealing(dealt);
          },
          e -> new CustodyInput.WrongSource(device, e.check()));
    }
  }

  private void onComplained(Turn turn, String device, ReshareMessage.Complained complaint) {
    Dealt dealt = dealings.get(complaint.source());
    if (dealt != null && complained.add(device)) {
      compute(
          turn,
          () ->
              run.judge(device, complaint, dealt).equals(complaint.source())
                  ? new CustodyInput.WrongSource(complaint.source(), "reshare:share")
                  : new CustodyInput.WrongTarget(device, COMPLAINT),
          e -> new CustodyInput.WrongTarget(device, COMPLAINT));
    }
  }

  private void onDeclined(String device, ReshareMessage.Declined declined) {
    Refusal refusal = declined.refusal();
    if (refusal.code() == Refusal.Code.BUSY || declined.step().equals("Invite")) {
      return;
    }
    refusals.put(device, refusal.detail());
    if (refusal.code() != Refusal.Code.NOT_READY
        || refusal.check().equals(OrderProgress.EPOCH_USED)) {
      lose(device, "refused (" + refusal.check() + ": " + refusal.detail() + ")");
    }
  }

  void on(Turn turn, Finding finding) {
    progress = turn.now();
    switch (finding) {
      case CustodyInput.ValidDealing f -> {
        dealings.put(f.dealt().dealing().source(), f.dealt());
        if (isDealt()) {
          List<SignedDealing> all =
              header.sources().stream().map(dealings::get).map(Dealt::dealing).toList();
          compute(
              turn,
              () -> new CustodyInput.NewSharing(run.sharing(all)),
              Distribution::inconsistent);
        }
      }
      case CustodyInput.NewSharing f -> shared = f.shared();
      case CustodyInput.ValidTrials _ -> tried = true;
      case CustodyInput.WrongSource f -> {
        devices.blame(turn, header.epoch(), f.device(), f.check());
        failure = f.device() + " gave a wrong value (" + f.check() + ")";
      }
      case CustodyInput.WrongTarget f -> {
        devices.blame(turn, header.epoch(), f.device(), f.check());
        lose(f.device(), "gave a wrong value (" + f.check() + ")");
      }
      case CustodyInput.Inconsistent f -> {
        // No check names the source, so the next run prefers others.
        header.sources().forEach(devices::failed);
        failure = f.reason();
      }
      default -> throw new IllegalStateException("no handler for " + finding.getClass());
    }
  }

  private static Finding inconsistent(CheckFailed e) {
    return new CustodyInput.Inconsistent(e.check() + ": " + e.detail());
  }

  private void compute(Turn turn, Supplier<Finding> job, Function<CheckFailed, Finding> failed) {
    Octets id = id();
    turn.effect(
        new CustodyEffect.Compute(() -> {
          try {
            return new CustodyInput.Checked(id, job.get());
          } catch (CheckFailed e) {
            return new CustodyInput.Checked(id, failed.apply(e));
          }
        }));
  }

  /** Gives up on a device, unless it has done its part. */
  private void lose(String device, String how) {
    if (!awaited().contains(device)) {
      return;
    }
    devices.failed(device);
    losses.add(device + " " + how);
    targets.remove(device);
    boolean source = header.sources().contains(device) && !answered.contains(device);
    if (source || (run.needsTrial() && !tried)) {
      failure = device + " " + how;
    }
  }

  /** Sends what is due. Returns the result once there are enough acknowledgements. */
  Optional<AutomaticDrafts.Commit> settle(Turn turn) {
    PublicRecord sharing = shared;
    if (sharing != null) {
      verifyAcknowledgements(turn, sharing);
      checkTrials(turn, sharing);
    }
    awaited().stream().filter(d -> !turn.isUp(d)).forEach(device -> lose(device, "is down"));
    if (failure != null) {
      return Optional.empty();
    }
    if (sharing != null
        && devices.suffice(turn, acknowledgements.keySet())
        && (awaited().isEmpty() || turn.hasPassed(TIMEOUT, progress))) {
      return Optional.of(new AutomaticDrafts.Commit(devices.order(), sharing, acknowledgements));
    }
    if (!devices.suffice(turn, targets)) {
      failure = "too few new holders are left: " + String.join(", ", losses);
    } else if (turn.hasPassed(DEADLINE, progress)) {
      due().forEach(devices::failed);
      failure = "no answer in time from " + String.join(", ", due());
    } else {
      ask(turn);
    }
    return Optional.empty();
  }

  private void verifyAcknowledgements(Turn turn, PublicRecord sharing) {
    ReshareOrder order = devices.order();
    try {
      unverified.forEach((device, signature) -> {
        if (order.isAcknowledged(turn.ring(), order.keyRecord(sharing), device, signature)
            && ContinuityKeys.listIn(turn.ring(), order, signature).equals(run.continuityKeys())) {
          acknowledgements.put(device, signature);
          progress = turn.now();
        } else {
          lose(device, "acknowledged another sharing");
        }
      });
    } catch (EvidenceException e) {
      failure = String.valueOf(e.getMessage());
    }
    unverified.clear();
  }

  private void checkTrials(Turn turn, PublicRecord sharing) {
    if (run.needsTrial() && !checkingTrials && trials.size() == header.targets().size()) {
      checkingTrials = true;
      List<ReshareMessage.Trial> all = allTrials();
      List<String> names = devices.targets();
      compute(
          turn,
          () -> {
            run.verifyTrials(sharing, all);
            return new CustodyInput.ValidTrials();
          },
          e ->
              e.culprit().isPresent()
                  ? new CustodyInput.WrongTarget(names.get(e.culprit().getAsInt() - 1), e.check())
                  : inconsistent(e));
    }
  }

  private List<ReshareMessage.Trial> allTrials() {
    return header.targets().stream().map(trials::get).toList();
  }

  private void ask(Turn turn) {
    for (String source : header.sources()) {
      if (!answered.contains(source)) {
        questions.ask(turn, source, "deal", () -> new ReshareMessage.Deal(header));
      }
    }
    for (String target : targets) {
      if (acknowledgements.containsKey(target) || unverified.containsKey(target)) {
        continue;
      }
      if (tried) {
        questions.ask(
            turn,
            target,
            "confirm",
            () -> new ReshareMessage.Confirm(run.targetsHeader(), allTrials()));
      } else if (!trials.containsKey(target)) {
        deliver(turn, target);
      }
    }
  }

  /** If all dealings have arrived, one is repeated, because its answer is the acknowledgement. */
  private void deliver(Turn turn, String target) {
    List<String> lacking =
        header.sources().stream().filter(s -> !delivered.contains(List.of(target, s))).toList();
    for (String source : lacking.isEmpty() ? header.sources().subList(0, 1) : lacking) {
      Dealt dealt = dealings.get(source);
      if (dealt != null) {
        questions.ask(turn, target, "deliver " + source, () -> run.deliver(dealt, target));
      }
    }
  }

  /** Returns the devices from which anything is still expected. */
  private List<String> awaited() {
    return Stream.concat(
            header.sources().stream().filter(source -> !answered.contains(source)),
            targets.stream().filter(target -> !acknowledgements.containsKey(target)))
        .distinct()
        .toList();
  }

  /** Returns the devices whose answer is the next step. */
  private List<String> due() {
    return isDealt()
        ? awaited().stream().filter(device -> tried || !trials.containsKey(device)).toList()
        : header.sources().stream().filter(source -> !dealings.containsKey(source)).toList();
  }

  boolean isDealt() {
    return dealings.size() == header.sources().size();
  }

  /** Returns why the run has failed. */
  Optional<String> failure() {
    return Optional.ofNullable(failure);
  }

  List<String> acknowledged() {
    return List.copyOf(acknowledgements.keySet());
  }

  List<CustodyView.Wait> waits() {
    return due().stream()
        .map(device ->
            refusals.containsKey(device)
                ? new CustodyView.Wait(device, "refused", refusals.get(device))
                : OrderViews.working(device))
        .toList();
  }
}
