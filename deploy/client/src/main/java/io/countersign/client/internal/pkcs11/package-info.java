/**
 * A PKCS#11 token that speaks the RPC protocol of p11-kit, version 0. {@code TokenServer} accepts
 * connections on a {@code PrivateSocket}; {@code RpcConnection} reads frames; {@code TokenCalls}
 * answers each {@code Call} from the {@code Token} and its {@code TokenSession}s; {@code
 * SignOperation} decides what is signed.
 */
@NullMarked
package io.countersign.client.internal.pkcs11;

import org.jspecify.annotations.NullMarked;
