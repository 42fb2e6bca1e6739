/** Process-wide settings that the native engines and their secrets need. */
@NullMarked
package io.countersign.protocol.engine.internal;

import org.jspecify.annotations.NullMarked;
