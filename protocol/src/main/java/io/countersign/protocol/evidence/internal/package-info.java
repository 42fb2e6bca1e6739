/** Support for the evidence formats that other packages of Countersign share. Not a public API. */
@NullMarked
package io.countersign.protocol.evidence.internal;

import org.jspecify.annotations.NullMarked;
