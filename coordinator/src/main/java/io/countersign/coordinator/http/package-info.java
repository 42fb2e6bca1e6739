/**
 * The released way to run the coordinator's HTTP API inside another program. {@code HttpApi} adapts
 * the routes to Akka HTTP's types, and no node uses it.
 */
@NullMarked
package io.countersign.coordinator.http;

import org.jspecify.annotations.NullMarked;
