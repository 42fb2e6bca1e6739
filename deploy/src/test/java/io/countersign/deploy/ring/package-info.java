/**
 * Tests that run a whole ring as actors in one ActorTestKit. {@code LostNodeTest} loses a node at
 * each message of a request, using {@code RingOfActors}; {@code LargeRingIT} runs large rings.
 */
@NullMarked
package io.countersign.deploy.ring;

import org.jspecify.annotations.NullMarked;
