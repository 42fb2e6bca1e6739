package io.countersign.deploy.simulate.internal.site;

import akka.actor.typed.Behavior;
import io.countersign.deploy.simulate.internal.fixture.FixtureEngine;
import io.countersign.deploy.simulate.internal.fixture.FixtureRing;
import io.countersign.deploy.simulate.internal.fixture.SeededEngine;
import io.countersign.deploy.simulate.internal.storage.SimulatedDisk;
import io.countersign.deploy.simulate.internal.storage.SimulatedLog;
import io.countersign.deploy.simulate.internal.storage.SimulatedMarks;
import io.countersign.deploy.simulate.internal.storage.SimulatedRecords;
import io.countersign.device.AlarmSink;
import io.countersign.device.DeviceLimits;
import io.countersign.device.DeviceLog;
import io.countersign.device.DeviceSetup;
import io.countersign.device.Gate;
import io.countersign.device.GuardSetup;
import io.countersign.device.GuardedDevice;
import io.countersign.device.ShareSource;
import io.countersign.device.ShareVault;
import io.countersign.device.SigningDevice;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.Role;
import io.countersign.protocol.guard.BeatOpener;
import io.countersign.protocol.guard.Heartbeat;
import io.countersign.protocol.guard.Mark;
import io.countersign.protocol.guard.PairSecret;
import io.countersign.protocol.thresholdrsa.PublicRecord;
import io.countersign.protocol.thresholdrsa.SecretArithmetic;
import io.countersign.protocol.wire.Outbox;
import io.countersign.protocol.wire.SealedEnvelope;
import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A simulated signing device, with its guard if the ring gives it one. */
public final class DeviceNode extends Node {
  private static final int PREPARING_ONE_IN = 10;

  private @Nullable Consumer<byte[]> beats;
  private final InvariantChecker checker;
  private boolean destroyed;
  private @Nullable ShareFolder folder;
  private Duration stalledUntil = Duration.ZERO;

  public DeviceNode(World world, Network network, String name, InvariantChecker checker) {
    super(world, network, name, checker);
    this.checker = checker;
  }

  /** Makes the device keep its shares in files, so that it can take part in a resharing. */
  public void keepSharesIn(ShareFolder shares) {
    folder = shares;
  }

  @Override
  public void install() {
    super.install();
    try {
      disk().mount().save(Mark.of(clock().reading(), Duration.ZERO, Map.of(), false));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public Behavior<SealedEnvelope> open(SimulatedDisk.Mount files, Outbox outbox)
      throws IOException {
    checker.begins(name());
    FixtureRing known = world().known();
    Ring ring = ring(files);
    DeviceLog log =
        DeviceLog.open(
            new SimulatedLog(name(), files),
            name(),
            known.identity(name()),
            clock(),
            segmentBytes());
    log.agree(ring);
    SecretArithmetic engine =
        folder == null
            ? FixtureEngine.INSTANCE
            : new SeededEngine(world().random("engine of " + name() + incarnation()));
    ShareVault vault = ShareVault.closed(engine);
    ShareSource source = folder == null ? SAME_SHARES : folder.source(ring, files, engine);
    DeviceSetup device =
        new DeviceSetup(
            name(),
            ring,
            known.identity(name()),
            known.agreement(name()),
            vault,
            source,
            log,
            outbox,
            clock(),
            secureRandom(),
            limits(),
            Gate.ALWAYS,
            new SimulatedRecords(files));
    if (ring.guard(name()).isEmpty()) {
      vault.arm(source.open());
      return SigningDevice.create(device);
    }
    GuardSetup guard =
        new GuardSetup(
            name(),
            ring,
            new Heartbeat(
                ring.guard(name()).orElseThrow().heartbeat(), HeartbeatSourceNode.SOFTWARE),
            opener(),
            clock()::reading,
            new SimulatedMarks(name(), files),
            vault,
            () -> shares(source),
            log,
            this::destroy,
            sink -> listen(files, sink),
            List.of(),
            Optional.empty(),
            AlarmSink.NONE,
            (tick, every) -> tick(files, tick, every));
    return GuardedDevice.create(guard, device);
  }

  private static final ShareSource SAME_SHARES =
      new ShareSource() {
        @Override
        public ShareVault open() {
          throw new IllegalStateException("the guard opens the shares");
        }

        @Override
        public boolean has(String key, PublicRecord record) {
          return false;
        }
      };

  /**
   * Enables proof precomputation on only a few devices: most proofs are never requested, and
   * precomputing them all costs a seventh of a run's time.
   */
  private DeviceLimits limits() {
    boolean prepares = world().random("proofs of " + name()).nextInt(PREPARING_ONE_IN) == 0;
    return prepares ? DeviceLimits.DEFAULT : DeviceLimits.DEFAULT.unprepared();
  }

  private BeatOpener opener() {
    FixtureRing known = world().known();
    BeatOpener opener = new BeatOpener(name());
    for (Ring.Party source : known.ring().parties(Role.HEARTBEAT)) {
      opener.add(
          source, PairSecret.of(known.ring().name(), known.agreement(name()), source.agreement()));
    }
    return opener;
  }

  private ShareVault shares(ShareSource source) {
    if (destroyed) {
      throw new IllegalStateException("the shares of " + name() + " were destroyed");
    }
    checker.arms(name());
    return folder == null ? FixtureEngine.INSTANCE.vault(world().known(), name()) : source.open();
  }

  private List<String> destroy() {
    destroyed = true;
    checker.destroys(name());
    return List.of();
  }

  private Closeable listen(SimulatedDisk.Mount files, Consumer<byte[]> sink) {
    Consumer<byte[]> own =
        datagram -> {
          if (!files.isEnded()) {
            sink.accept(datagram);
          }
        };
    beats = own;
    return () -> {
      if (own.equals(beats)) {
        beats = null;
      }
    };
  }

  private Closeable tick(SimulatedDisk.Mount files, Runnable tick, Duration every) {
    boolean[] open = {true};
    Runnable again =
        new Runnable() {
          @Override
          public void run() {
            if (open[0] && !files.isEnded()) {
              if (isGuarded()) {
                tick.run();
              }
              world().timeline().after(every, this);
            }
          }
        };
    world().timeline().ready(again);
    return () -> open[0] = false;
  }

  /**
   * Withholds ticks and heartbeats from the guard for a while as the device keeps running, so that
   * only the gate can stop it from signing (I5).
   */
  public void stallGuard(Duration lasts) {
    stalledUntil = world().timeline().now().plus(lasts);
  }

  /** Returns true if the device is up and its guard is not stalled. */
  boolean isGuarded() {
    return isUp() && world().timeline().now().compareTo(stalledUntil) >= 0;
  }

  /**
   * Delivers a heartbeat datagram.
   *
   * @return true if the guard was listening
   */
  boolean beat(byte[] datagram) {
    if (beats == null || !isGuarded()) {
      return false;
    }
    beats.accept(datagram);
    return true;
  }
}
