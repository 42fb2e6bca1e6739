/**
 * Mutual TLS 1.3 that trusts only the certificates pinned in the ring's configuration. There is no
 * certificate authority.
 *
 * <p>{@code RingTls} creates engines from a party's {@code TlsKeys} and a {@code PeerPolicy};
 * {@code PinnedTrust} checks the peer. {@code SelfSigned} generates keys. {@code AnyServer} and
 * {@code UnjudgedTls} skip certificate checks, for exchanges that are authenticated by other means.
 */
@NullMarked
package io.countersign.deploy.tls;

import org.jspecify.annotations.NullMarked;
