/**
 * The service as a node.
 *
 * <ul>
 *   <li>{@code ServiceNode} assembles the parts.
 *   <li>{@code LifeCycle} is what routes drive. {@code Controls} implements it on {@code Stages}.
 *   <li>{@code Unsealer} asks the ring for what {@code RootKeys} claims, which yields {@code
 *       Unsealed}. {@code StoreOnly} lists the keys that the ring cannot give back.
 *   <li>{@code RingSync} follows the records and the {@code PolicyInForce}; {@code HeartbeatGuard}
 *       the heartbeats; {@code RevocationWatch} its own revocation.
 * </ul>
 */
@NullMarked
package io.countersign.service.internal.node;

import org.jspecify.annotations.NullMarked;
