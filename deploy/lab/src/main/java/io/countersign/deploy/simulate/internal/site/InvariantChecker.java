package io.countersign.deploy.simulate.internal.site;

import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.wire.DeviceProtocol;
import io.countersign.protocol.wire.WireMessage;
import java.time.Duration;
import java.util.Optional;

/**
 * Observes every message and log entry, and passes them to the checkers of the invariants in
 * docs/develop/architecture.md.
 */
public final class InvariantChecker {
  private final ActionChecker acts;
  private final BatchChecker batches;
  private final NonceChecker nonces;
  private final HeartbeatChecker silence;
  private final RollbackChecker rollbacks;
  private final Optional<QuorumWatch> people;

  InvariantChecker(
      ActionChecker acts,
      BatchChecker batches,
      NonceChecker nonces,
      HeartbeatChecker silence,
      RollbackChecker rollbacks,
      Optional<QuorumWatch> people) {
    this.people = people;
    this.rollbacks = rollbacks;
    this.acts = acts;
    this.batches = batches;
    this.nonces = nonces;
    this.silence = silence;
  }

  /** Notes the document of a client's request. */
  public void asks(Octets request, Octets document) {
    acts.asks(request, document);
  }

  /** Called when an entry of a node's log becomes durable. */
  void logged(String node, String line) {
    acts.logged(node, line);
    batches.logged(node, line);
    rollbacks.logged(node, line);
    people.ifPresent(checker -> checker.logged(node, line));
  }

  public ActionChecker acts() {
    return acts;
  }

  public BatchChecker batches() {
    return batches;
  }

  public RollbackChecker rollbacks() {
    return rollbacks;
  }

  /** Called when a node is restored from a backup whose log has this many entries. */
  public void restored(String node, long entries) {
    acts.forget(node);
    rollbacks.restored(node, entries);
  }

  /** Called when a device's process starts. */
  void begins(String device) {
    silence.begins(device);
  }

  /** Called when a device's guard opens its shares. */
  void arms(String device) {
    silence.arms(device);
  }

  /** Called when a device's guard destroys its shares. */
  void destroys(String device) {
    silence.destroys(device);
  }

  /** Called when a node sends a message. */
  public void left(String node, String to, WireMessage message) {
    rollbacks.left(node, to, message);
    if (message instanceof DeviceProtocol.Act) {
      silence.acts(node);
    }
    acts.left(node, message);
    batches.left(node, message);
    nonces.left(node, message);
    people.ifPresent(checker -> checker.left(node, message));
  }

  /** Called when a message reaches a running node. */
  void arrives(String node, String from, WireMessage message) {
    acts.arrives(node, message);
    batches.arrives(node, message);
  }

  /**
   * Called when a heartbeat reaches a listening device.
   *
   * @param issued the time at which its source sent it
   */
  void beats(String device, String source, Duration issued) {
    silence.beats(device, source, issued);
  }
}
