package io.countersign.admin.internal.hosts.update;

import io.countersign.admin.internal.session.FakeRing;
import io.countersign.admin.internal.session.FakeTicker;
import io.countersign.deploy.local.RingFolder;
import io.countersign.deploy.local.internal.BuildChoice;
import io.countersign.protocol.evidence.Ring;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** A node with real files of its choice, and a supervisor that starts it a second after its end. */
final class FakeNode implements SupervisedNode {
  /** The behaviour of a process. */
  enum Start {
    WORKS,
    NEVER,
    CRASHES,
    UNHEARD,
    DISARMED,
    IGNORES_CHOICE
  }

  private final class Started implements Instance {
    private final String hash;

    Started(String hash) {
      this.hash = hash;
    }

    @Override
    public boolean isAlive() {
      return process.equals(Optional.of(this));
    }

    @Override
    public boolean runs(Path build) {
      return build.getFileName().toString().equals(hash);
    }

    @Override
    public boolean isTooOld() {
      return tooOld && hash.equals(BuildChoice.INSTALLED);
    }
  }

  Start onNew = Start.WORKS;
  Start onFormer = Start.WORKS;
  boolean tooOld;
  Ring ownRing;

  /** The seconds at which it was told to stop. */
  final List<Long> stops = new ArrayList<>();

  private final Ring.Party party;
  private final RingFolder.NodeFolder folder;
  private final FakeRing live;
  private final FakeTicker ticker;
  private Optional<Instance> process = Optional.of(new Started(BuildChoice.INSTALLED));
  private long logBytes = 100;

  FakeNode(RingFolder ring, String name, FakeRing live, FakeTicker ticker) throws IOException {
    this.party = live.ring().party(name).orElseThrow();
    this.folder = ring.node(name);
    this.live = live;
    this.ticker = ticker;
    this.ownRing = live.ring();
    Files.createDirectories(folder.path());
  }

  /** Starts the chosen build, unless a process runs. */
  void start() throws IOException {
    start(choice().chosen());
  }

  /** Starts with a choice that the supervisor has read earlier. */
  void start(String chosen) {
    Start start = chosen.equals(BuildChoice.INSTALLED) ? onFormer : onNew;
    if (process.isPresent() || start == Start.NEVER) {
      return;
    }
    Started started = new Started(start == Start.IGNORES_CHOICE ? BuildChoice.INSTALLED : chosen);
    process = Optional.of(started);
    if (start == Start.CRASHES) {
      ticker.in(
          2,
          () -> {
            if (started.isAlive()) {
              restart();
            }
          });
    } else if (start == Start.DISARMED) {
      live.states.put(name(), "no-shares");
    } else if (start != Start.UNHEARD) {
      live.states.remove(name());
      logBytes++;
    }
  }

  /** Ends the process for good. */
  void end() {
    process = Optional.empty();
    live.states.put(name(), "down");
  }

  private void restart() {
    end();
    ticker.in(1, this::start);
  }

  @Override
  public void stop() {
    stops.add(ticker.seconds());
    restart();
  }

  @Override
  public Ring.Party party() {
    return party;
  }

  @Override
  public RingFolder.NodeFolder folder() {
    return folder;
  }

  @Override
  public Ring ownRing() {
    return ownRing;
  }

  @Override
  public Optional<Instance> process() {
    return process;
  }

  @Override
  public long logBytes() {
    return logBytes;
  }
}
