package io.countersign.deploy.config.internal;

import io.countersign.deploy.config.Endpoint;
import io.countersign.deploy.config.PassphraseSource;
import io.countersign.device.LockOutPolicy;
import io.countersign.device.ThreatRule;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;

/**
 * The contents of a signing device's {@code node.conf}. It names secret files but holds no secret.
 *
 * @param shares directory of the share files
 * @param guard present exactly if the configuration record gives the device a guard
 */
public record DeviceConfig(
    CommonConfig common,
    Path shares,
    PassphraseSource passphrase,
    String engine,
    LockOutPolicy lockOut,
    Optional<Guard> guard) {
  /**
   * The local settings of the guard, which stops the device from signing when heartbeats are
   * missing, and can erase its shares.
   *
   * @param listen UDP address for heartbeats
   * @param folder directory of the guard's persistent state
   */
  public record Guard(
      Endpoint listen, Path folder, List<ThreatRule> threats, Optional<URI> webhook) {
    /** Name of the file in the guard's directory that marks the device as erased. */
    public static final String ERASED = "ERASED";
  }

  /** Returns true if the guard has marked the device as erased. */
  public boolean isErased() {
    return guard.filter(one -> Files.exists(one.folder().resolve(Guard.ERASED))).isPresent();
  }

  /** Returns a copy with other common settings, and with the guard's address mapped to fit them. */
  public DeviceConfig withCommon(CommonConfig other, UnaryOperator<Endpoint> host) {
    return new DeviceConfig(
        other,
        shares,
        passphrase,
        engine,
        lockOut,
        guard.map(one ->
            new Guard(host.apply(one.listen()), one.folder(), one.threats(), one.webhook())));
  }
}
