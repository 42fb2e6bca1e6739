/**
 * The kinds of request, and who may make them. A {@link Mandate} is a {@link Batch} or {@link
 * Grant} whose approvals count for each {@link Use}. A {@link Slice} is several entries of a batch
 * that one use asks for.
 */
@NullMarked
package io.countersign.protocol.evidence.internal.request;

import org.jspecify.annotations.NullMarked;
