package io.countersign.agent.internal.held;

import java.io.IOException;

/** Carries calls to a node's held-key service, over a connection that authenticates the node. */
@FunctionalInterface
public interface HeldTransport {
  /** The route of the calls. */
  String PATH = "/v1/held";

  /**
   * Sends a call and returns the answer.
   *
   * @throws IOException if no answer arrived
   */
  byte[] post(String node, byte[] json) throws IOException;
}
