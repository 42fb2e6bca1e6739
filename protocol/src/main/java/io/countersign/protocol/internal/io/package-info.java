/** File output shared by all modules: {@link DurableFiles}. Not part of the public API. */
@NullMarked
package io.countersign.protocol.internal.io;

import org.jspecify.annotations.NullMarked;
