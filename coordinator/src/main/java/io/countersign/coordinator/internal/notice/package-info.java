/**
 * Reports which requests wait for people. Each request's {@code Announcer} calls the {@code
 * ApprovalListener} through a {@code QueuedListener}.
 */
@NullMarked
package io.countersign.coordinator.internal.notice;

import org.jspecify.annotations.NullMarked;
