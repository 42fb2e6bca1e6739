/**
 * The ceremony between processes (M9 to M14): from blank seats to a ring that {@code countersign
 * up} starts. What is said and what follows from it is decided by the pure state machines of {@code
 * io.countersign.device.ceremony}; here are the plan's file, the connections, the folders and the
 * people.
 */
@NullMarked
package io.countersign.deploy.ceremony;

import org.jspecify.annotations.NullMarked;
