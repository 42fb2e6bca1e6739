/**
 * Reviews the document of any request. Start with {@link Reviewer}, which passes certificates and
 * changes of the ring to their own packages. The other classes describe files, batches, releases
 * and the remaining kinds of request, and compare them with an approver's own copies.
 */
@NullMarked
package io.countersign.sheets.internal.documents;

import org.jspecify.annotations.NullMarked;
