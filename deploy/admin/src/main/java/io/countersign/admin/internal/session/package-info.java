/** A requester's keys, records and connection to the coordinator. */
@NullMarked
package io.countersign.admin.internal.session;

import org.jspecify.annotations.NullMarked;
