package io.countersign.deploy.node;

import akka.actor.typed.Behavior;
import io.countersign.deploy.audit.internal.LogRetention;
import io.countersign.deploy.config.internal.CommonConfig;
import io.countersign.deploy.config.internal.DeviceConfig;
import io.countersign.deploy.config.internal.OwnKeys;
import io.countersign.deploy.guard.AlarmHook;
import io.countersign.deploy.notify.internal.WebhookSecret;
import io.countersign.device.AlarmSink;
import io.countersign.device.DeviceLimits;
import io.countersign.device.DeviceLog;
import io.countersign.device.DeviceSetup;
import io.countersign.device.Gate;
import io.countersign.device.GuardSetup;
import io.countersign.device.GuardedDevice;
import io.countersign.device.LockOutPolicy;
import io.countersign.device.ShareVault;
import io.countersign.device.SigningDevice;
import io.countersign.device.internal.guard.BuildGate;
import io.countersign.protocol.engine.EngineReport;
import io.countersign.protocol.engine.Engines;
import io.countersign.protocol.internal.software.RunningBuild;
import io.countersign.protocol.log.LogStore;
import io.countersign.protocol.thresholdrsa.SecretArithmetic;
import io.countersign.protocol.wire.Outbox;
import io.countersign.protocol.wire.SealedEnvelope;
import java.io.IOException;
import java.security.SecureRandom;
import java.time.Clock;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * The signing device role. Opening it verifies and replays the audit log, and loads the shares into
 * the arithmetic engine unless a guard controls them.
 */
final class DevicePart implements NodePart {
  private static final Logger LOG = LoggerFactory.getLogger(DevicePart.class);

  private final String name;
  private final OwnKeys keys;
  private final ShareVault vault;
  private final DeviceShares shares;
  private final DeviceLog log;
  private final Clock clock;
  private final LockOutPolicy lockOut;
  private final Optional<GuardSetup> guard;
  private final Optional<AlarmHook> hook;

  private DevicePart(
      String name,
      OwnKeys keys,
      ShareVault vault,
      DeviceShares shares,
      DeviceLog log,
      Clock clock,
      LockOutPolicy lockOut,
      Optional<GuardSetup> guard,
      Optional<AlarmHook> hook) {
    this.hook = hook;
    this.lockOut = lockOut;
    this.guard = guard;
    this.name = name;
    this.keys = keys;
    this.vault = vault;
    this.shares = shares;
    this.log = log;
    this.clock = clock;
  }

  /**
   * @param storage wraps the log's storage; tests use it to inject faults
   * @throws IOException if the log is damaged, in use or cannot be opened
   * @throws io.countersign.protocol.engine.ShareFileException if the passphrase is wrong
   */
  static DevicePart open(
      DeviceConfig device, OwnKeys keys, Clock clock, UnaryOperator<LogStore> storage)
      throws IOException {
    CommonConfig config = device.common();
    SecretArithmetic engine = engine(device.engine());
    for (EngineReport report : Engines.tried()) {
      LOG.atLevel(report.usable() ? Level.INFO : Level.WARN).log("{}", report);
    }
    if (!engine.eraseGuarantee()) {
      LOG.warn("engine {} is not constant time, and has no erase guarantee", engine.name());
    }
    DeviceShares shares =
        new DeviceShares(
            device,
            keys.ring(),
            config.node(),
            engine,
            TokenWatch.of(config.node(), device.passphrase()));
    Gate build = new BuildGate(keys.ring(), RunningBuild.hash());
    if (!build.isOpen()) {
      LOG.warn("{}", build.shut(config.node()).detail());
    }
    boolean armed = device.guard().isEmpty() && build.isOpen();
    ShareVault vault = armed ? shares.open() : ShareVault.closed(engine);
    vault.problems().forEach(problem -> LOG.error("{}", problem));
    if (armed) {
      LOG.warn(
          "shares {} held by engine {}{}; this device has no guard, so silence never disarms it",
          vault.ready(),
          engine.name(),
          engine.eraseGuarantee() ? "" : " (no erase guarantee)");
    }
    DeviceLog log =
        DeviceLog.open(
            storage.apply(LogRetention.store(config)), config.node(), keys.identity(), clock);
    log.torn().ifPresent(torn -> LOG.warn("an interrupted write was set aside: {}", torn));
    log.agree(keys.ring());
    Optional<AlarmHook> hook = alarmHook(device, config.ring(), clock);
    AlarmSink alarms = hook.<AlarmSink>map(h -> h).orElse(AlarmSink.NONE);
    Optional<GuardSetup> guard = Optional.empty();
    if (device.guard().isPresent()) {
      guard = Optional.of(GuardParts.open(device, keys, vault, shares::open, log, alarms, clock));
    }
    shares.watch().ifPresent(TokenWatch::start);
    return new DevicePart(
        config.node(), keys, vault, shares, log, clock, device.lockOut(), guard, hook);
  }

  private static Optional<AlarmHook> alarmHook(DeviceConfig device, String ring, Clock clock)
      throws IOException {
    if (device.guard().flatMap(DeviceConfig.Guard::webhook).isEmpty()) {
      return Optional.empty();
    }
    DeviceConfig.Guard guard = device.guard().orElseThrow();
    byte[] secret = WebhookSecret.of(guard.folder());
    return Optional.of(
        new AlarmHook(guard.webhook().orElseThrow(), ring, clock, AlarmHook.PAUSES, secret));
  }

  static SecretArithmetic engine(String name) {
    try {
      return Engines.named(name);
    } catch (IllegalStateException e) {
      SecretArithmetic best = Engines.best();
      String risk = best.constantTime() ? "" : " to accept that timing can leak the shares";
      String remedy = ". Fix that, or set device.engine = " + best.name() + " in node.conf" + risk;
      throw new NodeStopException(NodeExit.CONFIG, e.getMessage() + remedy, e);
    }
  }

  @Override
  public Behavior<SealedEnvelope> party(Outbox outbox) {
    DeviceSetup device =
        new DeviceSetup(
            name,
            keys.ring(),
            keys.identity(),
            keys.agreement(),
            vault,
            shares,
            log,
            outbox,
            clock,
            new SecureRandom(),
            DeviceLimits.DEFAULT.with(lockOut),
            new BuildGate(keys.ring(), RunningBuild.hash()),
            keys.records());
    return guard
        .map(setup -> GuardedDevice.create(setup, device))
        .orElseGet(() -> SigningDevice.create(device));
  }

  @Override
  public void ended() {
    hook.ifPresent(AlarmHook::close);
    shares.watch().ifPresent(TokenWatch::stop);
  }
}
