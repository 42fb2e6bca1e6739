package io.countersign.service.internal.logon;

import java.net.InetAddress;
import java.security.cert.X509Certificate;
import java.util.List;

/**
 * The client's end of a TLS connection.
 *
 * @param chain the client's certificates, its own first, or none. TLS has proved only that the
 *     client has the key of the first.
 */
public record Peer(InetAddress address, List<X509Certificate> chain) {
  public Peer {
    chain = List.copyOf(chain);
  }
}
