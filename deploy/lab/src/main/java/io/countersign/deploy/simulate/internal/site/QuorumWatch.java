package io.countersign.deploy.simulate.internal.site;

import io.countersign.protocol.wire.WireMessage;

/** A checker that judges the quorums in a ring of people. */
public interface QuorumWatch {
  /** Called when an entry of a node's log becomes durable. */
  void logged(String node, String line);

  /** Called when a node sends a message. */
  default void left(String node, WireMessage message) {}
}
