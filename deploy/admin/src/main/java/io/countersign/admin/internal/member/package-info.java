/** Adding and replacing the nodes and requesters of a ring. */
@NullMarked
package io.countersign.admin.internal.member;

import org.jspecify.annotations.NullMarked;
