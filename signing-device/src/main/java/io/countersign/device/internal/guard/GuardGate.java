package io.countersign.device.internal.guard;

import io.countersign.device.AlarmSink;
import io.countersign.device.Gate;
import io.countersign.device.ThreatEvent;
import io.countersign.protocol.guard.Reading;
import io.countersign.protocol.wire.DeviceProtocol.AlarmCount;
import io.countersign.protocol.wire.DeviceProtocol.SourceSilence;
import io.countersign.protocol.wire.Refusal;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * The gate of a guarded device: open until a boot-clock deadline that only the guard extends. It
 * reads the clock on every check, so a process that was suspended past the deadline finds it closed
 * even before its guard runs. Thread-safe; only the guard changes it.
 */
public final class GuardGate implements Gate {
  static final Duration FOR_EVER = Duration.ofSeconds(Long.MAX_VALUE);

  private final Supplier<Reading> clock;
  private volatile Duration until = Duration.ZERO;

  /** Boot-clock time at which enough heartbeat sources were last heard. */
  private volatile Duration heard;

  /** Boot-clock time at which each source was last heard. */
  private volatile Map<String, Duration> sources = Map.of();

  /** Expiry of the satellites' permission; unlimited without satellites. */
  private volatile Duration satellites = FOR_EVER;

  private volatile boolean marked = true;

  private volatile Consumer<ThreatEvent> guard = event -> {};

  private final AlarmBoard alarms;
  private final Gate build;

  public GuardGate(Supplier<Reading> clock) {
    this(clock, new AlarmBoard(AlarmSink.NONE));
  }

  public GuardGate(Supplier<Reading> clock, AlarmBoard alarms) {
    this(clock, alarms, Gate.ALWAYS);
  }

  /**
   * @param build closed while the record does not name the device's build
   */
  public GuardGate(Supplier<Reading> clock, AlarmBoard alarms, Gate build) {
    this.build = build;
    this.clock = clock;
    this.alarms = alarms;
    this.heard = clock.get().boot();
  }

  @Override
  public boolean isOpen() {
    Duration now = clock.get().boot();
    return now.compareTo(until) < 0 && now.compareTo(satellites) < 0 && allowsBuild();
  }

  @Override
  public boolean allowsBuild() {
    return build.isOpen();
  }

  @Override
  public boolean isOfGuard() {
    return true;
  }

  @Override
  public Refusal shut(String device) {
    if (!allowsBuild()) {
      return build.shut(device);
    }
    return clock.get().boot().compareTo(satellites) < 0
        ? Gate.super.shut(device)
        : Refusal.of(
            Refusal.Code.NOT_READY,
            "guard:satellites",
            device + " is disarmed: too few of its satellites permit it to sign");
  }

  @Override
  public void threatened(ThreatEvent event) {
    guard.accept(event);
  }

  /** Raises an alarm, whatever the threat rules say. */
  @Override
  public void halted(String device) {
    alarms.raise(device, ThreatEvent.LOG_UNWRITABLE, "halt");
  }

  @Override
  public boolean isMarked() {
    return marked;
  }

  /** Records whether the guard's latest mark is durable. */
  public void marked(boolean durable) {
    marked = durable;
  }

  public AlarmBoard alarms() {
    return alarms;
  }

  @Override
  public List<AlarmCount> raised() {
    return alarms.counts();
  }

  /** Sets the receiver of threat events. */
  public void onThreat(Consumer<ThreatEvent> listener) {
    guard = listener;
  }

  @Override
  public long silentMillis() {
    return Math.max(0, clock.get().boot().minus(heard).toMillis());
  }

  @Override
  public List<SourceSilence> sources() {
    Duration now = clock.get().boot();
    return sources.entrySet().stream()
        .map(one -> new SourceSilence(one.getKey(), now.minus(one.getValue()).toMillis()))
        .toList();
  }

  /** Records the time at which each heartbeat source was last heard. */
  public void heardEach(Map<String, Duration> moments) {
    sources = Map.copyOf(moments);
  }

  /** Records the time at which enough heartbeat sources were heard. */
  public void heard(Duration moment) {
    heard = moment;
  }

  /**
   * Sets the expiry of the satellites' permission. After it the gate is closed despite heartbeats.
   */
  void satellitesUntil(Duration moment) {
    satellites = moment;
  }

  /** Opens the gate until the given time, or closes it if that is empty. */
  public void openUntil(Optional<Duration> moment) {
    until = moment.orElse(Duration.ZERO);
  }
}
