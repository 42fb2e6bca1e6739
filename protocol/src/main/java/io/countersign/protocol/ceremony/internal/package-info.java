/** Rules of the ceremony that other packages share. They use nothing of {@code ceremony}. */
@NullMarked
package io.countersign.protocol.ceremony.internal;

import org.jspecify.annotations.NullMarked;
