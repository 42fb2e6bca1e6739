package io.countersign.deploy.node;

import io.countersign.deploy.audit.internal.LogSigners;
import io.countersign.protocol.engine.IdentitySigner;
import io.countersign.protocol.log.LogOwner;

/** The owner of a node's log: its name and identity key. */
public final class LogOwners {
  private LogOwners() {}

  public static LogOwner of(String node, IdentitySigner identity) {
    return LogSigners.of(node, identity);
  }
}
