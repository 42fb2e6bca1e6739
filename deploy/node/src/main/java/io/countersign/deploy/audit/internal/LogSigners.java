package io.countersign.deploy.audit.internal;

import io.countersign.protocol.engine.IdentitySigner;
import io.countersign.protocol.engine.IdentityVerifier;
import io.countersign.protocol.log.LogOwner;
import io.countersign.protocol.log.NodeIdentity;

/** Adapts a node's identity key to the signer and verifier that its audit log needs. */
public final class LogSigners {
  private LogSigners() {}

  public static LogOwner of(String node, IdentitySigner identity) {
    return new LogOwner(
        new NodeIdentity(node, identity.publicKey().serial()),
        identity::sign,
        (message, signature) -> IdentityVerifier.verify(identity.publicKey(), message, signature));
  }
}
