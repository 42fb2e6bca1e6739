/**
 * The Akka Cluster transport between nodes. Membership gives no authority: actors trust only
 * signatures.
 *
 * <ul>
 *   <li>Settings: {@code ClusterSettings}, {@code RingSetup}.
 *   <li>Message delivery: {@code Post} routes by party name, in a {@code Parcel} timed by {@code
 *       Batching}.
 *   <li>Inbound checks: {@code PinnedSslEngineProvider} installs the frame size limit and the
 *       allow-list, {@code FrameFilter}.
 *   <li>Replacing dead connections: {@code LinkWatch}.
 *   <li>Joining and rejoining: {@code Seeds}, {@code Presence}, {@code RejoinPolicy}.
 *   <li>Removing unreachable members: {@code CoordinatorDowning}, {@code DowningActor}.
 * </ul>
 */
@NullMarked
package io.countersign.deploy.cluster;

import org.jspecify.annotations.NullMarked;
