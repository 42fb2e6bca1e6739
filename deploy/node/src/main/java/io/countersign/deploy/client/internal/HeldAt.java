package io.countersign.deploy.client.internal;

import io.countersign.deploy.config.Endpoint;
import io.countersign.deploy.tls.CardTls;
import io.countersign.protocol.engine.IdentityPublicKey;
import io.countersign.protocol.evidence.Hex;
import io.countersign.protocol.evidence.Name;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.Role;
import io.countersign.protocol.thresholdrsa.Octets;
import java.net.URI;
import java.util.HexFormat;
import javax.net.ssl.SSLContext;

/**
 * A node's held-key service, and the keys by which a client recognizes it.
 *
 * @param address {@code HOST:PORT}
 * @param tlsKey SHA-256 of the SubjectPublicKeyInfo of the node's TLS key, in hex
 * @param identity SubjectPublicKeyInfo of the node's identity key, in hex
 */
public record HeldAt(String node, String address, String tlsKey, String identity) {
  private static final int HASH_BYTES = 32;

  public HeldAt {
    Name.require("node", node);
    if (!Endpoint.parse(address).host().equals(URI.create("https://" + address).getHost())) {
      throw new IllegalArgumentException("the address of " + node + " must be HOST:PORT");
    }
    if (!Hex.spells(tlsKey, HASH_BYTES)) {
      throw new IllegalArgumentException("the TLS key of " + node + " must be 64 hex digits");
    }
    var _ = IdentityPublicKey.fromSpki(HexFormat.of().parseHex(identity));
  }

  /**
   * Describes a service with the keys in the ring's record.
   *
   * @throws IllegalArgumentException if the ring has no such approvers' node
   */
  public static HeldAt of(Ring ring, String node, String address) {
    Ring.Party party =
        ring.party(node)
            .filter(one -> one.role() == Role.AGENTS && !one.revoked())
            .orElseThrow(() ->
                new IllegalArgumentException(
                    "ring %s has no approvers' node '%s': see 'countersign member list'"
                        .formatted(ring.name(), Name.printable(node))));
    return new HeldAt(
        node,
        address,
        Octets.of(party.tls().getPublicKey().getEncoded()).sha256().hex(),
        HexFormat.of().formatHex(party.identity().spki()));
  }

  SSLContext tls() {
    return CardTls.pinnedTo(
        Octets.ofHex(tlsKey), node, IdentityPublicKey.fromSpki(HexFormat.of().parseHex(identity)));
  }
}
