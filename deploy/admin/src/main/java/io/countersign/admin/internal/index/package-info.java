/**
 * Follows an index to its files: apt's {@code Release}, dnf's {@code repomd.xml}, or a list of
 * checksums. Clients trust the index, so an approver who compared only its bytes would vouch for
 * packages that they never saw.
 */
@NullMarked
package io.countersign.admin.internal.index;

import org.jspecify.annotations.NullMarked;
