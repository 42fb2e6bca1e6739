package io.countersign.deploy.drill;

import io.countersign.deploy.config.Endpoint;
import io.countersign.deploy.config.NodeConfig;
import io.countersign.deploy.drill.Trace.Slot;
import io.countersign.deploy.guard.BootClock;
import io.countersign.deploy.local.PrivateFiles;
import java.io.IOException;
import java.net.BindException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.locks.LockSupport;

/**
 * The temporary ring, clocks and helpers shared by all parts of the heartbeat drill.
 *
 * @param folder the drill's working directory
 * @param keep true to keep its files afterwards
 */
record DrillContext(Path folder, ThrowAwayRing ring, BootClock boot, Clock clock, boolean keep) {
  static final String HOST = "127.0.0.1";
  private static final Duration POLL = Duration.ofMillis(10);
  private static final long ARMED_WITHIN = 100;
  private static final long TIMEOUT_MILLIS = 180_000;
  private static final int FIRST_PORT = 61_000;
  private static final int PORTS = 65_536 - FIRST_PORT;

  /** Spreads the ports of drills that run at the same time. */
  private static final int PORTS_PER_DRILL = 64;

  /** Returns the boot clock in milliseconds. */
  long now() {
    return boot.get().boot().toMillis();
  }

  /** Deletes a directory unless files are to be kept. */
  void remove(Path done) throws IOException {
    if (!keep) {
      PrivateFiles.deleteTree(done);
    }
  }

  void pause() throws InterruptedException {
    LockSupport.parkNanos(POLL.toNanos());
    if (Thread.interrupted()) {
      throw new InterruptedException("the drill");
    }
  }

  void pauseUntil(long moment) throws InterruptedException {
    while (now() < moment) {
      pause();
    }
  }

  /**
   * Finds free UDP ports on the loopback address. Devices bind them much later, so they lie above
   * Linux's default ephemeral range, from which the relay gets its own ports meanwhile.
   */
  static Iterator<Endpoint> addresses(int count) throws IOException {
    List<Endpoint> free = new ArrayList<>();
    long offset = ProcessHandle.current().pid() * PORTS_PER_DRILL;
    for (int i = 0; i < PORTS && free.size() < count; i++) {
      int port = FIRST_PORT + Math.floorMod(offset + i, PORTS);
      if (isFree(port)) {
        free.add(new Endpoint(HOST, port));
      }
    }
    if (free.size() < count) {
      throw new BindException(
          "fewer than %d UDP ports from %d up are free; stop the programs that use them"
              .formatted(count, FIRST_PORT));
    }
    return free.iterator();
  }

  private static boolean isFree(int port) throws IOException {
    try (DatagramSocket socket = new DatagramSocket(port, InetAddress.getLoopbackAddress())) {
      return socket.isBound();
    } catch (BindException e) {
      return false;
    }
  }

  /**
   * Creates a device in a host's directory by copying one of the ring's devices, chosen
   * round-robin.
   */
  ObservedDevice device(Path host, int number, Endpoint beats, Duration disarm, Duration erase)
      throws IOException {
    PrivateFiles.folder(host);
    Path target = host.resolve("%03d-%s".formatted(number, name(number)));
    ring.copy(target, name(number), beats, disarm, erase, clock);
    return new ObservedDevice(target, number, disarm.toMillis(), erase.toMillis());
  }

  /** Returns the heartbeat target for a device. */
  NodeConfig.Target target(int number, Endpoint address) {
    return new NodeConfig.Target(name(number), address);
  }

  private String name(int number) {
    return ring.devices().get(number % ring.devices().size());
  }

  /**
   * Starts the device host processes. Once they and the sources are up, starts the guards with
   * their silence timers at zero.
   *
   * @param inTurn true to arm one process's devices before starting the next one's guards, because
   *     opening shares is expensive and the limits may be short
   * @throws IOException on timeout, or if a process exits
   */
  void start(List<ScheduledHost> hosts, boolean inTurn) throws IOException, InterruptedException {
    for (ScheduledHost host : hosts) {
      host.process().start();
    }
    long end = now() + TIMEOUT_MILLIS;
    while (!hosts.stream().allMatch(host -> host.process().isReady()) || !allSend()) {
      requireAlive(hosts);
      requireBefore(end, "up");
      pause();
    }
    for (ScheduledHost host : hosts) {
      for (ObservedDevice subject : host.subjects()) {
        ring.beginSilence(subject.folder(), name(subject.number()), clock);
      }
      host.process().go();
      if (inTurn) {
        awaitArmed(List.of(host));
      }
    }
  }

  private boolean allSend() throws IOException {
    for (String source : ring.sources()) {
      if (!ring.isSending(source)) {
        return false;
      }
    }
    return true;
  }

  private void requireAlive(List<ScheduledHost> hosts) throws IOException {
    for (ScheduledHost host : hosts) {
      if (!host.process().isAlive()) {
        throw new IOException(
            "a device host process exited unexpectedly: " + host.process().output());
      }
    }
  }

  private void requireBefore(long end, String what) throws IOException {
    if (now() > end) {
      throw new IOException("the devices were not " + what + " within " + TIMEOUT_MILLIS + " ms");
    }
  }

  /**
   * Waits until all devices are armed at the same time.
   *
   * @throws GuardViolationException if a device that had armed is erased meanwhile
   * @throws MachineTooBusyException if a device is erased before it ever armed, because its process
   *     was too slow to receive heartbeats
   * @throws IOException on timeout, or if a process exits
   */
  void awaitArmed(List<ScheduledHost> hosts) throws IOException, InterruptedException {
    long end = now() + TIMEOUT_MILLIS;
    while (!allArmed(hosts)) {
      for (ScheduledHost host : hosts) {
        for (ObservedDevice subject : host.subjects()) {
          if (subject.trace().get(Slot.DEAD) > 0 && subject.trace().get(Slot.OPENED) == 0) {
            throw new MachineTooBusyException(subject + " was not armed before its erase-after");
          }
          if (subject.trace().get(Slot.DEAD) > 0) {
            throw new GuardViolationException(
                host.script()
                    + " "
                    + subject
                    + " was erased although its heartbeats were arriving");
          }
        }
      }
      requireAlive(hosts);
      requireBefore(end, "armed");
      pause();
    }
  }

  private boolean allArmed(List<ScheduledHost> hosts) {
    long now = now();
    return hosts.stream()
        .flatMap(host -> host.subjects().stream())
        .allMatch(
            subject -> subject.isArmed(now, ARMED_WITHIN) && subject.trace().get(Slot.ACTS) > 0);
  }
}
