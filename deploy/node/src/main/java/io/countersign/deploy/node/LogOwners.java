package io.countersign.deploy.node;

import io.countersign.deploy.audit.internal.LogSigners;
import io.countersign.protocol.engine.IdentitySigner;
import io.countersign.protocol.log.LogOwner;

/** Creates the {@link LogOwner} that signs a node's audit log. */
public final class LogOwners {
  private LogOwners() {}

  public static LogOwner of(String node, IdentitySigner identity) {
    return LogSigners.of(node, identity);
  }
}
