/**
 * Single-threaded tests of whole ceremonies, with participants, relay and an unreliable network.
 */
@NullMarked
package io.countersign.device.ceremony;

import org.jspecify.annotations.NullMarked;
