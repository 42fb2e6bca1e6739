/** The signatures and public keys of minisign. */
@NullMarked
package io.countersign.client.internal.minisign;

import org.jspecify.annotations.NullMarked;
