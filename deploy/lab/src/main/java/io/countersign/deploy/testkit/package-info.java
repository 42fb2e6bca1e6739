/**
 * A ring for users' own tests of node loss. {@link RingTestKit} is its only public class. See
 * docs/develop/java-client.md#test-the-loss-of-a-node.
 */
@NullMarked
package io.countersign.deploy.testkit;

import org.jspecify.annotations.NullMarked;
