/**
 * The service as a node.
 *
 * <ul>
 *   <li>{@code ServiceNode} assembles the parts.
 *   <li>{@code LifeCycle} is what routes drive. {@code Controls} implements it on {@code Stages}.
 *   <li>{@code Unsealer} has the ring open a capsule of {@code RootKeys}, which yields {@code
 *       Unsealed}.
 *   <li>{@code Upkeep} follows the records and the {@code PolicyInForce}; {@code HeartbeatGuard}
 *       the heartbeats; {@code RevocationWatch} its own revocation.
 * </ul>
 */
@NullMarked
package io.countersign.service.internal.node;

import org.jspecify.annotations.NullMarked;
