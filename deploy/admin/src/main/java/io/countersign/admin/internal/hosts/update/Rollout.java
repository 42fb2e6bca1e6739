package io.countersign.admin.internal.hosts.update;

import io.countersign.admin.AdminException;
import io.countersign.admin.AdminException.Reason;
import io.countersign.admin.Listener;
import io.countersign.admin.internal.session.LiveRing;
import io.countersign.assessment.internal.facts.CoordinatorReport;
import io.countersign.client.internal.Deadline;
import io.countersign.client.internal.Ticker;
import io.countersign.deploy.client.ApiException;
import io.countersign.deploy.client.internal.CoordinatorState;
import io.countersign.deploy.local.internal.BuildTrial;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.Role;
import io.countersign.protocol.time.internal.Durations;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** The restart of a node on a new build once the ring can spare it, undone if it fails. */
final class Rollout {
  private static final Duration POLL = Duration.ofMillis(400);

  /** A new process must live this long. By then the status no longer reflects its predecessor. */
  private static final Duration STEADY = Duration.ofSeconds(4);

  /** A healthy node may end once or twice while it rejoins the cluster. */
  private static final int MOST_STARTS = 3;

  private final LiveRing live;
  private final Ticker ticker;
  private final List<String> own;
  private final UpdateLimits limits;
  private final String hash;
  private final Path build;
  private final Listener listener;

  /**
   * @param own the names of this machine's nodes
   */
  Rollout(
      LiveRing live,
      Ticker ticker,
      List<String> own,
      UpdateLimits limits,
      String hash,
      Path build,
      Listener listener) {
    this.listener = listener;
    this.live = live;
    this.ticker = ticker;
    this.own = own;
    this.limits = limits;
    this.hash = hash;
    this.build = build;
  }

  /**
   * Moves a node to the build, or continues an interrupted move.
   *
   * @throws AdminException if the ring cannot spare the node, or the node does not come up
   */
  void move(SupervisedNode node) throws IOException, InterruptedException {
    boolean armed = true;
    long logged = -1;
    boolean begun = node.choice().isOnTrial() && node.choice().chosen().equals(hash);
    if (!begun || (node.process().isPresent() && !node.runs(build))) {
      armed = awaitTurn(node).map(view -> view.isArmed(node.party())).orElse(true);
      listener.progress(node.name() + ": restarting on the new build");
      new BuildTrial(node.choice()).begin(hash);
      node.stop();
      logged = node.logBytes();
    }
    Optional<String> failure = awaitBack(node, true, armed, logged);
    if (failure.isEmpty()) {
      new BuildTrial(node.choice()).keep();
      return;
    }
    listener.progress(
        "%s: %s; returning to the former build".formatted(node.name(), failure.get()));
    new BuildTrial(node.choice()).undo();
    if (node.process().isEmpty() || node.runs(build)) {
      node.stop();
    }
    String now =
        awaitBack(node, false, armed, -1)
            .map(why -> "It is NOT BACK on the former build either: " + why)
            .orElse("It runs the former build again");
    throw new AdminException(
        Reason.REMOTE,
        ("%s did not come up on the new build: %s. %s. No further node was restarted; see the logs"
                + " in %s, or journalctl -u countersign@%s")
            .formatted(node.name(), failure.get(), now, node.folder().run(), node.name()));
  }

  /** Waits until the node may be stopped, and returns the view that allowed it, if any. */
  private Optional<RingView> awaitTurn(SupervisedNode node)
      throws IOException, InterruptedException {
    Deadline spare = ticker.after(limits.spare());
    String said = "";
    while (true) {
      Deadline turn = ticker.after(Duration.ofSeconds(Turns.OPEN_SECONDS));
      Optional<RingView> view = look(node);
      if (live.ring().revokes(node.name())) {
        throw new AdminException(
            Reason.LOCAL,
            "record %d revokes %s: run this again for the other nodes"
                .formatted(live.ring().sequence(), node.name()));
      }
      // An answer that took long may be from a turn that has ended.
      boolean fresh = !turn.hasPassed();
      Optional<String> need =
          view.isEmpty()
              ? Optional.of("no coordinator serves")
              : view.get().whyNeeded(node.party());
      boolean mayStop = limits.force() || need.isEmpty();
      if (mayStop && view.map(one -> fresh && turns().allow(one.status().time())).orElse(true)) {
        return view;
      }
      String why = mayStop ? "it is not this machine's turn" : need.orElseThrow();
      if (mayStop) {
        spare = ticker.after(limits.spare()); // Waiting for a turn does not count.
      } else if (spare.hasPassed()) {
        throw new AdminException(
            Reason.CANNOT_SUCCEED,
            ("the ring cannot spare %s: %s. Bring the other nodes up and run this again, or"
                    + " interrupt signing with --force")
                .formatted(node.name(), why));
      }
      if (!why.equals(said)) {
        listener.progress(node.name() + ": waiting, because " + why);
        said = why;
      }
      ticker.sleep(POLL); // The wait for a turn has no limit.
    }
  }

  /** Machines agree on the turns only if each takes them from the latest record. */
  private Turns turns() {
    return new Turns(
        MachineUpdate.ORDER.stream()
            .flatMap(role -> live.ring().inForce(role).stream())
            .map(Ring.Party::name)
            .toList(),
        own);
  }

  /**
   * Waits for a restarted node, and returns why it is not back if it fails or the time is up.
   *
   * @param onNew true if it should run the new build
   * @param logged the size that its audit log had after it stopped, or -1 if unknown
   */
  private Optional<String> awaitBack(SupervisedNode node, boolean onNew, boolean armed, long logged)
      throws IOException, InterruptedException {
    // A source that runs but is not heard would, in the end, make its devices erase their shares.
    Duration proof =
        onNew && !limits.force()
            ? RingView.silenceShowsAfter(live.ring(), node.party())
            : Duration.ZERO;
    Deadline back = ticker.after(limits.start().plus(proof));
    Deadline steady = Deadline.never();
    Set<SupervisedNode.Instance> seen = new HashSet<>();
    Optional<String> why = Optional.of("no supervisor or systemd unit has started it");
    while (back.pause(POLL)) {
      Optional<SupervisedNode.Instance> process = node.process();
      if (process.isEmpty()) {
        why = seen.isEmpty() ? why : Optional.of("its process ended");
        if (seen.size() >= MOST_STARTS) {
          return Optional.of("its process ended " + seen.size() + " times");
        }
      } else if (seen.add(process.get())) {
        steady = ticker.after(STEADY.plus(proof));
        why = Optional.of("its process had only just started");
      } else if (steady.hasPassed()) {
        if (process.get().runs(build) == onNew) {
          why = whyNotBack(node, armed, logged);
          if (why.isEmpty() && process.get().isAlive()) {
            return why;
          }
        } else if (!onNew) {
          node.stop(); // It was started just before the choice was undone.
        } else if (process.get().isAlive()) {
          return Optional.of("its supervisor or launcher started another build");
        }
      }
    }
    return Optional.of(
        why.orElse("its process ended") + " after " + Durations.text(limits.start()));
  }

  private Optional<String> whyNotBack(SupervisedNode node, boolean armed, long logged)
      throws IOException, InterruptedException {
    // The status shows no satellite, source or service. The last two log their start.
    Role role = node.party().role();
    if ((role == Role.HEARTBEAT || role == Role.SERVICE) && node.logBytes() <= logged) {
      return Optional.of("it has not logged its start");
    }
    if (role == Role.SATELLITE
        || role == Role.SERVICE
        || (role == Role.HEARTBEAT && limits.force())) {
      return Optional.empty();
    }
    return look(node)
        .map(view -> view.whyNotBack(node.party(), armed))
        .orElse(Optional.of("no coordinator serves"));
  }

  /** Asks the ring. Returns empty if no coordinator serves. */
  private Optional<RingView> look(SupervisedNode node) throws InterruptedException {
    try {
      Set<String> ready = node.party().role() == Role.COORDINATOR ? readyCoordinators() : Set.of();
      RingView view = new RingView(live.ring(), live.status(), ready);
      if (view.status().record() > live.ring().sequence()) {
        live.refresh();
      }
      return Optional.of(view).filter(one -> one.status().halted().isEmpty());
    } catch (ApiException e) {
      if (!e.transientFailure()) {
        throw e;
      }
      return Optional.empty();
    }
  }

  /** A member of a group counts only once it has the journal, and its vote. */
  private Set<String> readyCoordinators() throws InterruptedException {
    CoordinatorReport report = live.group();
    if (report.isGroup()) {
      return Set.copyOf(report.names(CoordinatorReport.Member::couldServe));
    }
    return live.coordinators().entrySet().stream()
        .filter(entry -> entry.getValue() != CoordinatorState.UNREACHABLE)
        .map(Map.Entry::getKey)
        .collect(Collectors.toSet());
  }
}
