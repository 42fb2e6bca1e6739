package io.countersign.deploy.simulate;

import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.wire.DeviceProtocol;
import io.countersign.protocol.wire.WireMessage;
import java.time.Duration;

/** Sees everything that nodes say and write, and holds it against the invariants (DESIGN.md). */
final class Witness {
  private final ActWitness acts;
  private final SilenceWitness silence;
  private final RollbackWitness rollbacks;

  Witness(ActWitness acts, SilenceWitness silence, RollbackWitness rollbacks) {
    this.rollbacks = rollbacks;
    this.acts = acts;
    this.silence = silence;
  }

  /** A client asks for a signature. */
  void asks(Octets request, Octets document) {
    acts.asks(request, document);
  }

  /** A line of a node's log is durable. */
  void logged(String node, String line) {
    acts.logged(node, line);
    rollbacks.logged(node, line);
  }

  RollbackWitness rollbacks() {
    return rollbacks;
  }

  /** A node's folder is replaced by a copy whose log has this many entries. */
  void restored(String node, long entries) {
    acts.forget(node);
    rollbacks.restored(node, entries);
  }

  /** A device's process begins. */
  void begins(String device) {
    silence.begins(device);
  }

  /** A device's guard opens its shares. */
  void arms(String device) {
    silence.arms(device);
  }

  /** A device's guard destroys its shares. */
  void destroys(String device) {
    silence.destroys(device);
  }

  /** A message leaves a node. */
  void left(String node, String to, WireMessage message) {
    rollbacks.left(node, to, message);
    if (message instanceof DeviceProtocol.Act) {
      silence.acts(node);
    }
    acts.left(node, message);
  }

  /** A message arrives at a node that runs. */
  void arrives(String node, String from, WireMessage message) {
    acts.arrives(node, message);
  }

  /**
   * A beat arrives at a device that listens.
   *
   * @param issued when its source sent it
   */
  void beats(String device, String source, Duration issued) {
    silence.beats(device, source, issued);
  }
}
