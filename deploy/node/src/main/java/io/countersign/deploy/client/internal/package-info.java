/**
 * How an approver's card reaches a ring. {@link CardCalls} signs calls, {@link CardConnection}
 * finds a coordinator from a connection file, and {@link RecordCache} keeps the verified records.
 */
@NullMarked
package io.countersign.deploy.client.internal;

import org.jspecify.annotations.NullMarked;
