package io.countersign.deploy.config.internal;

import io.countersign.deploy.config.Endpoint;
import io.countersign.protocol.evidence.Role;
import io.countersign.protocol.thresholdrsa.Octets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.UnaryOperator;

/**
 * The settings of {@code node.conf} that every role has, with absolute paths.
 *
 * @param listen the address at which other nodes reach this one
 * @param bind the local address of that socket
 * @param retention the age at which parts of the audit log move to archives
 */
public record CommonConfig(
    String ring,
    String node,
    Role role,
    Path recordFile,
    Octets recordPin,
    Path identity,
    Path agreement,
    KeyFiles.Tls tls,
    Path log,
    Duration retention,
    Endpoint listen,
    Endpoint bind,
    boolean isBehindMessageServer) {
  public static final Duration RETENTION = Duration.ofDays(30);

  /** Returns a copy for a node that is reached in another way. */
  public CommonConfig at(Endpoint announced, Endpoint local, boolean split) {
    return new CommonConfig(
        ring,
        node,
        role,
        recordFile,
        recordPin,
        identity,
        agreement,
        tls,
        log,
        retention,
        announced,
        local,
        split);
  }

  /** Returns a copy with the local address mapped. */
  public CommonConfig bound(UnaryOperator<Endpoint> host) {
    return at(listen, host.apply(bind), isBehindMessageServer);
  }

  public KeyFiles keyFiles() {
    return new KeyFiles(ring, node, recordFile, recordPin, identity, agreement, tls);
  }

  /**
   * Returns the secret files that every node needs in order to start, and that a token can protect.
   */
  public List<Path> secretFiles() {
    return List.of(identity, agreement, tls.passphraseFile());
  }

  /** Returns true for the roles that run actors. Only they archive their audit log. */
  public static boolean hasActors(Role role) {
    return role != Role.SERVICE && role != Role.HEARTBEAT && role != Role.SATELLITE;
  }
}
