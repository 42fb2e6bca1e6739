package io.countersign.client.internal.tool;

import io.countersign.protocol.thresholdrsa.Octets;
import java.security.SignatureException;
import java.util.List;

/** Signs for a tool that blocks until it has the signature. Safe for concurrent use. */
public interface ToolSigner {
  /** Returns the keys that tools may use. The admin key is never among them. */
  List<ToolKey> keys();

  /**
   * Returns the verified signature.
   *
   * @throws SignatureException with the cause and the next step, if the request is refused, the
   *     wait ends first, or the ring cannot be reached
   */
  Octets sign(ToolKey key, Message message) throws SignatureException;
}
