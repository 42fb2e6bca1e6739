/**
 * File and socket handling for all modules, such as {@link DurableFiles}. It imports no other
 * package.
 */
@NullMarked
package io.countersign.protocol.internal.io;

import org.jspecify.annotations.NullMarked;
