package io.countersign.deploy.drill;

import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import akka.actor.typed.ChildFailed;
import akka.actor.typed.javadsl.Behaviors;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.countersign.deploy.drill.Trace.Slot;
import io.countersign.deploy.guard.BootClock;
import io.countersign.deploy.node.DrilledDevice;
import io.countersign.device.GuardDrill;
import io.countersign.protocol.internal.io.DaemonThreads;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A process that hosts several temporary devices for the heartbeat drill. Each is opened from its
 * own directory as a real node would open it, with its own guard, port, log and mark. Holds the
 * devices' secrets.
 */
public final class DeviceHost {
  /** The exit code when all devices are erased. */
  public static final int ERASED = 78;

  /** The marker file that this process creates once its devices are open. */
  static final String READY = "ready";

  /** The marker file that the drill creates to start the guards. */
  static final String GO = "go";

  private static final Duration POLL = Duration.ofMillis(10);
  private static final int PARENT_GONE = 75;
  private static final Logger LOG = LoggerFactory.getLogger(DeviceHost.class);

  private final Path folder;
  private final boolean guarded;
  private final Clock clock;
  private final Supplier<Duration> boot;

  private sealed interface Message {}

  private record Start(Path device, Behavior<Void> guard, Trace trace) implements Message {}

  private record Gone(Trace trace) implements Message {}

  private DeviceHost(Path folder, boolean guarded, Clock clock, Supplier<Duration> boot) {
    this.folder = folder;
    this.guarded = guarded;
    this.clock = clock;
    this.boot = boot;
  }

  /**
   * Runs until all devices are erased or standard input closes.
   *
   * @param folder the directory with one subdirectory for each device
   * @param guarded true to set up the devices' guards
   * @param acting true to compute partial signatures continuously
   * @return the exit code
   */
  public static int run(Path folder, boolean guarded, boolean acting, Clock clock)
      throws IOException {
    endWithInput();
    BootClock clocks = BootClock.ofThisMachine(clock);
    Supplier<Duration> boot = () -> clocks.get().boot();
    return new DeviceHost(folder, guarded, clock, boot)
        .run(acting ? Optional.of(DeviceExerciser.start(boot)) : Optional.empty());
  }

  private int run(Optional<DeviceExerciser> acting) throws IOException {
    List<Path> devices;
    try (Stream<Path> inside = Files.list(folder)) {
      devices = inside.filter(path -> Files.exists(path.resolve("node.conf"))).sorted().toList();
    }
    Config config =
        ConfigFactory.parseString(
                """
                akka.actor.provider = local
                akka.coordinated-shutdown.run-by-jvm-shutdown-hook = off
                """)
            .withFallback(ConfigFactory.load());
    ActorSystem<Message> system = ActorSystem.create(guardian(devices.size()), "drill", config);
    List<Optional<DrilledDevice>> all = new ArrayList<>();
    for (Path device : devices) {
      all.add(DrilledDevice.open(device.resolve("node.conf"), guarded, clock));
    }
    awaitGo();
    for (int i = 0; i < devices.size(); i++) {
      begin(system, devices.get(i), all.get(i), acting);
    }
    LOG.info("{} devices", devices.size());
    system.getWhenTerminated().toCompletableFuture().join();
    for (Optional<DrilledDevice> device : all) {
      if (device.isPresent()) {
        device.get().close();
      }
    }
    return ERASED;
  }

  private void begin(
      ActorSystem<Message> system,
      Path folder,
      Optional<DrilledDevice> device,
      Optional<DeviceExerciser> acting)
      throws IOException {
    Trace trace = Trace.open(folder);
    trace.set(Slot.BEGAN, boot.get());
    if (device.isEmpty()) {
      system.tell(new Gone(trace));
    } else if (device.get().drill().isPresent()) {
      GuardDrill drill = device.get().drill().get();
      system.tell(new Start(folder, drill.behavior(), trace));
      acting.ifPresent(acts -> acts.add(drill, trace));
    }
  }

  /** Signals that all devices are open, and waits for the drill's signal to start the guards. */
  private void awaitGo() throws IOException {
    Files.writeString(folder.resolve(READY), "");
    while (!Files.exists(folder.resolve(GO))) {
      LockSupport.parkNanos(POLL.toNanos());
    }
  }

  /** Watches the guards, and stops the actor system once all have erased their devices. */
  private Behavior<Message> guardian(int count) {
    return Behaviors.setup(context -> {
      List<String> dead = new ArrayList<>();
      Map<String, Trace> traces = new HashMap<>();
      return Behaviors.receive(Message.class)
          .onMessage(
              Start.class,
              start -> {
                String name = String.valueOf(start.device().getFileName());
                traces.put(name, start.trace());
                context.watch(context.spawn(start.guard(), name));
                return Behaviors.same();
              })
          .onMessage(
              Gone.class,
              gone -> {
                gone.trace().set(Slot.DEAD, boot.get());
                dead.add("before");
                return dead.size() == count ? Behaviors.stopped() : Behaviors.same();
              })
          .onSignal(
              ChildFailed.class,
              failed -> {
                String name = failed.getRef().path().name();
                Trace trace = traces.get(name);
                if (trace == null || !DrilledDevice.isErasing(failed.getCause())) {
                  LOG.error("{} failed", name, failed.getCause());
                  return Behaviors.same();
                }
                trace.set(Slot.DEAD, boot.get());
                dead.add(name);
                return dead.size() == count ? Behaviors.stopped() : Behaviors.same();
              })
          .build();
    });
  }

  /**
   * Halts this process when standard input closes, which happens however the parent process ends.
   */
  private static void endWithInput() {
    DaemonThreads.start(
        "watch-input",
        () -> {
          try {
            while (System.in.read() >= 0) {}
          } catch (IOException e) {
            LOG.warn("standard input failed: {}", e.getMessage());
          }
          Runtime.getRuntime().halt(PARENT_GONE);
        });
  }
}
