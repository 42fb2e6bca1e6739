/**
 * The machines and network of one run. {@code Node} and its subclasses host the real actors, {@code
 * Client} requests signatures, and {@code InvariantChecker} passes every message to the checkers.
 */
@NullMarked
package io.countersign.deploy.simulate.internal.site;

import org.jspecify.annotations.NullMarked;
