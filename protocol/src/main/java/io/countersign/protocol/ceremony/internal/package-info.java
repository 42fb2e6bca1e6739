/** Parts of the ceremony that other packages of Countersign share. Not a public API. */
@NullMarked
package io.countersign.protocol.ceremony.internal;

import org.jspecify.annotations.NullMarked;
