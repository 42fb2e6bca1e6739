/**
 * The service as a node.
 *
 * <ul>
 *   <li>{@code ServiceNode} assembles the parts.
 *   <li>{@code LifeCycle} is what routes drive. {@code Controls} implements it on {@code Stages}.
 *   <li>{@code Unsealer} asks the ring for what {@code RootKeys} claims, which yields {@code
 *       Unsealed}.
 *   <li>{@code FactSource} feeds the assessment. {@code StoreSurvey} takes stock of the keys,
 *       {@code StoreOnly} lists those that the ring cannot give back, and {@code EarlierStores}
 *       merges.
 *   <li>{@code RingSync} follows the records and the {@code PolicyInForce}; {@code HeartbeatGuard}
 *       the heartbeats; {@code RevocationWatch} its own revocation.
 * </ul>
 */
@NullMarked
package io.countersign.service.internal.node;

import org.jspecify.annotations.NullMarked;
