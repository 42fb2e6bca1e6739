/** A CA key's certificate chain, its approval, and the rule by which one chain replaces another. */
@NullMarked
package io.countersign.protocol.internal.chain;

import org.jspecify.annotations.NullMarked;
